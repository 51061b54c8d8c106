/** A continuous backup that starts in an empty directory, with a bucket that may have the site's earlier data. */
import { realOvs, startCluster, waitFor } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { listStreams } from "../../src/catalogue/edge/streams.ts";
import { noteAcceptance, writeClusterNotes } from "../../src/store/edge/cluster-notes.ts";
import { MemoryBucket } from "../offsite/memory-bucket.ts";
import { expectCurrent, SCHEMA, startFollowing } from "./running.ts";

async function usedBucket() {
  const bucket = new MemoryBucket();
  await using cluster = await startCluster({ schema: SCHEMA, members: 1 });
  await using backup = startFollowing(cluster.remote, { bucket });
  await waitFor(() => backup.events.some(({ type }) => type === "uploading"), { what: "the first upload" });
  return bucket;
}

function untilLabel(into: string, trust: string, identity: string | undefined) {
  const hasLabel = async () => {
    const [newest] = await listStreams(into);
    return newest?.trust === trust && newest.state.identity === identity;
  };
  return waitFor(hasLabel, { what: `a ${trust} file` });
}

describe.skipIf(realOvs() === "skip")("a continuous backup in a new directory", () => {
  test("refuses a cluster that does not continue the bucket's data, until it is accepted", async () => {
    const bucket = await usedBucket();
    await using cluster = await startCluster({ schema: SCHEMA, members: 1 });
    await using backup = startFollowing(cluster.remote, { bucket });
    await backup.problem("REFUSED");
    expect(await listStreams(backup.into)).toEqual([]);
    await noteAcceptance(backup.into, {
      database: "OVN_Northbound",
      clusterId: (await cluster.rows())[0]?.cid,
      acceptedMs: Date.now(),
    });
    await untilLabel(backup.into, "verified", "accepted");
  });

  test.each([
    ["unused", async () => new MemoryBucket(), "verified"],
    ["used", usedBucket, "doubtful"],
  ])("runs with a doubt until the bucket turns out to be %s", async (_name, makeBucket, trust) => {
    const bucket = await makeBucket();
    bucket.before = () => Promise.reject(new Error("down"));
    await using cluster = await startCluster({ schema: SCHEMA, members: 1 });
    await using backup = startFollowing(cluster.remote, { bucket });
    await untilLabel(backup.into, "doubtful", "unknown");
    bucket.before = undefined;
    await untilLabel(backup.into, trust, undefined);
  });

  test("labels and ends its file when a keeper disowns the cluster", async () => {
    await using cluster = await startCluster({ schema: SCHEMA, members: 1 });
    await using backup = startFollowing(cluster.remote);
    const { clusterId = "" } = (await expectCurrent(cluster, backup.into)).state;
    await writeClusterNotes(backup.into, [{ clusterId, isUnaccepted: true }]);
    await backup.problem("REFUSED");
    await untilLabel(backup.into, "doubtful", undefined);
    expect(backup.reasons()).toEqual(["start"]);
  });
});
