/** The HTTP server behind every `--listen`. It answers GET and HEAD for a fixed set of paths. */
import type { IncomingMessage, Server, ServerResponse } from "node:http";
import { type AddressInfo, isIP, type Socket } from "node:net";
import { UsageError } from "./errors.ts";
import type { Terminal } from "./terminal.ts";

/** Default: status 200, plain text. Names of headers are in lower case. */
export type Reply = {
  readonly text: string;
  readonly status?: number;
  readonly headers?: Readonly<Record<string, string>>;
};

/** The replies by path. The first path is announced at the start. A route that throws gives status 500. */
export type Routes = Readonly<Record<string, () => Reply | Promise<Reply>>>;

const CONNECTIONS_MAX = 100;
/** Connections without a complete request; the oldest is closed for a new one. */
const IDLE_MAX = 20;
/** For the headers of a request, and for the next request on a connection. */
const IDLE_MS = 10_000;

/**
 * Serves until the signal is aborted. `subject` completes the line "serving … on".
 * @throws UsageError if it cannot listen on the address
 */
export async function serveHttp(
  subject: string,
  routes: Routes,
  address: string,
  terminal: Pick<Terminal, "err" | "signal">,
): Promise<void> {
  // An `import` of this module also loads Node.js's `fetch` library, and a static one would do so at the start of every command.
  const { createServer } = process.getBuiltinModule("node:http");
  const limits = {
    headersTimeout: IDLE_MS,
    requestTimeout: IDLE_MS,
    keepAliveTimeout: IDLE_MS,
    connectionsCheckingInterval: 1_000,
  };
  const idle = new Set<Socket>();
  let isLocal = true;
  const server = createServer(limits, (request, response) => {
    const { socket } = request;
    idle.delete(socket);
    response.once("finish", () => idle.add(socket));
    void answer(routes, request, isLocal).then((reply) => send(response, reply));
  });
  server.maxConnections = CONNECTIONS_MAX;
  server.on("connection", (socket) => {
    idle.add(socket);
    socket.once("close", () => idle.delete(socket));
    const [oldest] = idle;
    if (idle.size > IDLE_MAX) oldest?.destroy();
  });
  const { address: host, port } = await listen(server, address);
  isLocal = host.startsWith("127.") || host === "::1";
  const [path] = Object.keys(routes);
  const hint = isLocal ? `, for this machine only (use --listen 0.0.0.0:${port} for remote access)` : "";
  terminal.err(`serving ${subject} on http://${host.includes(":") ? `[${host}]` : host}:${port}${path}${hint}\n`);
  await new Promise<void>((resolve) => {
    if (terminal.signal.aborted) resolve();
    terminal.signal.addEventListener("abort", () => resolve(), { once: true });
  });
  server.close();
  server.closeAllConnections();
}

async function listen(server: Server, address: string): Promise<AddressInfo> {
  const match = /^(?<host>\[[^\]]+\]|[^:]*):(?<port>\d{1,5})$/.exec(address)?.groups;
  const port = Number(match?.["port"]);
  const invalid = (what: string): UsageError => new UsageError(`--listen ${address}: ${what}`);
  if (match === undefined || port > 65_535) throw invalid("expected [HOST]:PORT, such as :9476 or 0.0.0.0:9476");
  const host = match["host"]?.replace(/^\[|\]$/g, "") || "127.0.0.1";
  try {
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen({ port, host }, () => resolve());
    });
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    if (code === "EADDRINUSE")
      throw invalid("the port is already in use; stop the process that uses it, or choose another port");
    if (code === "EACCES") throw invalid("permission denied. Choose port 1024 or higher.");
    if (code === "EADDRNOTAVAIL" || code === "ENOTFOUND")
      throw invalid("not an address of this machine. Use a local address, or 0.0.0.0 for all interfaces.");
    throw invalid(message);
  }
  return server.address() as AddressInfo;
}

async function answer(routes: Routes, request: IncomingMessage, isLocal: boolean): Promise<Reply> {
  const { method, url = "/", headers } = request;
  if (isLocal && isForeignName(headers.host))
    return { status: 403, text: "This server accepts only local requests. Use localhost or 127.0.0.1 in the URL.\n" };
  if (method !== "GET" && method !== "HEAD")
    return { status: 405, text: "Method not allowed. Use GET or HEAD.\n", headers: { allow: "GET, HEAD" } };
  const [path = "/"] = url.split("?", 1);
  const paths = Object.keys(routes);
  const route = paths.includes(path) ? routes[path] : undefined;
  if (route === undefined) return { status: path === "/" ? 200 : 404, text: `ovnha serves ${paths.join(", ")}\n` };
  try {
    return await route();
  } catch (error) {
    return { status: 500, text: `${(error as Error).message}\n` };
  }
}

/** A web site can point its own name at 127.0.0.1 (DNS rebinding). A browser would then let that site read the replies. */
function isForeignName(hostHeader = "localhost"): boolean {
  const name = hostHeader.replace(/:\d*$/, "").replace(/^\[(.*)\]$/, "$1");
  return name.toLowerCase() !== "localhost" && isIP(name) === 0;
}

function send(response: ServerResponse, { status = 200, text, headers }: Reply): void {
  response.writeHead(status, {
    "content-type": "text/plain; charset=utf-8",
    "content-length": Buffer.byteLength(text),
    "cache-control": "no-store",
    "x-content-type-options": "nosniff",
    ...headers,
  });
  response.end(text);
}
