/** Files that the commands of earlier releases wrote still open, and nothing in them is dropped on the way. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { History } from "../../packages/backup/src/follow/edge/history.ts";
import { listStreams } from "../../packages/backup/src/catalogue/edge/streams.ts";
import { readClusterNotes } from "../../packages/backup/src/store/edge/cluster-notes.ts";
import { readHistory } from "../../packages/cli/src/cluster/history.ts";
import { memoryOf } from "../../packages/cli/src/site/memory.ts";
import { run } from "../../packages/cli/test/support/terminal.ts";
import { readSite } from "../../packages/cluster/src/index.ts";
import { parseSite } from "../../packages/cluster/src/site/parse.ts";
import { operationsUnderWay } from "../../packages/operations/src/execute/lock/edge/under-way.ts";
import { recordSchema } from "../../packages/operations/src/plan/record.ts";
import { placesOf } from "../../packages/operations/src/survey/edge/places.ts";
import { readRecords } from "../../packages/operations/src/survey/edge/records.ts";
import { openNorthbound } from "../../packages/ovn/src/index.ts";
import { fragmentOf, placeOf } from "../../packages/simulator/src/page/link.ts";
import { startStandalone } from "../../packages/testkit/src/index.ts";
import { FIXTURES } from "./baseline.ts";
import { copyOfStored } from "./folders.ts";

const readJson = (...path: readonly string[]) => JSON.parse(readFileSync(join(...path), "utf8"));

async function answerOf(code: number, ...args: readonly string[]) {
  const ran = await run(...args, "--json");
  expect(ran.code, ran.err + ran.out).toBe(code);
  return JSON.parse(ran.out);
}

describe.each([
  { release: "87d4015", count: 6, continuous: 4 },
  { release: "0abdb71", count: 4, continuous: 4 },
  { release: "974982f", count: 2, continuous: 7 },
  { release: "dda4f55", count: 2 },
  { release: "cc7bc27", count: 4 },
  { release: "07ecdb8", count: 4 },
  { release: "abe56ec", count: 7 },
])("files of $release", ({ release, count, continuous = 0 }) => {
  test("backups are listed with their manifests, marks and site files", async () => {
    const folder = join(copyOfStored(release), "backups");
    const { backups, broken, debris } = await answerOf(0, "backup", "list", folder);
    expect({ count: backups.length, broken, debris }).toEqual({ count, broken: [], debris: [] });
    for (const { path, manifest, verified } of backups) {
      // The name of a format has changed once, and is read as the name of today.
      const stored = (suffix: string): object => ({ ...readJson(path + suffix), format: expect.any(String) });
      expect(manifest).toMatchObject(stored(".manifest.json"));
      expect(verified).toMatchObject(stored(".verified.json"));
    }
    const copies = readdirSync(folder).filter((name) => name.endsWith(".site.yaml"));
    const listed = backups.flatMap(({ sitePath }: { sitePath?: string }) => sitePath ?? []);
    expect(listed.sort()).toEqual(copies.map((name) => join(folder, name)).sort());
  });

  test("backups are whole, and can be rotated", async () => {
    const folder = join(copyOfStored(release), "backups");
    const whole = Array.from({ length: count + continuous }, () => ({ ok: true, problems: [] }));
    expect(await answerOf(0, "backup", "verify", folder)).toMatchObject({ ok: true, backups: whole });
    const { keep, remove } = await answerOf(0, "backup", "rotate", folder, "--keep", "last=1", "--dry-run");
    // The only backup of each of the two databases is never removed.
    expect([keep.length > 0, remove.length > 0]).toEqual([true, count > 2]);
  });

  test("the history of doctor", async () => {
    const path = join(copyOfStored(release), "history.json");
    expect(await readHistory(path)).toMatchObject(readJson(path));
  });
});

describe.each(["3bcfa19", "0abdb71", "cc7bc27", "07ecdb8", "abe56ec"])("files of %s", (release) => {
  test("the identity of a member shows that its files are gone", async () => {
    const folder = copyOfStored(release);
    const [site, identity, lib] = ["host.yaml", "identity.json", "lib"].map((name) => join(folder, name));
    mkdirSync(lib!);
    const paths = /"\/var\/tmp\/x\/[\w/]+([ns]b)(_db)?\.db"/g;
    writeFileSync(identity!, readFileSync(identity!, "utf8").replace(paths, `"${lib}/$1.db"`));
    const server = (name: string): object => ({ remote: `unix:${lib}/${name}.sock`, file: `${lib}/${name}.db` });
    writeFileSync(site!, JSON.stringify({ members: [{ name: "m1", nb: server("nb"), sb: server("sb") }] }), {
      mode: 0o600,
    });
    const { findings } = await answerOf(1, "backup", "check-dirs", "m1", "--site", site!, "--identity", identity!);
    for (const { sid } of readJson(identity!).files) expect(JSON.stringify(findings)).toContain(sid.slice(0, 4));
  });
});

describe("further files of 87d4015", () => {
  test("the continuous backup keeps its states, and the cluster list its clusters", async () => {
    const backups = join(copyOfStored("87d4015"), "backups");
    const streams = await listStreams(backups);
    expect(streams).toHaveLength(4);
    for (const { path, state } of streams) expect(state).toMatchObject(readJson(`${path}.stream.json`));
    expect(await readClusterNotes(backups)).toMatchObject(readJson(backups, ".clusters.json").clusters);
  });

  test("a member's records of the keeper's rebuild keep all of their fields", () => {
    const folder = copyOfStored("87d4015");
    execFileSync("tar", ["xzmf", "members.tar.gz", "--no-same-owner"], { cwd: folder });
    const member = join(folder, "lab/m1");
    const names = readdirSync(member).filter((name) => name.startsWith(".ovnha-plan."));
    expect(names).not.toEqual([]);
    for (const name of names) expect(recordSchema.parse(readJson(member, name))).toMatchObject(readJson(member, name));
  });
});

describe("files of 3bcfa19", () => {
  /** Returns a copy of the stored files, in which an archive of another moment is unpacked. */
  function unpacked(archive: string): string {
    const folder = copyOfStored("3bcfa19");
    execFileSync("tar", ["xzmf", archive, "--no-same-owner"], { cwd: folder });
    return folder;
  }

  test("backups keep their identities and doubts, and only those that may be empty fail verification", async () => {
    const folder = join(copyOfStored("3bcfa19"), "backups");
    const { backups } = await answerOf(0, "backup", "list", folder);
    const streams = await listStreams(folder);
    expect([backups.length, streams.length]).toEqual([4, 4]);
    for (const { path, manifest } of backups) expect(manifest).toMatchObject(readJson(`${path}.manifest.json`));
    for (const { path, state } of streams) expect(state).toMatchObject(readJson(`${path}.stream.json`));
    const reports: { ok: boolean; path: string }[] = (await answerOf(1, "backup", "verify", folder)).backups;
    const doubtful = expect.stringContaining("20270104T122944.965Z");
    expect(reports).toHaveLength(8);
    expect(reports.filter(({ ok }) => !ok)).toMatchObject([{ path: doubtful }, { path: doubtful }]);
  });

  test("the history of doctor", async () => {
    const path = join(copyOfStored("3bcfa19"), "history.json");
    expect(await readHistory(path)).toMatchObject(readJson(path));
  });

  test("the cluster list still names the accepted clusters", async () => {
    const backups = join(unpacked("members-accepted.tar.gz"), "backups");
    expect(await readClusterNotes(backups)).toMatchObject(readJson(backups, ".clusters.json").clusters);
  });

  test.each([
    ["fence", "interrupted-fenced.tar.gz", "state/ovnha/f92a132c8774/recovery-1", 3],
    ["leftPaused", "members-paused.tar.gz", "state/ovnha/f92a132c8774/recovery-3", 0],
    ["pause", "interrupted-paused.tar.gz", "work", 3],
    ["impossible", "interrupted-no-undo.tar.gz", "work", 3],
  ])("a plan with %s keeps all of its fields", async (word, archive, directory, code) => {
    const work = join(unpacked(archive), directory);
    const { plan } = await answerOf(code, "restore", "--status", work);
    expect(plan).toMatchObject(readJson(work, "plan.json").plan);
    expect(JSON.stringify(plan)).toContain(word);
  });

  test.each([
    ["paused", "interrupted-paused.tar.gz", "e9739307"],
    ["isUndoUnsafe", "interrupted-no-undo.tar.gz", "c50e8c0a"],
  ])("a member's record keeps %s", (key, archive, plan) => {
    const stored = readJson(unpacked(archive), `lab/m1/.ovnha-plan.${plan}`);
    expect(stored).toHaveProperty(key);
    expect(recordSchema.parse(stored)).toMatchObject(stored);
  });
});

