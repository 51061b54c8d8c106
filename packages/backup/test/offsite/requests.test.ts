/** S3 settings, and the replies that a real server does not give on demand. */
import { readFileSync } from "node:fs";
import { inspect } from "node:util";
import { temporaryFolder } from "@ovnha/testkit";
import { makePki } from "@ovnha/testkit/pki";
import { expect, test, vi } from "vitest";
import { listBucket, openBucket, uploadBackups } from "../../src/index.ts";
import { s3Settings } from "../../src/offsite/s3-settings.ts";
import { readText } from "../../src/offsite/edge/stored-backups.ts";
import { ADDRESS, EMPTY, KEYS, serve } from "./mock-server.ts";
import { MemoryBucket } from "./memory-bucket.ts";
import { SimulatedSite } from "./simulated-site.ts";
import { readUploadLags } from "../../src/offsite/edge/status.ts";

const VIRTUAL = { OVNHA_S3_ADDRESSING_STYLE: "virtual", AWS_ENDPOINT_URL: "https://a.invalid:9000/" };

test.each([
  [ADDRESS, VIRTUAL, "https://ovn.a.invalid:9000"],
  [ADDRESS, { AWS_REGION: "eu-west-1", OVNHA_S3_ADDRESSING_STYLE: "path" }, "https://s3.eu-west-1.amazonaws.com/ovn"],
  [ADDRESS, { AWS_REGION: "eu-west-1" }, "https://ovn.s3.eu-west-1.amazonaws.com"],
  ["s3://a.b", { AWS_DEFAULT_REGION: "eu-west-1" }, "https://s3.eu-west-1.amazonaws.com/a.b"],
  [ADDRESS, { AWS_ENDPOINT_URL: "http://a.invalid", AWS_ENDPOINT_URL_S3: "http://b.invalid/" }, "http://b.invalid/ovn"],
])("the URL of %s with %j is %s", (address, env, url) => {
  expect(s3Settings(address, { ...KEYS, ...env }).url).toBe(url);
});

