/**
 * A program for the start, stop and restart commands of a plan. It asks the test process, which owns the real servers, to do the
 * work.
 */
import { writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import type { OvsdbCluster } from "./cluster.ts";

type ServiceCall = { readonly action: string; readonly member: string; readonly database: string };

export class ServiceCommands implements AsyncDisposable {
  /** The calls so far, such as "restart node1". */
  readonly calls: string[] = [];
  readonly program: string;
  readonly #server: Server;
  readonly #clusters: Readonly<Record<string, OvsdbCluster>>;
  /** Called before each command, which waits for the result. */
  before: ((call: ServiceCall) => unknown) | undefined;

  constructor(dir: string, clusters: Readonly<Record<string, OvsdbCluster>>, server: Server) {
    this.#clusters = clusters;
    this.#server = server;
    this.program = join(dir, "service-command");
    const { port } = server.address() as AddressInfo;
    const url = `http://127.0.0.1:${port}/$1/$2/$3`;
    writeFileSync(this.program, `#!/bin/sh\nexec node -e '${GET}' "${url}"\n`, { mode: 0o755 });
    server.on("request", (request, response) => {
      const [action = "", member = "", database = ""] = (request.url ?? "").slice(1).split("/");
      this.#do({ action, member, database }).then(
        () => response.end(),
        (error: unknown) => response.writeHead(500).end(String(error)),
      );
    });
  }

  async #do(call: ServiceCall): Promise<void> {
    const { action, member, database } = call;
    this.calls.push([action, member, database].filter((word) => word !== "").join(" "));
    await this.before?.(call);
    const index = Number(member.replace("node", ""));
    for (const [name, cluster] of Object.entries(this.#clusters)) {
      if (database !== "" && database !== name) continue;
      const server = cluster.member(index);
      if (action === "restart") await server.restart();
      else if (action === "stop") await server.kill("SIGTERM");
      else await server.start();
    }
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    return new Promise((resolve) => this.#server.close(() => resolve()));
  }
}

/** Not `fetch`, which takes longer to load than Node.js takes to start. */
const GET =
  "http.get(process.argv[1], { agent: false }, (r) => { r.pipe(process.stderr); process.exitCode = r.statusCode === 200 ? 0 : 1; })";

/** Starts to serve commands for these clusters, by the name of their database. The program is written to `dir`. */
export async function startServiceCommands(
  dir: string,
  clusters: Readonly<Record<string, OvsdbCluster>>,
): Promise<ServiceCommands> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  return new ServiceCommands(dir, clusters, server);
}
