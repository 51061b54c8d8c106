/** What a continuous backup takes from its site file: the members, the retention policy and the bucket. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readSite } from "@ovnha/cluster";
import { ovsdbTransact, realOvs, SCHEMAS, startCluster, waitFor } from "@ovnha/testkit";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { downloadBucket } from "../../src/index.ts";
import { readUploadLags } from "../../src/offsite/edge/status.ts";
import { MemoryBucket } from "../offsite/memory-bucket.ts";
import { expectCurrent, rowsOfFile, rowsOfServer, SCHEMA, skipTime, startFollowing } from "./running.ts";

function writeSite(path: string, members: readonly { remote: string }[], more: object = {}) {
  const listed = members.map(({ remote }, n) => ({ name: `m${n}`, nb: { remote }, sb: false }));
  writeFileSync(path, JSON.stringify({ members: listed, ...more }), { mode: 0o600 });
  return readSite(path);
}

describe.skipIf(realOvs() === "skip")("a continuous backup", () => {
  test("reports that it knows no leader, and recovers when the site file names it", async () => {
    await using cluster = await startCluster({ schema: SCHEMAS.northbound });
    const path = join(cluster.dir, "site.yaml");
    const site = await writeSite(path, cluster.members.toSpliced(await cluster.waitForLeader(), 1));
    writeFileSync(path, "members: [");
    const bucket = new MemoryBucket();
    await using backup = startFollowing("", { site, databases: undefined, bucket });
    await waitFor(() => backup.reasons().length > 0, { what: "the first file" });
    skipTime(10_000);
    await backup.problem("NO_SOURCE");
    const hasWarned = () => backup.events.some((event) => event.type === "warning" && event.message.includes(path));
    await waitFor(hasWarned, { what: "a warning about the site file" });
    const stalledMs = Date.now();
    await writeSite(path, cluster.members);
    const hasAdvanced = () => backup.events.some((event) => event.type === "synced" && event.currentMs > stalledMs);
    await waitFor(hasAdvanced, { what: "the coverage to advance" });
    const hasNewCopy = () => [...bucket.objects.values()].some((bytes) => readFileSync(path).equals(bytes));
    await waitFor(hasNewCopy, { what: "the new site file in the bucket" });
  });

  test("stores the site's policy, and keeps running without the bucket's keys", async () => {
    vi.stubEnv("AWS_ACCESS_KEY_ID", undefined);
    onTestFinished(() => void vi.unstubAllEnvs());
    await using cluster = await startCluster({ schema: SCHEMA, members: 1 });
    const settings = { offsite: "s3://bucket/site", retention: { days: 1, sizeGiB: 2 } };
    const site = await writeSite(join(cluster.dir, "site.yaml"), cluster.members, settings);
    await using backup = startFollowing(cluster.remote, { site, isSiteCluster: async () => true });
    await backup.problem("ARGUMENT");
    await expectCurrent(cluster, backup.into);
    await backup.stop();
    expect((await readUploadLags(backup.into, settings.offsite))[0]?.error).toContain("AWS_ACCESS_KEY_ID");
    const stored = JSON.parse(readFileSync(join(backup.into, "continuous", ".Lab.retention.json"), "utf8"));
    expect(stored).toMatchObject({ bytesMax: 2 ** 31, ageMsMax: 86_400_000 });
  });

  test("outlasts a failing bucket, and uploads its last changes when it stops", async () => {
    await using cluster = await startCluster({ schema: SCHEMA, members: 1 });
    const bucket = new MemoryBucket();
    bucket.before = () => Promise.reject(new Error("unreachable"));
    await using backup = startFollowing(cluster.remote, { bucket });
    await backup.problem("IO");
    await ovsdbTransact(cluster.remote, "Lab", [{ op: "insert", table: "Empty", row: { note: "last" } }]);
    await expectCurrent(cluster, backup.into);
    bucket.before = undefined;
    await backup.stop();
    expect(backup.events.filter(({ type }) => type === "uploading")).toMatchObject([{ address: bucket.address }]);
    const { entries } = await downloadBucket(bucket, { into: join(cluster.dir, "downloaded") });
    expect(await rowsOfFile(entries[0]?.path ?? "")).toEqual(await rowsOfServer(cluster.remote));
  });
});
