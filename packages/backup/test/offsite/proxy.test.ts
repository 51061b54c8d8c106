/** Requests through a mock proxy on the loopback interface. */
import { once } from "node:events";
import { copyFileSync, readFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { join } from "node:path";
import { inspect } from "node:util";
import { temporaryFolder } from "@ovnha/testkit";
import { startProxy } from "@ovnha/testkit/http-proxy";
import { makePki, type Pki } from "@ovnha/testkit/pki";
import { beforeAll, describe, expect, test } from "vitest";
import { isExcluded } from "@ovnha/client/util/http/edge/no-proxy";
import { listBucket, openBucket } from "../../src/index.ts";
import { s3Settings } from "../../src/offsite/s3-settings.ts";
import { ADDRESS, EMPTY, KEYS, serve } from "./mock-server.ts";

let pki: Pki;
beforeAll(async () => {
  pki = await makePki(temporaryFolder());
});

const emptyBucket: RequestListener = ({ method }, reply) => void reply.end(method === "GET" ? EMPTY : "");

async function startStore(
  scheme: string,
  listener: RequestListener = emptyBucket,
  { key, cert, ca }: Pki["server"] = pki.server,
): Promise<Record<string, string>> {
  if (scheme === "http") return serve(listener);
  return { ...(await serve(listener, { key: readFileSync(key), cert: readFileSync(cert) })), AWS_CA_BUNDLE: ca };
}

describe.each(["http", "https"])("an %s endpoint", (scheme) => {
  test("is reached through the proxy, unless NO_PROXY names it", async () => {
    const proxy = await startProxy("works");
    const env = { ...(await startStore(scheme)), ...proxy.env };
    await listBucket(openBucket(ADDRESS, { env: { ...env, NO_PROXY: "127.0.0.0/8" } }));
    expect(proxy.seen).toEqual([]);
    const bucket = openBucket(ADDRESS, { env });
    await bucket.put("key", () => [Buffer.from("data")]);
    await listBucket(bucket);
    expect(proxy.seen.map(({ method }) => method)).toEqual(scheme === "http" ? ["PUT", "GET", "GET"] : ["CONNECT"]);
    expect(proxy.seen[0]?.headers["proxy-authorization"]).toBe(`Basic ${btoa("user:hidden@word")}`);
    // A tunnel that had failed, for example because of the private CA, would be closed.
    expect(proxy.seen[0]?.socket.readableEnded).toBe(false);
  });

  test("is reached directly if the proxy refuses, and does not get its password", async () => {
    const proxy = await startProxy("refuses");
    const passwords: unknown[] = [];
    const store = await startStore(scheme, (request, reply) => {
      passwords.push(request.headers["proxy-authorization"]);
      emptyBucket(request, reply);
    });
    const bucket = openBucket(ADDRESS, { env: { ...store, ...proxy.env } });
    await bucket.put("key", () => [Buffer.from("data")]);
    await listBucket(bucket);
    expect(proxy.seen).toHaveLength(1);
    expect(passwords).toEqual([undefined, undefined, undefined]);
  });

  test.each([
    ["refuses", undefined, /proxy .* password.*HTTP 407/],
    ["hangs", 50, /through the proxy .*ETIMEDOUT/],
  ] as const)("that is unreachable blames a proxy that %s, without its password", async (behavior, timeoutMs, text) => {
    const store = await startStore(scheme, ({ socket }) => void socket.end("not HTTP"));
    const bucket = openBucket(ADDRESS, { env: { ...store, ...(await startProxy(behavior)).env }, timeoutMs });
    const error = await listBucket(bucket).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ code: "IO", message: expect.stringMatching(text) });
    expect(inspect([error, bucket], { depth: 10 })).not.toContain("hidden");
  });
});

test("the host's CAs are trusted, also through a proxy, unless AWS_CA_BUNDLE replaces them", async () => {
  const proxy = await startProxy("works");
  const env = { ...(await startStore("https")), AWS_CA_BUNDLE: undefined, SSL_CERT_FILE: pki.server.ca };
  await listBucket(openBucket(ADDRESS, { env }));
  const bucket = openBucket(ADDRESS, { env: { ...env, ...proxy.env } });
  await bucket.put("key", () => [Buffer.from("data")]);
  await listBucket(bucket);
  expect(proxy.seen.map(({ method }) => method)).toEqual(["CONNECT"]);
  const replaced = openBucket(ADDRESS, { env: { ...env, AWS_CA_BUNDLE: pki.stranger.ca } });
  await expect(listBucket(replaced)).rejects.toThrow("not trusted");
});

