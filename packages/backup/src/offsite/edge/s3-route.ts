/** The ways to an S3 server: directly, or through a proxy. */
import type { Agent, ClientRequest } from "node:http";
import { systemCodeOf } from "../s3-errors.ts";
import type { ProxySettings } from "../s3-proxy.ts";
import type { S3Settings } from "../s3-settings.ts";
import { isExcluded } from "./no-proxy.ts";

/** `agent` keeps the tunnels of a proxy open between requests. */
export type Route = { readonly proxy: ProxySettings | undefined; agent?: Agent };

type RequestOptions = {
  readonly method: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly ca: Buffer | undefined;
  readonly timeout: number;
  /** Closes a tunnel that the proxy has not yet confirmed. Destroying the request does not. */
  readonly tunnelSignal: AbortSignal;
};

/**
 * The routes of one bucket. The proxy comes first, but many hosts have a proxy for the internet and a bucket in their own
 * network. Their backups and recoveries must not depend on that proxy, so the direct route is the fallback.
 */
export class Routes {
  #order: readonly [Route, Route?];

  constructor({ url, proxy }: S3Settings) {
    const direct = { proxy: undefined };
    this.#order = proxy === undefined || isExcluded(new URL(url), proxy.noProxy) ? [direct] : [{ proxy }, direct];
  }

  /** Sends over the route that worked last, and then over the other. If neither reaches the server, it throws the first error. */
  async send<T>(sendOver: (route: Route) => Promise<T>): Promise<T> {
    const [first, second] = this.#order;
    try {
      return await sendOver(first);
    } catch (firstError) {
      if (second === undefined || systemCodeOf(firstError) === undefined) throw firstError;
      const reply = await sendOver(second).catch((secondError: unknown) => {
        throw systemCodeOf(secondError) === undefined ? secondError : firstError;
      });
      this.#order = [second, first];
      return reply;
    }
  }
}

/** Loads what a route needs, and returns the function that starts a request. */
export async function prepareRequest(route: Route, url: URL, options: RequestOptions): Promise<() => ClientRequest> {
  const { proxy } = route;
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