describe("further files of 0abdb71", () => {
  test("the continuous backup keeps its states, shows a covered moment, and refuses one in a gap", async () => {
    const backups = join(copyOfStored("0abdb71"), "backups");
    const streams = await listStreams(backups);
    expect(streams).toHaveLength(4);
    for (const { path, state } of streams) expect(state).toMatchObject(readJson(`${path}.stream.json`));
    const first = join(backups, "continuous/OVN_Northbound-20270102T051445.584Z.db");
    const show = (time: string) => run("file", "show", first, "Logical_Switch", "--at", `2027-01-02T${time}Z`);
    expect(await show("05:15:19")).toMatchObject({ code: 0, out: expect.stringContaining("blå") });
    expect(await show("05:15:24")).toMatchObject({ code: 3 });
  });

  test("a writer without retention settings keeps the stored policy", async () => {
    const backups = join(copyOfStored("0abdb71"), "backups");
    const directory = join(backups, "continuous");
    const { clusterId, ...policy } = readJson(directory, ".OVN_Northbound.retention.json");
    const history = new History({ backups, directory, database: "OVN_Northbound", retention: {}, emit: () => {} });
    const current = join(directory, "OVN_Northbound-20270102T053634.105Z.db");
    await history.identify({ clusterId, globalRow: readJson(`${current}.stream.json`).globalRow });
    // This stores the policy that the writer has chosen.
    await history.prune(current);
    expect(readJson(directory, ".OVN_Northbound.retention.json")).toMatchObject(policy);
  });

  test("the cluster list still names the unaccepted clusters", async () => {
    const backups = join(copyOfStored("0abdb71"), "backups");
    expect(await readClusterNotes(backups)).toMatchObject(readJson(backups, ".clusters.json").clusters);
  });

  test("a backup that may be empty keeps its warning", async () => {
    const folder = join(copyOfStored("0abdb71"), "doubtful");
    await answerOf(1, "backup", "verify", folder);
    const { doubt } = readJson(folder, "OVN_Northbound-20270102T054336.974Z.db.gz.manifest.json");
    const { backups } = await answerOf(0, "backup", "list", folder);
    expect(backups.flatMap(({ manifest }: { manifest: { doubt?: unknown } }) => manifest.doubt ?? [])).toEqual([doubt]);
  });

  test("the restore from the bucket has finished", async () => {
    const work = join(copyOfStored("0abdb71"), "work");
    const { plan, events } = await answerOf(0, "restore", "--status", work);
    expect(plan).toMatchObject(readJson(work, "plan.json").plan);
    const lines = readFileSync(join(work, "journal.jsonl"), "utf8").trim().split("\n");
    expect(events).toMatchObject(lines.map((line) => JSON.parse(line)));
  });

  test("the site file keeps its bucket, retention and restore limit", async () => {
    expect(await readSite(join(copyOfStored("0abdb71"), "site.yaml"))).toMatchObject({
      offsite: "s3://ovn/site",
      retention: { sizeGiB: 2, days: 30 },
      keeper: { restoreMaxLostEntries: 5 },
    });
  });
});

