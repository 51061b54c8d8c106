/** The commands with a real S3 server and real database servers. Each test continues from the state of the one before. */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { type Bucket, followBackup, listBucket, openBucket, uploadBackups } from "@ovnha/backup";
import { realOvs, waitFor } from "@ovnha/testkit";
import { fault, type Loopback, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { firstRows } from "@ovnha/testkit/loopback/content";
import { realS3, startS3Server } from "@ovnha/testkit/s3";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { runWith } from "../support/terminal.ts";

type Variables = Record<string, string>;

const WRONG_KEY = { AWS_SECRET_ACCESS_KEY: "wrong" };

let s3: Awaited<ReturnType<typeof startS3Server>>;
let lab: Loopback;
let bucket: Bucket;
let backups: string;
/** A moment at which the switch `doomed` existed. */
let beforeDeletion: string;

/** Runs a command, checks its exit code, and returns its output as one line. */
async function exits(expected: number, command: string, variables: Variables = {}): Promise<string> {
  const options = { environment: { ...lab.environment, ...s3.env, ...variables }, variationsMax: 2 };
  const { code, out, err } = await runWith(options, ...command.split(" "), "--site", lab.path);
  expect(code, out + err).toBe(expected);
  expect(out + err).not.toContain("s3-copies");
  return (out + err).replace(/\s+/g, " ");
}

/** Writes a row, and waits until the bucket has it. */
async function writeAndUpload(): Promise<void> {
  await lab.write();
  const index = (await (await lab.leader()).row())?.index ?? Number.NaN;
  const isUploaded = async (): Promise<boolean> =>
    (await listBucket(bucket)).entries.some((entry) => entry.kind === "continuous" && (entry.index ?? 0) >= index);
  await waitFor(isUploaded, { what: "the upload", deadlineMs: 60_000 });
}

async function whileFollowing(work: () => Promise<void>): Promise<void> {
  const stop = new AbortController();
  const ended = followBackup({ site: lab.site, bucket, signal: stop.signal });
  await work().finally(() => stop.abort());
  await ended;
}

async function loseEverything(): Promise<void> {
  for (const member of lab.members) await fault(lab, "wiped", member);
  for (const path of [backups, join(lab.folder, "operator")]) rmSync(path, { recursive: true, force: true });
}

async function bootstrap(): Promise<void> {
  await fault(lab, "second-bootstrap", "m1");
  await lab.server("m1").transact(firstRows("nb", 1));
  for (const member of ["m2", "m3"]) await lab.server(member).join();
}

async function expectEveryWrite(): Promise<void> {
  expect(await writesOn(await lab.leader())).toEqual(expect.arrayContaining(lab.acknowledged.nb));
}

describe.skipIf(realOvs() === "skip" || realS3() === "skip")("the off-site copy", { timeout: 300_000 }, () => {
  beforeAll(async () => {
    s3 = await startS3Server();
    lab = await startLoopback({ databases: ["nb"], switches: 30 });
    bucket = openBucket(`s3://${s3.bucket}/site`, { env: s3.env });
    backups = join(lab.folder, "backups");
    mkdirSync(backups);
    const site = JSON.parse(readFileSync(lab.path, "utf8"));
    writeFileSync(lab.path, JSON.stringify({ ...site, backups, offsite: bucket.address }));
  }, 120_000);
  afterAll(() => Promise.all([lab?.[Symbol.asyncDispose](), s3?.[Symbol.asyncDispose]()]));

  test("a failed upload is reported, keeps the backup, and is made up for", async () => {
    expect(await exits(1, "backup take", WRONG_KEY)).toContain("not uploaded");
    await exits(0, "backup take --accept not-uploaded", { AWS_ACCESS_KEY_ID: "" });
    expect(await exits(1, "doctor --samples 1 --json")).toMatch(/offsite-lagging.*Last error: .*AWS_ACCESS_KEY_ID/);
    expect(await exits(0, "backup take")).toContain("Uploaded 3 backups");
    // The first two had no mark, because the cluster could not be compared with the bucket.
    await exits(0, "backup verify");
    await uploadBackups(bucket, { from: backups });
    expect(await exits(0, "metrics")).toMatch(/ovn_backup_offsite_lag_seconds\S+ 0 /);
  });

  test("rotation goes on locally while the bucket fails", async () => {
    expect(await exits(1, "backup rotate --keep last=1 --yes", WRONG_KEY)).toContain("Deleted 2 backups");
    expect((await exits(0, "backup rotate --keep last=1 --yes")).match(/OVN_Northbound-\S+/g)).toHaveLength(2);
    expect((await listBucket(bucket)).entries).toHaveLength(1);
  });

  test("the readers accept the addresses that list prints", async () => {
    await whileFollowing(async () => {
      const [leader, table] = [await lab.leader(), "Logical_Switch"];
      await leader.transact([{ op: "insert", table, row: { name: "doomed" } }]);
      await writeAndUpload();
      beforeDeletion = new Date().toISOString();
      await writeAndUpload();
      await leader.transact([{ op: "delete", table, where: [["name", "==", "doomed"]] }]);
      await writeAndUpload();
    });
    const addresses = (await exits(0, `backup list ${bucket.address}`)).match(/s3:\S+\.db/g) ?? [];
    expect(addresses).toHaveLength(2);
    for (const address of addresses) expect(await exits(0, `backup verify ${address}`)).toContain(`intact ${address}`);
    await exits(0, `backup rehearse ${bucket.address}/continuous`);
    await exits(0, `undelete Logical_Switch doomed --from ${bucket.address} --dry-run`);
    await exits(3, "backup list s3://no-such-bucket");
    await exits(64, `backup take --into ${bucket.address}`);
  });

  test("a wrong address is explained, and list names the right one", async () => {
    const typo = `${bucket.address}/continous`;
    expect(await exits(0, `backup list ${typo}`)).toContain("Check that the prefix");
    for (const command of ["restore", "undelete Logical_Switch doomed --from"])
      expect(await exits(3, `${command} ${typo} --dry-run`)).toContain("Check that the prefix");
    for (const address of ["s3:/ovn/site", "S3://ovn/site"])
      expect(await exits(64, `backup list ${address}`)).toContain("s3://BUCKET/PREFIX");
    expect(await exits(0, "backup list")).toContain(`ovnha backup list ${bucket.address}`);
    const https = { AWS_ENDPOINT_URL: String(s3.env["AWS_ENDPOINT_URL"]).replace("http:", "https:") };
    expect(await exits(3, `backup list ${bucket.address}`, https)).toContain("plain HTTP");
  });

  test("a healthy cluster does not depend on the bucket", async () => {
    await exits(0, "recover --dry-run", WRONG_KEY);
  });

  test("damage in the bucket does not count as a loss if a local backup is newer", async () => {
    for (const member of lab.members) await fault(lab, "wiped", member);
    const incomplete = "OVN_Northbound-20200101T000000.000Z.db";
    await bucket.put(incomplete, () => [Buffer.from("garbage")]);
    expect(await exits(0, "recover --dry-run")).not.toContain(incomplete);
    await bucket.delete([incomplete]);
  });

  test("recover replaces a bootstrapped cluster, even one that was uploaded since", async () => {
    await loseEverything();
    expect(await exits(1, "recover --yes", WRONG_KEY)).toContain(`cannot read ${bucket.address}`);
    expect(await exits(1, "restore --dry-run")).toContain(`ovnha restore ${bucket.address}/continuous/`);
    for (const member of lab.members) await fault(lab, "second-bootstrap", member);
    expect(await exits(0, "recover --dry-run")).toContain("data lost");
    await loseEverything();
    await bootstrap();
    expect(await exits(1, `backup take --into ${backups}`)).toMatch(/ovnha accept.*another site uses/s);
    expect(await exits(0, `backup list ${bucket.address}`)).toContain("MAY BE EMPTY");
    expect(await exits(2, "status")).toContain("does not continue the data in s3://");

    // A writer that cannot read the bucket verifies that cluster. If it is wiped too, it looks like a reinstallation.
    const unaware = join(lab.folder, "unaware");
    rmSync(backups, { recursive: true });
    await exits(1, `backup take --into ${join(lab.folder, "aware")}`);
    await exits(0, `backup take --into ${unaware}`, WRONG_KEY);
    cpSync(unaware, backups, { recursive: true });
    expect(await exits(0, "status")).toContain("identity-unknown");
    const { uploaded } = await uploadBackups(bucket, { from: unaware });
    expect(await exits(1, `restore ${bucket.address} --dry-run`)).toMatch(/REFUSED SOURCE_CLUSTER.*ovnha recover/);
    const advice = `ovnha restore ${bucket.address} --at `;
    await loseEverything();
    expect(await exits(1, "recover --yes")).toContain(advice);
    await bootstrap();
    expect(await exits(1, "recover --dry-run")).toContain(advice);
    for await (const { key } of bucket.list(basename(uploaded[0] ?? ""))) await bucket.delete([key]);

    await exits(1, `backup take --into ${backups}`);
    expect(await exits(0, "recover --yes")).not.toContain("observed later commits");
    await expectEveryWrite();
  });

  test("undelete and restore --at find the site's bucket", async () => {
    expect(await exits(0, "undelete Logical_Switch doomed --dry-run")).toContain(bucket.address);
    // An incomplete backup of the other database is irrelevant here.
    const incomplete = "OVN_Southbound-20200101T000000.000Z.db";
    await bucket.put(incomplete, () => [Buffer.from("garbage")]);
    const work = join(lab.folder, "work");
    await exits(0, `restore --at ${beforeDeletion} --accept still-alive --work ${work} --yes`);
    await bucket.delete([incomplete]);
    expect(existsSync(join(work, "s3-copies"))).toBe(false);
    expect(await exits(1, "undelete Logical_Switch doomed --dry-run")).toContain("EXISTS");
  });

  test("another site's backups are refused", async () => {
    await loseEverything();
    // The members' records would show that the backup's cluster was made here.
    for (const { file } of lab.servers("nb")) {
      rmSync(dirname(file), { recursive: true });
      mkdirSync(dirname(file));
    }
    const copy = `${(await listBucket(bucket)).backups[0]?.manifest.file.name}.site.yaml`;
    await bucket.put(copy, () => [Buffer.from(readFileSync(lab.path, "utf8").replaceAll("tcp:127.", "tcp:10."))]);
    expect(await exits(1, "restore --dry-run")).toMatch(/skipping a newer backup: .* a site with other members/);
    expect(await exits(1, `restore ${bucket.address}/${basename(copy, ".site.yaml")} --dry-run`)).toContain(
      "is from another site",
    );
    await bucket.put(copy, () => [readFileSync(lab.path)]);
  });

  test("a damaged object is not passed over, and the bucket's site file is not used", async () => {
    await loseEverything();
    const path = (await listBucket(bucket)).entries[0]?.path ?? "";
    const withoutSite = await runWith({ environment: s3.env }, "restore", path, "--dry-run");
    expect(withoutSite.err).toContain("review its commands");
    await bucket.put(path.slice(bucket.address.length + 1), () => [Buffer.from("garbage")]);
    await exits(1, `backup verify ${bucket.address}`);
    expect(await exits(1, `restore ${bucket.address} --yes`)).toContain("--accept source-damaged");
    expect(await exits(1, "recover --yes")).toContain("--accept newer-file");
  });
});
