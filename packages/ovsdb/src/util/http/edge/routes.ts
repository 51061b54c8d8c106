/** The ways to an HTTP server: through a proxy, or directly. */
import type { Agent, ClientRequest } from "node:http";
import type { ProxySettings } from "../proxy.ts";
import { createAgent, type HostTrust, type TunnelOptions } from "./agent.ts";
import { isExcluded } from "./no-proxy.ts";

export type Route = {
  readonly proxy: ProxySettings | undefined;
  /** Undefined if the requests name the only CAs to trust. */
  readonly trust: HostTrust | undefined;
  /** Keeps connections open between requests. */
  agent?: Promise<Agent> | undefined;
};

type Destination = Pick<Route, "proxy" | "trust"> & { readonly url: string };

type RequestOptions = TunnelOptions & {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly ca?: Buffer | undefined;
  readonly timeout: number;
};

/** Returns the system code of a failed connection, and undefined for any other error, such as the server's refusal. */
type CodeOf = (error: unknown) => string | undefined;

/** Returns whether a system code says that no trusted CA has signed a certificate. */
export function isUnknownIssuer(code: string | undefined): boolean {
  return /UNABLE_TO_VERIFY_LEAF|UNABLE_TO_GET_ISSUER|SELF_SIGNED/.test(code ?? "");
}

/** Returns the system code of a request's error, or the status with which a proxy refused the tunnel, such as `HTTP 407`. */
export function requestErrorCode(error: Error & { code?: string; statusCode?: number }): string {
  if (error.code !== "ERR_PROXY_TUNNEL") return error.code ?? error.name;
  if (error.statusCode) return `HTTP ${error.statusCode}`;
  return "proxyTunnelTimeout" in error ? "ETIMEDOUT" : "ECONNRESET";
}

/**
 * The routes to one server. The proxy comes first, but many hosts have a proxy for the internet and a server in their own
 * network. Their backups and alerts must not depend on that proxy, so the direct route is tried next.
 */
export class Routes {
  readonly #codeOf: CodeOf;
  #order: readonly Route[];

  constructor({ url, proxy, trust }: Destination, codeOf: CodeOf) {
    const proxies = proxy === undefined || isExcluded(new URL(url), proxy.noProxy) ? [undefined] : [proxy, undefined];
    this.#order = proxies.map((each) => ({ proxy: each, trust }));
    this.#codeOf = codeOf;
  }

  /** Sends over the route that worked last, and then over the other. If none reaches the server, it throws the first one's error. */
  async send<T>(sendOver: (route: Route) => Promise<T>): Promise<T> {
    const order = this.#order;
    const failures: unknown[] = [];
    for (const route of order) {
      try {
        const reply = await sendOver(route);
        if (route !== order[0]) this.#order = order.toReversed();
        return reply;
      } catch (error) {
        const code = this.#codeOf(error);
        if (code === undefined) throw error;
        // A new agent reads the PEM files again, so that a service notices a new CA.
        if (isUnknownIssuer(code)) route.agent = undefined;
        failures.push(error);
      }
    }
    throw failures[0];
  }
}

/** Loads what a route needs, and returns the function that starts a request. */
export async function prepareRequest(route: Route, url: URL, options: RequestOptions): Promise<() => ClientRequest> {
  route.agent ??= createAgent(url, route.proxy?.url, route.trust);
  const agent = await route.agent;
  const { request } = url.protocol === "https:" ? await import("node:https") : await import("node:http");
  return () => request(url, { ...options, agent });
}