test("a CA that is added to SSL_CERT_FILE is trusted without reopening the bucket", async () => {
  const bundle = join(temporaryFolder(), "bundle.pem");
  const env = { ...(await startStore("https")), AWS_CA_BUNDLE: undefined, SSL_CERT_FILE: bundle };
  const bucket = openBucket(ADDRESS, { env });
  await expect(listBucket(bucket)).rejects.toThrow("not trusted");
  copyFileSync(pki.server.ca, bundle);
  await listBucket(bucket);
});

test("a proxy that closes the connection instead of answering is tried again, and then avoided", async () => {
  const proxy = await startProxy("hangs");
  proxy.server.on("connect", (_request, socket) => socket.end());
  await listBucket(openBucket(ADDRESS, { env: { ...(await startStore("https")), ...proxy.env } }));
  expect(proxy.seen).toHaveLength(3);
});

test("the certificate must match the endpoint, also through a proxy", async () => {
  const env = { ...(await startStore("https", emptyBucket, pki.wrongHost)), ...(await startProxy("works")).env };
  await expect(listBucket(openBucket(ADDRESS, { env }))).rejects.toThrow(/proxy.*ALTNAME/);
});

test("an https proxy with an unknown CA is reported with the variable that applies to it", async () => {
  const { AWS_ENDPOINT_URL: proxyUrl } = await startStore("https");
  const env = { ...(await startStore("https", emptyBucket, pki.wrongHost)), HTTPS_PROXY: proxyUrl };
  await expect(listBucket(openBucket(ADDRESS, { env }))).rejects.toThrow(/UNABLE_TO_VERIFY.*NODE_EXTRA_CA_CERTS/);
});

test("a signal closes a tunnel that the proxy has not answered", async () => {
  const proxy = await startProxy("hangs");
  const env = { ...(await startStore("https")), ...proxy.env };
  const stop = new AbortController();
  const listing = listBucket(openBucket(ADDRESS, { env, timeoutMs: 3_600_000 }), { signal: stop.signal });
  const [, socket] = await once(proxy.server, "connect");
  const closed = once(socket.resume(), "end");
  stop.abort();
  await expect(listing).rejects.toMatchObject({ code: "ABORTED" });
  await closed;
});

const proxyOf = (env: object): string | undefined =>
  s3Settings(ADDRESS, { ...KEYS, AWS_ENDPOINT_URL: "https://s3.invalid", ...env }).proxy?.origin;

test.each([
  [{ https_proxy: "a.invalid:3128" }, "http://a.invalid:3128"],
  [{ https_proxy: "http://a.invalid", OVNHA_S3_HTTPS_PROXY: "https://b.invalid\n" }, "https://b.invalid"],
  [{ HTTP_PROXY: "http://a.invalid" }, undefined],
  [{ HTTPS_PROXY: "socks5://a.invalid" }, undefined],
])("the proxy of %j is %s", (env, origin) => expect(proxyOf(env)).toBe(origin));

test.each(["socks5://a.invalid", "http://user:hidden%@a.invalid", "http://hidden:12/3@a.invalid"])(
  "the bucket's own proxy %s is refused",
  (url) => {
    expect(() => proxyOf({ OVNHA_S3_HTTPS_PROXY: url })).toThrow(/^(?!.*hidden).*HTTPS_PROXY/);
  },
);

test.each([
  ["*", "s3.a.invalid", true],
  ["b.invalid, A.invalid", "s3.a.invalid", true],
  [".a.invalid", "a.invalid", true],
  ["*.a.invalid:443", "s3.a.invalid", true],
  ["a.invalid:9000", "a.invalid", false],
  ["a.invalid,", "data.invalid", false],
  ["192.0.2.0/24", "192.0.2.7:9000", true],
  ["192.0.2.0/30,2.7,192.0.2.0/99", "192.0.2.7", false],
  ["2001:db8::/32", "[2001:db8::1]", true],
  ["::1", "[::1]", true],
  ["[::1]:9000", "[::1]:9000", true],
])("NO_PROXY=%s excludes %s: %s", (list, host, expected) => {
  expect(isExcluded(new URL(`https://${host}`), list)).toBe(expected);
});
