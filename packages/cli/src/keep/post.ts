/** Posts JSON to a receiver that the site file names. The rest of its URL is often a secret, so errors name only the host. */
import { unescape as decode } from "node:querystring";
import { BackupError } from "@ovnha/backup";
import {
  isUnknownIssuer,
  prepareRequest,
  requestErrorCode,
  type Route,
  Routes,
} from "@ovnha/client/util/http/edge/routes";
import { type ProxyClient, proxySettings } from "@ovnha/client/util/http/proxy";
import type { Terminal } from "../terminal/terminal.ts";
import { VERSION } from "../version.ts";

/** The limit for a request over one route. */
const TIMEOUT_MS = 10_000;
/** These say that the receiver does not want this body, so a repetition would only hold up the next one. */
const FINAL: readonly (number | undefined)[] = [400, 413, 415, 422];
const ALERT_PROXY: ProxyClient = {
  prefix: "OVNHA_ALERT_",
  name: "the alerts",
  invalid: (reason, remedy) => new BackupError("ARGUMENT", reason, { remedy }),
};
const CA_VARIABLE = "OVNHA_ALERT_CA_BUNDLE";

export type Failure = { readonly text: string; readonly isFinal: boolean };

/** The receiver's key in the site file. */
export type ReceiverKey = "webhook" | "alertmanager";

/** Sends one body, and returns why that failed. It never rejects. */
export type Post = (body: object) => Promise<Failure | undefined>;

/** A request that was not accepted. `reason` is a system code or an HTTP status. */
class Undelivered extends Error {
  readonly reason: string;
  readonly route: Route;
  readonly status: number | undefined;

  constructor(reason: string, route: Route, status?: number) {
    super(reason);
    this.reason = reason;
    this.route = route;
    this.status = status;
  }
}

/** Returns the function that posts to a URL. It remembers which route has worked. */
export function postTo(url: string, key: ReceiverKey, environment: Terminal["environment"]): Post {
  const target = new URL(url);
  const login = decode(`${target.username}:${target.password}`);
  Object.assign(target, { username: "", password: "", hash: "" });
  const headers = {
    "content-type": "application/json",
    "user-agent": `ovnha/${VERSION}`,
    ...(login !== ":" && { authorization: `Basic ${Buffer.from(login).toString("base64")}` }),
  };
  const trust = { bundle: environment["SSL_CERT_FILE"], extra: environment[CA_VARIABLE] };
  let routes: Routes | undefined;
  return async (body) => {
    try {
      routes ??= new Routes(
        { url: target.href, proxy: proxySettings(target.href, environment, ALERT_PROXY), trust },
        (error) => connectionCodeOf(error, target),
      );
      await routes.send((route) => postOver(route, target, headers, JSON.stringify(body)));
      return undefined;
    } catch (error) {
      const text = `cannot send an event to the ${key} at ${target.host}${explain(error, key)}`;
      return { text, isFinal: error instanceof Undelivered && FINAL.includes(error.status) };
    }
  };
}

/** Returns the code of a failure that another route may avoid. Without a tunnel, any HTTP status can be the proxy's own. */
function connectionCodeOf(error: unknown, url: URL): string | undefined {
  if (!(error instanceof Undelivered)) return undefined;
  const { reason, route, status } = error;
  return status === undefined || (route.proxy !== undefined && url.protocol === "http:") ? reason : undefined;
}

async function postOver(route: Route, url: URL, headers: Record<string, string>, body: string): Promise<void> {
  const tunnel = new AbortController();
  const options = { method: "POST", headers, timeout: TIMEOUT_MS, tunnelSignal: tunnel.signal };
  const outgoing = (await prepareRequest(route, url, options))();
  let deadline: NodeJS.Timeout | undefined;
  try {
    const status = await new Promise<number>((resolve, reject) => {
      const fail = (reason: string): void => reject(new Undelivered(reason, route));
      deadline = setTimeout(fail, TIMEOUT_MS, "ETIMEDOUT");
      outgoing.on("error", (error) => fail(requestErrorCode(error)));
      outgoing.on("response", ({ statusCode = 0 }) => resolve(statusCode));
      outgoing.end(body);
    });
    if (status < 200 || status >= 300) throw new Undelivered(`HTTP status ${status}`, route, status);
  } finally {
    clearTimeout(deadline);
    // The reply's body is of no use, and could be endless.
    if (!outgoing.socket) tunnel.abort();
    outgoing.destroy();
  }
}

/** Returns the cause and the remedy, which follow the receiver's host. */
function explain(error: unknown, key: ReceiverKey): string {
  const setting = `keeper.${key} in the site file`;
  if (error instanceof BackupError) return `: ${error.message}`;
  if (!(error instanceof Undelivered)) return ` (${(error as Error).name}). Check ${setting}`;
  const { reason, route, status } = error;
  const { proxy } = route;
  const cause = `${proxy === undefined ? "" : ` through the proxy ${proxy.origin}`} (${reason})`;
  // Node.js verifies the proxy itself only with the CAs of the whole process.
  if (isUnknownIssuer(reason) && proxy?.origin.startsWith("https:"))
    return `${cause}. Add the proxy's CA to the file in NODE_EXTRA_CA_CERTS, or the receiver's CA to the file in ${CA_VARIABLE}`;
  if (isUnknownIssuer(reason))
    return `${cause}. Add its CA to the host's trust store, or to the file in ${CA_VARIABLE}`;
  if (proxy !== undefined) return `${cause}. Check the proxy, its password, and ${setting}`;
  return `${cause}. Check ${setting}${status === undefined ? ", and whether this host needs a proxy" : ""}`;
}
