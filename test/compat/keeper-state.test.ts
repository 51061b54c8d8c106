/** An upgraded keeper continues with the saved state and the ledger that earlier keepers wrote. */
import { execFileSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { memoryOf } from "../../packages/cli/src/site/memory.ts";
import { emptyHistory } from "../../packages/cluster/src/history/history.ts";
import { diskOf, serverRowOf } from "../../packages/cluster/src/observe/types.ts";
import { observe, type Site } from "../../packages/cluster/src/index.ts";
import { parseSite } from "../../packages/cluster/src/site/parse.ts";
import { readLedger } from "../../packages/operations/src/keeper/edge/ledger.ts";
import { SavedState } from "../../packages/operations/src/keeper/edge/saved-state.ts";
import { findClusterDoubts } from "../../packages/operations/src/memory/edge/identity.ts";
import { Keeper } from "../../packages/operations/src/index.ts";
import { SampleCluster } from "../../packages/testkit/src/sample-cluster.ts";
import { copyOfStored } from "./folders.ts";

type StoredSite = { readonly site: Site; readonly directory: string; readonly stateFolder: string };

const readJson = (path: string) => JSON.parse(readFileSync(path, "utf8"));

/** Unpacks the members' files. No server runs, and the keeper has no allowed actions and no bucket. */
function storedSite(release: string, archive = "members.tar.gz"): StoredSite {
  const directory = copyOfStored(release);
  // The age of a ledger entry is that of its file, so the files get the current time.
  execFileSync("tar", ["xzmf", archive], { cwd: directory });
  const text = readFileSync(join(directory, "site.yaml"), "utf8")
    .replaceAll("/var/tmp/x", directory)
    .replaceAll("remote: tcp:127.0.0.1:", `remote: unix:${directory}/`)
    .replace(/^offsite: .*/m, "")
    .replace(/may: \[.*\]/, "may: []");
  // The name of the state directory comes from the original path of the site file.
  const site = { ...parseSite(text, "site.yaml"), path: "/var/tmp/x/site.yaml" };
  return { site, directory, stateFolder: join(directory, "state/ovnha/f92a132c8774") };
}

test.each(["dda4f55", "974982f", "0abdb71", "3bcfa19", "87d4015"])(
  "the cluster IDs, last commits and last decision of %s are found",
  async (release) => {
    const { site, directory, stateFolder } = storedSite(release);
    const memory = memoryOf(site, { environment: { XDG_STATE_HOME: join(directory, "state") } });
    const { databases } = (await memory.recall()).history;
    for (const name of ["OVN_Northbound", "OVN_Southbound"])
      expect(databases[name]).toMatchObject(readJson(join(stateFolder, `${name}.json`)));
    expect(await memory.lastDecision()).toMatchObject(readJson(join(stateFolder, "keeper.json")));
  },
);

test.each([
  ["974982f", "45cc1054"],
  ["0abdb71", "d4ed6da3"],
  ["3bcfa19", "09aba192"],
  ["87d4015", "dfa0f1b5"],
])("the observed clusters, set-aside writes and last rebuild of %s are kept", async (release, id) => {
  const { site, stateFolder } = storedSite(release);
  expect(await new SavedState(stateFolder).read()).toMatchObject(
    readJson(join(stateFolder, "keeper-recollection.json")),
  );
  expect((await readLedger(site)).entries).toContainEqual(expect.objectContaining({ id, outcome: "done" }));
});

test.each([
  ["site", "974982f", "members.tar.gz"],
  ["accepted", "974982f", "members-accepted.tar.gz"],
  ["site", "0abdb71", "members.tar.gz"],
  ["accepted", "0abdb71", "members-accepted.tar.gz"],
  ["accepted", "3bcfa19", "members-accepted.tar.gz"],
] as const)("the %s record that %s left on the members is read", async (kind, release, archive) => {
  const { site, directory } = storedSite(release, archive);
  const { databases } = await observe(site, { databases: ["nb"], extras: ["disk"] });
  const [disk] = databases.flatMap(({ members }) => members).map(diskOf);
  expect(disk?.identity?.[kind]).toMatchObject(readJson(join(directory, `lab/m1/.ovnha-${kind}.nb.db.json`)));
});

test("a keeper of 3bcfa19 that has not confirmed any cluster is still new", async () => {
  const { stateFolder } = storedSite("3bcfa19", "new-keeper.tar.gz");
  expect(await new SavedState(stateFolder).read()).toMatchObject({ isNew: true });
});

test.each(["3bcfa19", "87d4015"])("a cluster that %s has confirmed is not compared again", async (release) => {
  const { site, stateFolder } = storedSite(release);
  const { clusterId, stores } = readJson(join(stateFolder, "confirmed-sb.json"));
  const [backups, offsite] = JSON.parse(stores);
  const sample = new SampleCluster().observation();
  const sampleId = serverRowOf(sample.databases[0]!.members[0]!)!.cid!;
  const observation = JSON.parse(JSON.stringify(sample).replaceAll(sampleId, clusterId));
  const options = { history: emptyHistory(), stateFolder, env: {} };
  const compare = () => findClusterDoubts({ ...site, backups, offsite }, observation, options);
  expect(await compare()).toEqual([]);
  // No server runs, so a comparison fails.
  rmSync(join(stateFolder, "confirmed-sb.json"));
  await expect(compare()).rejects.toThrow("SB_Global");
});

test("the ledger on the members lists the earlier repair", async () => {
  const { entries } = await readLedger(storedSite("dda4f55").site);
  expect(entries).toMatchObject([{ id: "295b80b8", key: "rejoin ovn3", outcome: "done" }]);
});

test("the keeper counts the earlier repair, and still knows the volume of a wiped member", async () => {
  const { site, directory, stateFolder } = storedSite("dda4f55");
  const path = join(stateFolder, "keeper-recollection.json");
  const saved = readJson(path);
  // The keeper has to learn this entry again, which makes it rewrite the file.
  const { "OVN_Northbound ovn1": forgotten, ...volumes } = saved.volumes;
  writeFileSync(path, JSON.stringify({ ...saved, volumes }));
  rmSync(join(directory, "lab/m3/nb.db"));
  const counts: number[] = [];
  const keeper = new Keeper({
    stateFolder,
    workFolder: join(directory, "work"),
    onDecision: (_decision, { actionsToday }) => void counts.push(actionsToday),
  });
  await keeper.round(site);
  expect(counts).toEqual([1]);
  expect(readJson(path).volumes).toMatchObject({
    "OVN_Northbound ovn1": { serverId: forgotten.serverId },
    "OVN_Northbound ovn3": volumes["OVN_Northbound ovn3"],
  });
});
