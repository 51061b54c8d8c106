/** Opens TLS connections through a proxy. This module is loaded only when a request needs it. */
import type { ClientRequest } from "node:http";
import type { Socket } from "node:net";
import { HttpsProxyAgent } from "https-proxy-agent";
import { proxyRefusal } from "../proxy.ts";

/** Node.js does not pass a request's own `signal` to its agent. */
type TunnelOptions = Parameters<HttpsProxyAgent<string>["connect"]>[1] & { readonly tunnelSignal?: AbortSignal };

export class TunnelAgent extends HttpsProxyAgent<string> {
  /** Opens a tunnel that can be canceled. It throws the proxy's refusal, which the library would pass on as the server's reply. */
  override async connect(request: ClientRequest, options: TunnelOptions): Promise<Socket> {
    let status = 200;
    request.once("proxyConnect", ({ statusCode }: { statusCode: number }) => {
      status = statusCode;
    });
    Object.assign(this.connectOpts, { signal: options.tunnelSignal });
    const socket = await super.connect(request, options).catch((error: NodeJS.ErrnoException) => {
      // The library's own errors have no code, and all mean that the connection has ended.
      error.code ??= "ECONNRESET";
      throw error;
    });
    if (status !== 200) throw proxyRefusal(status);
    return socket;
  }
}
