/** The ways to an HTTP server: directly or through a proxy, and with the CAs of Node.js or those of the host. */
import type { Agent, ClientRequest } from "node:http";
import type { ProxySettings } from "../proxy.ts";
import { type HostTrust, readHostCas } from "./host-cas.ts";
import { isExcluded } from "./no-proxy.ts";

/** Without `trust`, the request's own CAs apply, or those of Node.js. `agent` keeps the tunnels of a proxy open between requests. */
export type Route = {
  readonly proxy: ProxySettings | undefined;
  readonly trust: HostTrust | undefined;
  agent?: Agent;
};

type Destination = {
  readonly url: string;
  readonly proxy: ProxySettings | undefined;
  /** Undefined if the requests name the only CAs to trust. */
  readonly trust: HostTrust | undefined;
};

type RequestOptions = {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly ca?: Buffer | undefined;
  readonly timeout: number;
  /** Closes a tunnel that the proxy has not yet confirmed. Destroying the request does not. */
  readonly tunnelSignal: AbortSignal;
};

/** Returns the system code of a failed connection, and undefined for any other error, such as the server's refusal. */
type CodeOf = (error: unknown) => string | undefined;

/** Returns whether a system code says that no trusted CA has signed a certificate. */
export function isUnknownIssuer(code: string | undefined): boolean {
  return /UNABLE_TO_VERIFY_LEAF|UNABLE_TO_GET_ISSUER|SELF_SIGNED/.test(code ?? "");
}

/**
 * The routes to one server. The proxy comes first, but many hosts have a proxy for the internet and a server in their own
 * network. Their backups and alerts must not depend on that proxy, so the direct route is the fallback. The host's CAs are a
 * fallback too, because naming any CA would turn off the settings of Node.js, such as NODE_EXTRA_CA_CERTS.
 */
export class Routes {
  readonly #codeOf: CodeOf;
  #order: readonly Route[];

  constructor({ url, proxy, trust }: Destination, codeOf: CodeOf) {
    const proxies = proxy === undefined || isExcluded(new URL(url), proxy.noProxy) ? [undefined] : [proxy, undefined];
    const trusts = trust === undefined ? [undefined] : [undefined, trust];
    this.#order = proxies.flatMap((each) => trusts.map((one): Route => ({ proxy: each, trust: one })));
    this.#codeOf = codeOf;
  }

  /** Sends over the route that worked last, and then over the others. If none reaches the server, it throws the first one's error. */
  async send<T>(sendOver: (route: Route) => Promise<T>): Promise<T> {
    const order = this.#order;
    const failures = new Map<Route["proxy"], unknown>();
    for (const route of order) {
      // Other CAs help only with a certificate that was not trusted.
      if (failures.has(route.proxy) && !isUnknownIssuer(this.#codeOf(failures.get(route.proxy)))) continue;
      try {
        const reply = await sendOver(route);
        if (route !== order[0]) this.#order = [route, ...order.filter((other) => other !== route)];
        return reply;
      } catch (error) {
        if (this.#codeOf(error) === undefined) throw error;
        failures.set(route.proxy, error);
      }
    }
    throw failures.get(order[0]?.proxy);
  }
}

/** Loads what a route needs, and returns the function that starts a request. */
export async function prepareRequest(route: Route, url: URL, given: RequestOptions): Promise<() => ClientRequest> {
  const { proxy, trust } = route;
  const options = { ...given, ca: trust === undefined ? given.ca : await readHostCas(trust) };
  if (proxy !== undefined && url.protocol === "http:") {
    // Most proxies allow tunnels only to port 443, so plain HTTP is forwarded.
    const { request } = await clientFor(new URL(proxy.origin));
    const headers = { ...options.headers, ...proxy.headers, host: url.host };
    // An empty server name makes Node.js check a TLS proxy's certificate against the proxy, instead of the Host header.
    return () => request(proxy.origin, { ...options, headers, path: url.href, servername: "" });
  }
  if (proxy !== undefined) {
    const { TunnelAgent } = await import("./tunnel-agent.ts");
    // The agent's timeout is for idle tunnels, and must not expire before that of a request.
    route.agent ??= new TunnelAgent(proxy.origin, {
      headers: proxy.headers,
      ca: options.ca,
      keepAlive: true,
      timeout: 2 * options.timeout,
    });
  }
  const { request } = await clientFor(url);
  return () => request(url, { ...options, agent: route.agent });
}

function clientFor({ protocol }: URL): Promise<Pick<typeof import("node:https"), "request">> {
  return protocol === "https:" ? import("node:https") : import("node:http");
}