test.each([
  ["s3://id:hidden@ovn/site", {}, "s3://BUCKET/PREFIX"],
  ["s3://ovn/../other", {}, "s3://BUCKET/PREFIX"],
  [ADDRESS, { ...VIRTUAL, OVNHA_S3_ADDRESSING_STYLE: "host" }, "virtual or path"],
  [ADDRESS, { ...VIRTUAL, AWS_ENDPOINT_URL: "http://127.0.0.1" }, "IP address"],
  [ADDRESS, { ...VIRTUAL, AWS_ENDPOINT_URL: "http://[::1]" }, "IP address"],
  ["s3://My_Bucket", VIRTUAL, "host name"],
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
  [400, "<Code>RequestTimeout</Code>", "IO", "stopped waiting", 3],
  [409, "<Code>ObjectLockedByBucketPolicy</Code>", "REFUSED", "bucket lock", 1],
  [403, "<Code>SecondLevelDomainForbidden</Code>", "REFUSED", "OVNHA_S3_ADDRESSING_STYLE=virtual", 1],
  [400, "<Code>PublicEndpointForbidden</Code>", "REFUSED", "ovn.YOUR-DOMAIN", 1],
  [400, "<Code>KMS.DisabledException</Code>", "IO", "encryption key (KMS.DisabledException)", 1],
  [404, "<Code>kms:KeyNotFound</Code>", "IO", "encryption key (kms:KeyNotFound)", 1],
  [400, "<Code>KMS.ThrottlingException</Code>", "LIMIT", "throttling", 3],
  [400, "<Code>Vendor.NewError</Code>", "IO", "refused the request (Vendor.NewError). Look up", 1],
  [403, "<Code>AccountProblem</Code>", "REFUSED", "(AccountProblem). Look up", 1],
  [400, "<Code>Bad.hidden-id</Code>", "IO", "HTTP 400", 1],
  [400, "<Code>InvalidArgument</Code>", "IO", "AWS_ENDPOINT_URL", 1],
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

test("a private CA that the host does not know is trusted only with AWS_CA_BUNDLE", async () => {
  const { key, cert, ca } = (await makePki(temporaryFolder())).server;
  const env = await serve((_, reply) => reply.end(EMPTY), { key: readFileSync(key), cert: readFileSync(cert) });
  const trusting = openBucket(ADDRESS, { env: { ...env, AWS_CA_BUNDLE: ca } });
  expect(await listBucket(trusting)).toEqual({ entries: [], backups: [], problems: [] });
  await expect(listBucket(openBucket(ADDRESS, { env }))).rejects.toThrow("AWS_CA_BUNDLE");
});

test.each(["supports", "ignores"])("a broken download continues on a server that %s ranges", async (kind) => {
  const ranges: unknown[] = [];
  const env = await serve(({ headers: { range } }, reply) => {
    const endBytes = 2 * ranges.push(range);
    const fromBytes = kind === "supports" ? endBytes - 2 : 0;
    if (fromBytes > 0) reply.writeHead(206, { "content-range": `bytes ${fromBytes}-7/8` });
    reply.write("abcdefgh".slice(fromBytes, endBytes), () => (endBytes === 8 ? reply.end() : reply.destroy()));
  });
  expect(await readText(openBucket(ADDRESS, { env }), "key", undefined)).toBe("abcdefgh");
  expect(ranges).toEqual([undefined, "bytes=2-", "bytes=4-", "bytes=6-"]);
});

test.each([
  ["makes no progress", false, "ECONNRESET", 3],
  ["finds another version", true, "has changed", 2],
])("a broken download that %s fails", async (_name, changes, text, attempts) => {
  let requests = 0;
  const env = await serve((_, reply) => {
    requests++;
    reply.writeHead(200, { etag: changes ? `"${requests}"` : '"1"' }).write("ab", () => reply.destroy());
  });
  await expect(readText(openBucket(ADDRESS, { env }), "key", undefined)).rejects.toThrow(text);
  expect(requests).toBe(attempts);
});

test("a broken page of a listing is requested again", async () => {
  let requests = 0;
  const env = await serve((_, reply) =>
    ++requests === 1 ? reply.write("<List", () => reply.destroy()) : reply.end(EMPTY),
  );
  expect((await listBucket(openBucket(ADDRESS, { env }))).entries).toEqual([]);
});

test.each(["<Error><Code>InternalError</Code></Error>", "<html></html>"])(
  "the reply 200 %s does not confirm an upload",
  async (body) => {
    const env = await serve((_, reply) => reply.end(body));
    await expect(openBucket(ADDRESS, { env }).put("key", () => [])).rejects.toMatchObject({ code: "IO" });
  },
);

test("new periodic backups are uploaded although the listing times out", async () => {
  const silent = openBucket(ADDRESS, { env: await serve(() => {}), timeoutMs: 50 });
  const bucket = Object.assign(new MemoryBucket(), { list: silent.list });
  const site = new SimulatedSite(bucket);
  for (let night = 0; night < 2; night++) {
    site.addBackup();
    expect((await uploadBackups(bucket, { from: site.backups })).uploaded).toHaveLength(1);
  }
  const lags = await readUploadLags(site.backups, bucket.address, site.nowMs);
  expect(lags).toMatchObject([{ lagMs: 0, error: expect.stringContaining("delete markers") }]);
  await expect(uploadBackups(bucket, { from: site.backups })).rejects.toThrow("cannot list");
});

test("the requests to a bucket share their signing key", async () => {
  const bucket = openBucket(ADDRESS, { env: await serve((_, reply) => reply.end("text")) });
  using sign = vi.spyOn(crypto.subtle, "sign");
  for (let request = 0; request < 10; request++) await readText(bucket, "key", undefined);
  // Each request takes one signature, and the key takes four. A new key is derived at midnight.
  expect(sign.mock.calls.length).toBeOneOf([14, 18]);
});