describe("further files of 974982f", () => {
  test("the continuous backup keeps its states, shows a covered moment, and refuses one in a gap", async () => {
    const backups = join(copyOfStored("974982f"), "backups");
    const streams = await listStreams(backups);
    expect(streams).toHaveLength(7);
    for (const { path, state } of streams) expect(state).toMatchObject(readJson(`${path}.stream.json`));
    const first = join(backups, "continuous/OVN_Northbound-20261231T072040.151Z.db");
    const show = (time: string) => run("file", "show", first, "Logical_Switch", "--at", `2026-12-31T${time}Z`);
    expect(await show("07:20:46")).toMatchObject({ code: 0, out: expect.stringContaining("blå") });
    expect(await show("07:20:50")).toMatchObject({ code: 3 });
  });

  test("the emergency backup is intact, and the restore has finished", async () => {
    const folder = copyOfStored("974982f");
    const { backups } = await answerOf(0, "backup", "verify", join(folder, "emergency"));
    expect(backups).toMatchObject([{ ok: true }, { ok: true }]);
    const { plan } = await answerOf(0, "restore", "--status", join(folder, "work"));
    expect(plan).toMatchObject(readJson(folder, "work/plan.json").plan);
  });

  test.each(["debian", "kube-ovn"])("the sample site file for %s", async (name) => {
    const site = await readSite(join(copyOfStored("974982f"), `site-${name}.yaml`));
    expect(site).toMatchObject({ profile: { name }, members: { length: 3 } });
  });
});

