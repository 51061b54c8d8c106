/** The off-site copy on a real S3 server. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { realOvs, temporaryFolder } from "@ovnha/testkit";
import { realS3, type S3Server, startS3Server } from "@ovnha/testkit/s3";
import { AwsClient } from "aws4fetch";
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from "vitest";
import { type Bucket, listBucket, openBucket, rotateBucket, uploadBackups } from "../../src/index.ts";
import { elementsOf, textOf } from "../../src/offsite/s3-xml.ts";
import { expectCurrent, restore } from "./restored.ts";
import { SimulatedSite } from "./simulated-site.ts";

type Variables = Record<string, string | undefined>;

const IS_MINIO = process.env["OVNHA_S3_SERVER"] !== "seaweedfs";
const MANUAL = readFileSync(new URL("../../../../docs/operate/backup.md", import.meta.url), "utf8");
const [, RECIPES = ""] = MANUAL.split("\n### Download a backup\n");
const [SHORT_RECIPE = "", LONG_RECIPE = ""] = [...RECIPES.matchAll(/```sh\n(.*?)```/gs)].map(([, script]) => script);

let s3: S3Server;

function open(prefix: string, env: Variables = {}): Bucket {
  return openBucket(`s3://${s3.bucket}/${prefix}`, { env: { ...s3.env, ...env } });
}

async function keysIn(bucket: Bucket, prefix: string): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of bucket.list(prefix)) keys.push(key);
  return keys;
}

/** Uploads a continuous file until it has been merged once. */
async function follow(bucket: Bucket): Promise<SimulatedSite> {
  const site = new SimulatedSite(bucket);
  site.startFile();
  await site.run(20);
  await site.run(1, 0);
  return site;
}

/** Downloads the segments with curl, and runs a script from the manual. */
async function runRecipe(prefix: string, script: string): Promise<{ output: string; path: string }> {
  const cwd = temporaryFolder();
  mkdirSync(join(cwd, "segments"));
  for (const key of elementsOf(await s3.curl(`${s3.bucket}?list-type=2&prefix=${prefix}`), "Key"))
    await s3.curl(`${s3.bucket}/${key}`, "--output", join(cwd, "segments", basename(key)));
  const output = execFileSync("sh", ["-c", `${script}true`], { cwd, encoding: "utf8" });
  return { output, path: join(cwd, "restored.db") };
}

/** Denies an action during one test, and returns the keys to use. MinIO exempts its root user from bucket policies. */
async function deny(action: string): Promise<Variables> {
  const arn = `arn:aws:s3:::${s3.bucket}`;
  const denial = { Effect: "Deny", Action: [action], Resource: [arn, `${arn}/*`] };
  const policyOf = (...statements: object[]): string =>
    JSON.stringify({ Version: "2012-10-17", Statement: statements });
  if (!IS_MINIO) {
    await s3.curl(`${s3.bucket}?policy=`, "--request", "PUT", "--json", policyOf({ ...denial, Principal: "*" }));
    onTestFinished(async () => void (await s3.curl(`${s3.bucket}?policy=`, "--request", "DELETE")));
    return {};
  }
  const { AWS_ACCESS_KEY_ID: accessKeyId, AWS_SECRET_ACCESS_KEY: secretAccessKey, AWS_REGION: region } = s3.env;
  const policy = policyOf({ Effect: "Allow", Action: ["s3:*"], Resource: ["arn:aws:s3:::*"] }, denial);
  const reply = await new AwsClient({ accessKeyId, secretAccessKey, region, service: "sts" }).fetch(
    s3.env.AWS_ENDPOINT_URL,
    {
      headers: { "content-type": "application/x-www-form-urlencoded" },
      body: String(new URLSearchParams({ Action: "AssumeRole", Version: "2011-06-15", Policy: policy })),
    },
  );
  const xml = await reply.text();
  return {
    AWS_ACCESS_KEY_ID: textOf(xml, "AccessKeyId"),
    AWS_SECRET_ACCESS_KEY: textOf(xml, "SecretAccessKey"),
    AWS_SESSION_TOKEN: textOf(xml, "SessionToken"),
  };
}

async function expectFailure(bucket: Bucket, code: string, text: string): Promise<void> {
  const site = new SimulatedSite(bucket);
  site.addBackup();
  const error = { code, message: expect.stringContaining(text) };
  await expect(uploadBackups(bucket, { from: site.backups })).rejects.toMatchObject(error);
  await expect(restore(site, bucket)).rejects.toMatchObject(error);
}

