/** Creates the agent of Node.js for one route to an HTTP server. Its modules are loaded late, because most commands need none. */
import { readFile } from "node:fs/promises";
import type { Agent, ClientRequestArgs } from "node:http";
import { addAbortSignal } from "node:stream";
import type { SecureContext } from "node:tls";

/** The PEM files to trust in addition to the certificate authorities of Node.js. A file that cannot be read is ignored. */
export type HostTrust = {
  /** Replaces the host's trust store. It is the value of `SSL_CERT_FILE`. */
  readonly bundle: string | undefined;
  readonly extra?: string | undefined;
};

/** Closes a tunnel that the proxy has not yet confirmed. Destroying the request does not. */
export type TunnelOptions = { readonly tunnelSignal?: AbortSignal };

/** How long an unused connection stays open, as with the global agent of Node.js. */
const IDLE_MS = 5_000;

/** Returns an agent that keeps its connections open. Without `trust`, each request names the CAs that it trusts. */
export async function createAgent(url: URL, proxyUrl?: string, trust?: HostTrust): Promise<Agent> {
  const options = { keepAlive: true, timeout: IDLE_MS, proxyEnv: { HTTP_PROXY: proxyUrl, HTTPS_PROXY: proxyUrl } };
  if (url.protocol === "http:") {
    const http = await import("node:http");
    return new http.Agent(options);
  }
  const https = await import("node:https");
  const agent = new https.Agent({ ...options, secureContext: trust && (await trustingContext(trust)) });
  if (proxyUrl !== undefined) makeTunnelsCancelable(agent);
  return agent;
}

async function trustingContext({ bundle, extra }: HostTrust): Promise<SecureContext> {
  const { createSecureContext, getCACertificates } = await import("node:tls");
  const ofHost = bundle ? await readCertificates(bundle) : getCACertificates("system");
  const further = extra ? await readCertificates(extra) : [];
  return createSecureContext({ ca: [...getCACertificates("default"), ...ofHost, ...further] });
}

function readCertificates(path: string): Promise<Buffer[]> {
  return readFile(path).then(
    (bytes) => [bytes],
    () => [],
  );
}

/** Without this, a silent proxy would keep an interrupted command alive until the request's timeout. */
function makeTunnelsCancelable(agent: Agent): void {
  const connect = agent.createConnection.bind(agent);
  agent.createConnection = (options: ClientRequestArgs & TunnelOptions, onConnected) => {
    const socket = connect(options, onConnected);
    if (socket && options.tunnelSignal) addAbortSignal(options.tunnelSignal, socket);
    return socket;
  };
}
