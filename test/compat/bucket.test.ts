/** Today's code restores from the buckets that earlier versions filled, and continues their uploads. Each stored file is one object. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join, relative } from "node:path";
import { expect, test } from "vitest";
import { downloadBucket, listBucket, uploadBackups } from "../../packages/backup/src/index.ts";
import { readUploadLags } from "../../packages/backup/src/offsite/edge/status.ts";
import { StreamUploader } from "../../packages/backup/src/offsite/edge/stream-uploader.ts";
import { MemoryBucket } from "../../packages/backup/test/offsite/memory-bucket.ts";
import { run } from "../../packages/cli/test/support/terminal.ts";
import { copyOfStored, emptyFolder } from "./folders.ts";

class StoredBucket extends MemoryBucket {
  /** The names of the upload receipts contain a hash of this address. */
  override readonly address: string = "s3://ovn/site";
}

function storedBucket(release = "0abdb71"): { bucket: StoredBucket; backups: string } {
  const directory = copyOfStored(release);
  const top = join(directory, "bucket/ovn/site");
  const keys = readdirSync(top, { recursive: true, encoding: "utf8" }).filter((key) =>
    statSync(join(top, key)).isFile(),
  );
  const bucket = new StoredBucket(keys.map((key) => [key, readFileSync(join(top, key))]));
  return { bucket, backups: join(directory, "backups") };
}

/** Downloads every backup, compares it with the local original, and returns the download directory. */
async function expectOriginals(bucket: StoredBucket, backups: string): Promise<string> {
  const into = emptyFolder();
  const { entries, problems } = await downloadBucket(bucket, { into, wanted: "all", siteCopies: true });
  expect({ count: entries.length, problems }).toEqual({ count: 8, problems: [] });
  for (const path of entries.flatMap((entry) => [entry.path, `${entry.path}.site.yaml`]))
    expect(readFileSync(path).equals(readFileSync(join(backups, relative(into, path)))), path).toBe(true);
  return into;
}

test("the periodic and continuous backups are listed", async () => {
  const { entries, problems } = await listBucket(storedBucket().bucket);
  const continuous = entries.filter(({ kind }) => kind === "continuous").length;
  expect({ all: entries.length, continuous, problems }).toEqual({ all: 8, continuous: 4, problems: [] });
});

test("a download has the original bytes, site files and gaps", async () => {
  const { bucket, backups } = storedBucket();
  const into = await expectOriginals(bucket, backups);
  expect(await run("backup", "verify", into)).toMatchObject({ code: 0 });
  const first = join(into, "continuous/OVN_Northbound-20270102T051445.584Z.db");
  const show = (time: string) => run("file", "show", first, "Logical_Switch", "--at", `2027-01-02T${time}Z`);
  expect(await show("05:15:19")).toMatchObject({ code: 0, out: expect.stringContaining("blå") });
  expect(await show("05:15:24")).toMatchObject({ code: 3 });
});

test("the bucket of 3bcfa19 is downloaded, and only the backups that may be empty fail verification", async () => {
  const into = emptyFolder();
  const { entries, problems } = await downloadBucket(storedBucket("3bcfa19").bucket, { into, wanted: "all" });
  expect({ count: entries.length, problems }).toEqual({ count: 19, problems: [] });
  const reports: { ok: boolean; path: string }[] = JSON.parse(
    (await run("backup", "verify", into, "--json")).out,
  ).backups;
  const doubtful = expect.stringContaining("20270104T122944.965Z");
  expect(reports.filter(({ ok }) => !ok)).toMatchObject([{ path: doubtful }, { path: doubtful }]);
});

test("the receipts and status files show that everything was uploaded", async () => {
  const { bucket, backups } = storedBucket();
  const current = Array.from({ length: 4 }, () => ({ hasUploaded: true, lagMs: 0 }));
  expect(await readUploadLags(backups, bucket.address, Date.parse("2027-01-03"))).toMatchObject(current);
});

test.each(["0abdb71", "3bcfa19"])("no periodic backup of %s is uploaded again", async (release) => {
  const { bucket, backups } = storedBucket(release);
  expect(await uploadBackups(bucket, { from: backups })).toMatchObject({ uploaded: [] });
});

test("an unfinished continuous upload is completed without sending its snapshot again", async () => {
  const { bucket, backups } = storedBucket();
  // A segment's name starts with its byte range. This removes the last write of the latest Northbound file.
  for (const key of bucket.objects.keys()) if (key.includes("-000000015138-")) bucket.objects.delete(key);
  const sent: string[] = [];
  bucket.after = (method, key) => void (method === "put" && sent.push(key));
  const problems: Error[] = [];
  const onProblem = (error: Error): void => void problems.push(error);
  const uploader = new StreamUploader({ bucket, backups, database: "OVN_Northbound", expired: () => [], onProblem });
  await uploader.listAllFiles();
  await uploader.sendChanges(true);
  expect(sent).toEqual([expect.stringContaining("/000000014967-000000015138-")]);
  await uploader.maintain();
  expect(problems).toEqual([]);
  await expectOriginals(bucket, backups);
});