test("the backup archive of dda4f55 is listed and verified", async () => {
  const archive = join(copyOfStored("dda4f55"), "archive.tar");
  const databases = ["OVN_Northbound", "OVN_Southbound"].map((name) => expect.stringContaining(name));
  const { backups } = await answerOf(0, "backup", "list", archive);
  expect(backups.map(({ path }: { path: string }) => path).sort()).toEqual(databases);
  expect(await answerOf(0, "backup", "verify", archive)).toMatchObject({ backups: [{ ok: true }, { ok: true }] });
});

test.each([
  ["87d4015", "site.yaml"],
  ["3bcfa19", "site.yaml"],
  ["0abdb71", "site.yaml"],
  ["974982f", "site.yaml"],
  ["dda4f55", "site.yaml"],
  ["cc7bc27", "site.yaml"],
  ["cc7bc27", "site-init.yaml"],
  ["07ecdb8", "site.yaml"],
  ["07ecdb8", "site-init.yaml"],
  ["07ecdb8", "backups/OVN_Northbound-20261226T080331.947Z.db.site.yaml"],
  ["abe56ec", "members.yaml"],
])("the site file of %s, %s, keeps every address and path", async (release, name) => {
  const path = join(copyOfStored(release), name);
  const site = await readSite(path);
  expect(site).toMatchObject({ members: { length: 3 }, expected: { members: 3 } });
  const understood = JSON.stringify({ ...site, text: undefined });
  const values = readFileSync(path, "utf8").match(/tcp:[\d.:]+|\/var\/[\w./]+/g)!;
  expect(values.filter((value) => !understood.includes(value))).toEqual([]);
});

test.each(["cc7bc27", "07ecdb8"])("the state folder of %s is found, with its clusters and drills", async (release) => {
  const folder = copyOfStored(release);
  // The name of a state folder comes from the path that the site file had.
  const site = { ...(await readSite(join(folder, "site.yaml"))), path: "/var/tmp/x/site.yaml" };
  const environment = { XDG_STATE_HOME: join(folder, "state") };
  const stored = (name: string) => readJson(folder, "state/ovnha/f92a132c8774", `${name}.json`);
  const names = ["OVN_Northbound", "OVN_Southbound"];
  const { databases } = (await memoryOf(site, { environment }).recall()).history;
  for (const name of names) expect(databases[name]).toMatchObject(stored(name));
  expect(await memoryOf(site, { environment }).drills()).toMatchObject(stored("last-drills").drills);
});

