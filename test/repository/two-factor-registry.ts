/** A mock npm registry on loopback. It requires a second factor for each write, and knows trusted publishers. */
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";

export const ONE_TIME_PASSWORD = "123456";

type Registry = AsyncDisposable & {
  readonly url: string;
  secondFactor: "password" | "browser";
  /** Packages whose publication fails. */
  readonly refused: Set<string>;
  /** Every uploaded file, in base64. Provenance would be one of them. */
  readonly uploads: string[];
  readonly trusted: object[];
};

/** Starts an empty registry. It approves each browser prompt immediately. */
export async function startRegistry(): Promise<Registry> {
  const server = createServer(async (request, response) => {
    const [status, json, headers] = answer(request, await text(request));
    response.writeHead(status, { "content-type": "application/json", ...headers }).end(JSON.stringify(json));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const packages = new Map<string, object>();
  const registry: Registry = {
    url,
    secondFactor: "password",
    refused: new Set(),
    uploads: [],
    trusted: [],
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  };

  function answer(request: IncomingMessage, body: string): [status: number, json: object, headers?: object] {
    const path = decodeURIComponent(request.url ?? "").slice(1);
    if (path === "-/v1/login") return [200, { loginUrl: url, doneUrl: `${url}logged-in` }];
    if (path === "logged-in") return [200, { token: "session" }];
    if (path === "approved") return [200, { token: ONE_TIME_PASSWORD }];
    if (request.headers.authorization !== "Bearer session") return [401, {}];
    if (path === "-/whoami") return [200, { username: "owner" }];
    if (request.method === "GET") return [packages.has(path) ? 200 : 404, packages.get(path) ?? {}];
    if (request.headers["npm-otp"] !== ONE_TIME_PASSWORD) {
      const prompt = registry.secondFactor === "browser" ? { authUrl: url, doneUrl: `${url}approved` } : {};
      return [401, prompt, { "www-authenticate": "OTP" }];
    }
    if (registry.refused.has(path)) return [403, {}];
    const json = JSON.parse(body);
    if (path.endsWith("/trust")) registry.trusted.push(...json);
    else {
      packages.set(path, json);
      registry.uploads.push(...Object.values<{ data: string }>(json._attachments).map(({ data }) => data));
    }
    return [201, json];
  }
  return registry;
}
