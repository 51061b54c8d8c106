/** S3 settings, and the replies that a real server does not give on demand. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { inspect } from "node:util";
import { temporaryFolder } from "@ovnha/testkit";
import { makePki } from "@ovnha/testkit/pki";
import { expect, onTestFinished, test } from "vitest";
import { listBucket, openBucket } from "../../src/index.ts";
import { s3Settings } from "../../src/offsite/s3-settings.ts";

const ADDRESS = "s3://ovn/site";
const KEYS = {
  AWS_ACCESS_KEY_ID: "hidden-id",
  AWS_SECRET_ACCESS_KEY: "hidden-key\n",
  AWS_SESSION_TOKEN: "hidden-token",
};
const EMPTY = "<ListBucketResult></ListBucketResult>";

/** Starts a mock server, and returns its variables. */
async function serve(listener: RequestListener, tls?: { key: Buffer; cert: Buffer }): Promise<Record<string, string>> {
  const server = tls === undefined ? createServer(listener) : createTlsServer(tls, listener);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  return { ...KEYS, AWS_ENDPOINT_URL: `${tls === undefined ? "http" : "https"}://127.0.0.1:${port}` };
}

test.each([
  [ADDRESS, { AWS_REGION: "eu-west-1" }, "https://ovn.s3.eu-west-1.amazonaws.com"],
  ["s3://a.b", { AWS_DEFAULT_REGION: "eu-west-1" }, "https://s3.eu-west-1.amazonaws.com/a.b"],
  [ADDRESS, { AWS_ENDPOINT_URL: "http://a.invalid", AWS_ENDPOINT_URL_S3: "http://b.invalid/" }, "http://b.invalid/ovn"],
])("the URL of %s with %j is %s", (address, env, url) => {
  expect(s3Settings(address, { ...KEYS, ...env }).url).toBe(url);
});

test.each([
  ["s3://id:hidden@ovn/site", {}, "s3://BUCKET/PREFIX"],
  ["s3://ovn/../other", {}, "s3://BUCKET/PREFIX"],
  [ADDRESS, {}, "no endpoint"],
  [ADDRESS, { AWS_SECRET_ACCESS_KEY: "" }, "AWS_SECRET_ACCESS_KEY is not set"],
  [ADDRESS, { AWS_SESSION_TOKEN: "hidden\ntoken" }, "AWS_SESSION_TOKEN"],
  [ADDRESS, { AWS_REGION: "a.invalid/" }, "AWS_REGION"],
  [ADDRESS, { AWS_ENDPOINT_URL: "http://id:hidden@a.invalid" }, "not a valid URL"],
])("%s with %j is refused", (address, env, text) => {
  const read = () => s3Settings(address, { ...KEYS, ...env });
  expect(read).toThrow(text);
  expect(read).not.toThrow("hidden");
});

test.each([
  [503, "<Code>SlowDown</Code>", "LIMIT", "throttling", 3],
  [400, "<Code>ExpiredToken</Code><Message>hidden-token</Message>", "REFUSED", "AWS_SESSION_TOKEN", 1],
  [403, "<Code>hidden-id</Code>", "REFUSED", "s3:ListBucket", 1],
  [400, "<Region>eu-west-1</Region>", "REFUSED", "AWS_REGION=eu-west-1", 1],
  [403, "<Code>InvalidObjectState</Code>", "REFUSED", "archived", 1],
  [200, "<Error><Code>InternalError</Code></Error>", "IO", "has failed", 1],
  [307, "", "IO", "redirect", 1],
  [404, "<Code>NoSuchKey</Code>", "IO", "unexpected reply", 1],
  [200, "<html></html>", "IO", "unexpected reply", 1],
  [200, "<ListBucketResult><IsTruncated>true</IsTruncated></ListBucketResult>", "IO", "unexpected reply", 1],
])("the reply %i %s is an error that shows no keys", async (status, body, code, text, attempts) => {
  let requests = 0;
  const env = await serve((_, reply) => {
    requests++;
    reply.writeHead(status, { location: "/elsewhere" }).end(body);
  });
  const bucket = openBucket(ADDRESS, { env });
  const error = await listBucket(bucket).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code, message: expect.stringContaining(text) });
  expect(inspect([error, bucket], { depth: 10 })).not.toContain("hidden");
  expect(requests).toBe(attempts);
});

test("a request is repeated after a closed connection", async () => {
  let requests = 0;
  const env = await serve((_, reply) => (++requests === 1 ? reply.destroy() : reply.end()));
  await openBucket(ADDRESS, { env }).put("key", () => [Buffer.from("data")]);
  expect(requests).toBe(2);
});

test.each(["before", "during"])("a server that hangs %s its reply times out", async (when) => {
  const env = await serve((_, reply) => when === "during" && reply.write("<List"));
  await expect(listBucket(openBucket(ADDRESS, { env, timeoutMs: 50 }))).rejects.toThrow("ETIMEDOUT");
});

test("a signal cancels a request", async () => {
  const stop = new AbortController();
  const bucket = openBucket(ADDRESS, { env: await serve(() => stop.abort()) });
  await expect(listBucket(bucket, { signal: stop.signal })).rejects.toMatchObject({ code: "ABORTED" });
});

test("a private CA is trusted only with AWS_CA_BUNDLE", async () => {
  const { key, cert, ca } = (await makePki(temporaryFolder())).server;
  const env = await serve((_, reply) => reply.end(EMPTY), { key: readFileSync(key), cert: readFileSync(cert) });
  const trusting = openBucket(ADDRESS, { env: { ...env, AWS_CA_BUNDLE: ca } });
  expect(await listBucket(trusting)).toEqual({ entries: [], backups: [], problems: [] });
  await expect(listBucket(openBucket(ADDRESS, { env }))).rejects.toThrow("AWS_CA_BUNDLE");
});