test.each([
  ["cc7bc27", { move: "done", place: "begun" }],
  ["07ecdb8", { place: "done", "start.first": "done", "start.others": "begun" }],
])("an interrupted restore of %s shows its plan and how far it has come", async (release, reached) => {
  const folder = join(copyOfStored(release), "restore-interrupted");
  const { plan, steps, events } = await answerOf(3, "restore", "--status", folder);
  expect(plan).toMatchObject(readJson(folder, "plan.json").plan);
  const lines = readFileSync(join(folder, "journal.jsonl"), "utf8").trim().split("\n");
  expect(events).toMatchObject(lines.map((line) => JSON.parse(line)));
  expect(steps).toMatchObject(reached);
});

test("the claims and records that cc7bc27 left on the members name its interrupted restore", async () => {
  const folder = copyOfStored("cc7bc27");
  const members = join(folder, "members");
  const path = join(folder, "site.yaml");
  writeFileSync(path, readFileSync(path, "utf8").replaceAll("/var/tmp/x/lab", members));
  // By its age, a claim shows that its process has ended.
  for (const name of readdirSync(members, { recursive: true, encoding: "utf8" })) utimesSync(join(members, name), 1, 1);
  const site = await readSite(path);
  expect(await operationsUnderWay(site)).toMatchObject([{ state: "unfinished", plan: "ab9e5edf" }]);
  const [record] = await readRecords(placesOf(site, undefined, undefined));
  const { plan, stage, successions } = readJson(members, "m1/.ovnha-plan.ab9e5edf");
  expect(record).toMatchObject({ plan, stage, successions });
  const done = readJson(folder, "plan-record-done.json");
  expect(recordSchema.parse(done)).toMatchObject(done);
});

test.each(["dda4f55", "cc7bc27"])("the rows that the reconciler of %s marked keep their owners", async (release) => {
  const folder = join(copyOfStored(release), "reconciler");
  await using server = await startStandalone({ databaseFiles: [join(folder, "northbound.db")] });
  await using nb = await openNorthbound({ remote: server.remote });
  for (const desired of readJson(folder, "desired.json")) {
    expect((await nb.plan(desired)).changes).toEqual([]);
    // An owner that wants nothing gives up what has its marks.
    expect((await nb.plan({ owner: desired.owner })).changes).not.toEqual([]);
  }
});

test("the links to the simulator's page of cc7bc27 are read, and written again unchanged", () => {
  const links = readFileSync(join(FIXTURES, "cc7bc27/stored/page-links.txt"), "utf8").trim().split("\n");
  const fragments = links.map((link) => link.slice(link.indexOf("#") + 1));
  expect(fragments.map((fragment) => fragmentOf(placeOf(fragment)))).toEqual(fragments);
});

test.each([
  ["0abdb71", "scenario.yaml", "run", 0, { verdict: { word: "brief" } }],
  ["cc7bc27", "plan.yaml", "run", 0, { traceHash: "0df7384ae8bf5356" }],
  ["cc7bc27", "shrunk.yaml", "replay", 2, { outcome: "same" }],
  ["07ecdb8", "plan.yaml", "run", 0, { verdict: { word: "brief" } }],
  ["07ecdb8", "shrunk.yaml", "replay", 2, { failures: ["verdict-permanent"] }],
  ["abe56ec", "what-if.yaml", "run", 0, { verdict: { word: "permanent" } }],
  ["abe56ec", "shrunk.yaml", "replay", 2, { run: { verdict: { word: "permanent" } } }],
  ["abe56ec", "swept.yaml", "replay", 2, { run: { verdict: { word: "violation" } } }],
])("the scenario of %s, %s, ends as it did", async (release, name, command, code, expected) => {
  expect(await answerOf(code, "sim", command, join(copyOfStored(release), name))).toMatchObject(expected);
});

test.each([">", "|"])("text in a site file may be a block that begins with %s, as in 07ecdb8", (style) => {
  const block = (words: string): string => `${style}\n        ${words}\n`;
  const client = `    - who: ${block("the Neutron\n        servers")}      note: ${block("on each")}      command: [reset]\n`;
  const site = parseSite(`members: [{ name: m1, ssh: m1 }]\nlayout:\n  clients:\n${client}`, "site.yaml");
  expect(site.profile.clients).toMatchObject([{ who: "the Neutron servers" }]);
});