describe.skipIf(realS3() === "skip")("a real S3 server", { timeout: 120_000 }, () => {
  beforeAll(async () => {
    s3 = await startS3Server();
  }, 120_000);
  afterAll(() => s3[Symbol.asyncDispose]());

  test.runIf(IS_MINIO)("the bucket's name can be in the host name", async () => {
    // The server accepts a proxy's requests, so its name needs no DNS.
    const env = { AWS_ENDPOINT_URL: "http://s3.localhost", HTTP_PROXY: s3.env.AWS_ENDPOINT_URL };
    const site = await follow(open("virtual", { ...env, OVNHA_S3_ADDRESSING_STYLE: "virtual" }));
    expect(site.problems).toEqual([]);
    await expectCurrent(site);
    expect((await listBucket(open("virtual"))).entries).toHaveLength(1);
  });

  test("stores, rotates and returns both kinds of backup, below a prefix that needs escaping", async () => {
    const bucket = open("a+b&c/(é)'%41=");
    const site = await follow(bucket);
    await expectCurrent(site);
    site.addBackup();
    site.addBackup(3e6);
    expect((await uploadBackups(bucket, { from: site.backups })).uploaded).toHaveLength(2);
    expect((await uploadBackups(bucket, { from: site.backups })).uploaded).toHaveLength(0);
    await rotateBucket(bucket, { folder: site.backups, policy: { last: 1 }, dryRun: false });
    const contents = { entries: [{ kind: "periodic", trust: "verified" }, { state: site.state }], problems: [] };
    expect(await listBucket(bucket)).toMatchObject(contents);
    expect(await restore(site, bucket)).toMatchObject(contents);
    expect(site.problems).toEqual([]);
  });

  test("lists and deletes more than 1,000 objects", async () => {
    const bucket = open("many");
    const keys = Array.from({ length: 1_010 }, (_, at) => `continuous/${at % 3}/${at}`).sort();
    for (let at = 0; at < keys.length; at += 10)
      await Promise.all(keys.slice(at, at + 10).map((key) => bucket.put(key, () => [])));
    expect(await keysIn(bucket, "continuous/")).toEqual(keys);
    await bucket.delete([...keys, "absent"]);
    expect(await keysIn(bucket, "continuous/")).toEqual([]);
  });

  test("the manual's recipe rebuilds a database that ovsdb-tool reads", async () => {
    const site = await follow(open("recipe"));
    const { output, path } = await runRecipe("recipe", SHORT_RECIPE);
    expect([output, readFileSync(path, "utf8")]).toEqual([
      "restored.db is complete\n",
      readFileSync(site.path, "utf8"),
    ]);
    if (realOvs() === "skip") return;
    const query = JSON.stringify(["Lab", { op: "select", table: "Row", where: [] }]);
    expect(JSON.parse(String(execFileSync("ovsdb-tool", ["query", path, query])))[0].rows).toHaveLength(21);
  });

  test("keys that may not delete cause warnings, and the recipe handles the overlap", async () => {
    const bucket = open("kept", await deny("s3:DeleteObject"));
    const site = await follow(bucket);
    expect(site.problems).toMatchObject([{ code: "REFUSED" }]);
    await expectCurrent(site);
    expect((await runRecipe("kept", SHORT_RECIPE)).output).toBe("");
    expect(readFileSync((await runRecipe("kept", LONG_RECIPE)).path)).toEqual(readFileSync(site.path));
    site.addBackup();
    site.addBackup();
    await uploadBackups(bucket, { from: site.backups });
    const rotated = await rotateBucket(bucket, { folder: site.backups, policy: { last: 1 }, dryRun: false });
    expect(rotated).toEqual({ files: [], warnings: [expect.stringContaining("s3:DeleteObject")] });
  });

  test("keys that may not write get that reason, also for a large object", async () => {
    const bucket = open("closed", await deny("s3:PutObject"));
    await expect(bucket.put("key", () => Array(100).fill(Buffer.alloc(2 ** 18)))).rejects.toThrow("s3:PutObject");
  });

  test("a damaged and a missing object are reported", async () => {
    const bucket = open("broken");
    const site = await follow(bucket);
    const [, , key = ""] = await keysIn(bucket, "continuous/");
    await bucket.put(key, () => [Buffer.from("damage")]);
    expect(await restore(site, bucket)).toMatchObject({ entries: [{ index: 18 }], problems: [{ kind: "damaged" }] });
    await bucket.delete([key]);
    expect(await bucket.get(key)).toBeUndefined();
    expect(await restore(site, bucket)).toMatchObject({ entries: [{ index: 18 }], problems: [{ kind: "missing" }] });
    expect((await runRecipe("broken", LONG_RECIPE)).output).toContain("stopped at");
  });

  test.each(["AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"])("a wrong %s", async (name) => {
    await expectFailure(open("site", { [name]: "wrong" }), "REFUSED", name);
  });

  test("a missing bucket", async () => {
    await expectFailure(openBucket("s3://absent/site", { env: s3.env }), "NOT_FOUND", "no bucket absent");
  });

  test.skipIf(!IS_MINIO)("a wrong region, which SeaweedFS ignores", async () => {
    await expectFailure(open("site", { AWS_REGION: "eu-west-1" }), "REFUSED", `AWS_REGION=${s3.env.AWS_REGION}`);
  });

  test("a skewed clock", async () => {
    vi.useFakeTimers({ toFake: ["Date"], now: Date.now() - 3_600_000 });
    onTestFinished(() => void vi.useRealTimers());
    await expectFailure(open("site"), "REFUSED", "NTP");
  });

  test("a closed port", async () => {
    const env = { AWS_ENDPOINT_URL: s3.env.AWS_ENDPOINT_URL.replace(/\d+$/, "1") };
    await expectFailure(open("site", env), "IO", "ECONNREFUSED");
  });
});
