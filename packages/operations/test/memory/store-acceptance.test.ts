/** What an acceptance stores, and where. */
import * as backup from "@ovnha/backup/internal";
import type { DiskFacts, MemberObservation, Observation } from "@ovnha/cluster/core";
import { temporaryFolder } from "@ovnha/testkit";
import { afterEach, expect, test, vi } from "vitest";
import { parseIdentityRecords, RECORD_BYTES_MAX } from "@ovnha/cluster/internal";
import { SiteMemory } from "../../src/index.ts";
import { clusterNotes } from "../../src/keeper/cluster-notes.ts";
import { selectClusters } from "../../src/memory/acceptance.ts";
import { storeAcceptance } from "../../src/memory/edge/accept.ts";
import * as newestFile from "../../src/memory/edge/newest-file.ts";
import * as publish from "../../src/memory/edge/publish.ts";
import * as guard from "../../src/survey/edge/guard.ts";
import { site } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER, observed, State } from "../rehearse/states.ts";

afterEach(() => {
  vi.restoreAllMocks();
});

type Options = { readonly rows?: Record<string, number>; readonly backups?: string; readonly memory?: SiteMemory };

/** No server answers, and the newest file has the `rows`. Returns the members' record as a later command reads it. */
async function accept(observation: Observation, options: Options = {}) {
  const { rows = { Logical_Switch: 7 }, backups, memory = new SiteMemory(site, temporaryFolder()) } = options;
  vi.spyOn(backup, "readAcceptedData").mockResolvedValue(undefined);
  vi.spyOn(newestFile, "withNewestFile").mockResolvedValue({ rows });
  vi.spyOn(guard, "readGuard").mockResolvedValue(undefined);
  const published = vi.spyOn(publish, "publishAcceptance").mockResolvedValue(undefined);
  const { selected } = selectClusters(site, observation, []);
  const failures = await storeAcceptance({ ...site, backups }, observation, selected, { memory });
  const text = JSON.stringify(published.mock.lastCall?.[2]).slice(0, RECORD_BYTES_MAX);
  return { failures, memory, record: parseIdentityRecords(undefined, text)?.accepted };
}

const stopped = (state = new State()): Observation => observed(state.with("dead", 1, 2, 3));

function withMembers(observation: Observation, change: (member: MemberObservation) => MemberObservation): Observation {
  const databases = observation.databases.map((seen) => ({ ...seen, members: seen.members.map(change) }));
  return { ...observation, databases };
}

function withDisk(member: MemberObservation, change: (disk: DiskFacts) => Partial<DiskFacts>): MemberObservation {
  const { disk } = member;
  return disk?.ok ? { ...member, disk: { ...disk, value: { ...disk.value, ...change(disk.value) } } } : member;
}

test("the row counts and the log index of stopped servers reach the backups through the members and the keeper", async () => {
  const newest = ({ file }: DiskFacts) => ({ file: { ...file!, lastIndex: 5_000, commitIndex: 4_999 } });
  const observation = withMembers(stopped(), (member) => (member.member === "m2" ? withDisk(member, newest) : member));
  const { record, memory } = await accept(observation);
  const data = { index: 4_999, rows: { Logical_Switch: 7 } };
  expect(record).toMatchObject(data);
  const { history } = await memory.recall();
  expect(history.databases[NB]?.committed).toMatchObject({ index: 4_999 });

  const stored = withMembers(observation, (member) => withDisk(member, () => ({ identity: { accepted: record! } })));
  const directory = temporaryFolder();
  await backup.writeClusterNotes(directory, clusterNotes(stored, history));
  // In this round, the keeper cannot read the record.
  await backup.writeClusterNotes(directory, clusterNotes(observation, history));
  expect(await backup.readClusterNotes(directory)).toMatchObject([data]);
});

test("the members' record stays readable with any number of tables", async () => {
  const rows = Object.fromEntries(Array.from({ length: 500 }, (_, at) => [`Table_${at}`, 1]));
  expect((await accept(stopped(), { rows })).record?.clusterId).toBe(CLUSTER);
});

test("an acceptance ends that of the cluster which it replaces", async () => {
  const backups = temporaryFolder();
  const { memory } = await accept(stopped(), { backups });
  await accept(stopped(new State().cluster(OTHER, [1, 2, 3])), { backups, memory });
  expect((await memory.recall()).accepted).toEqual([OTHER]);
  const notes = await backup.readClusterNotes(backups);
  expect(notes.filter(({ isAccepted }) => isAccepted).map(({ clusterId }) => clusterId)).toEqual([OTHER]);
});

test("a member whose server answers, but whose disk cannot be read, is reported", async () => {
  const error = { code: "UNREACHABLE", message: "no login" } as const;
  const disk = { ok: false, via: "test", atMs: 0, tookMs: 0, error } as const;
  const observation = withMembers(observed(new State()), (member) =>
    member.member === "m2" ? { ...member, disk } : member,
  );
  const { failures } = await accept(observation);
  expect(failures).toEqual([expect.stringMatching(/disk guard on m2 .*no login/)]);
});
