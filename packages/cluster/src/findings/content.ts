/** A cluster that is not the known one, or no longer has its rows. */
import { ovnha, type Sentences } from "../advice/advice.ts";
import { cutOf, isEmptied, sizeOf } from "../history/known.ts";
import { diskOf } from "../observe/types.ts";
import { blockingGuardOf } from "../quorum/blocked.ts";
import { isSameId, type MemberView } from "../quorum/view.ts";
import { refillAdvice } from "./client-reset.ts";
import {
  advice,
  type Context,
  defineRemedy,
  type FindingDefinition,
  type Subject,
  TRAFFIC_AT_RISK,
} from "./definition.ts";
import { clusterIdOf } from "./evidence.ts";
import { inFile } from "./files-of.ts";
import { SKEW_MAX_MS } from "./log-evidence.ts";
import type { Evidence } from "./types.ts";

const CONFIRM: Sentences = [
  {
    text: "If the change was intended, confirm it with {command}.",
    command: ovnha("accept"),
  },
  { text: "Also update expected.clusterIds if the site file sets it.", needs: "site-file" },
];

const FIND_DATA: Sentences = [
  TRAFFIC_AT_RISK,
  "Check that these are the right hosts, and that their disks are mounted.",
  {
    text: "If the data is gone, run {command} to find the most recent database file or backup.",
    command: ovnha("recover"),
  },
];

export const contentLost: FindingDefinition<"content-lost"> = {
  code: "content-lost",
  area: "identity",
  severity: "critical",
  title: "the database has lost some or all of its data",
  explanation:
    "Either no member has the original cluster any more (for example, all disks were wiped), at least 90% of the rows are gone, or committed Raft log entries are missing. An empty cluster looks healthy, but makes OVN delete the virtual network.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [FIND_DATA, { text: refillAdvice(), needs: "no-backup" }, CONFIRM],
  }),
  sources: ["status", "server", "memory", "file", "history", "expected"],
  sightings: 1,
  check: (context) => [...replaced(context, true), ...emptied(context), ...cut(context)],
};

export const unexpectedClusterId: FindingDefinition<"unexpected-cluster-id"> = {
  code: "unexpected-cluster-id",
  area: "identity",
  severity: "critical",
  title: "the running members have an unexpected cluster ID",
  explanation:
    "The running members' cluster ID differs from the one in the site file, or the one that ovnha saw earlier. The members that did not respond may still have the original cluster's data.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      { text: "Keep the database files of all members.", protects: "data" },
      "Find out which cluster has the correct data before clients write to the running one.",
      CONFIRM,
    ],
  }),
  sources: ["status", "server", "file", "history", "expected"],
  sightings: 1,
  check: (context) => replaced(context, false),
};

/** No running server has the known id. `isGone`: no disk can have it either. */
function replaced({ view: { members }, expected, known }: Context, isGone: boolean): Subject[] {
  const wanted = expected.clusterId ?? known.clusterId;
  if (wanted === undefined) return [];
  const running = members.filter(({ clusterId }) => clusterId !== undefined);
  if (running.some(({ clusterId = "" }) => isSameId(clusterId, wanted))) return [];
  if (members.some((member) => mayHave(member, wanted)) === isGone || (!isGone && running.length === 0)) return [];
  const files = members.flatMap(({ member, clusterId, seen }) => {
    const disk = diskOf(seen);
    if (clusterId !== undefined || disk === undefined) return [];
    const text =
      disk.file === undefined
        ? "no database file"
        : `database file with cluster ID ${disk.file.clusterId ?? "unknown"}`;
    return [inFile(member, text)];
  });
  const before: Evidence =
    expected.clusterId === undefined
      ? { source: "history", text: `the cluster ID was previously ${wanted}` }
      : { source: "expected", text: `cluster ID ${wanted}` };
  const evidence = [before, ...running.map(clusterIdOf), ...files];
  const isGuarded = running.length === 0 && members.some(({ seen }) => diskOf(seen)?.guard !== undefined);
  return [{ members: isGone ? [] : running.map(({ member }) => member), evidence, ...(isGuarded && BEHIND_GUARDS) }];
}

/** The guards let no empty cluster start, so there is nothing to refill or to accept. */
const BEHIND_GUARDS: Pick<Subject, "remedy"> = {
  remedy: advice("inspect", [
    FIND_DATA,
    { text: "If you have deleted the data on purpose, let the guards pass with {command}.", command: ovnha("admit") },
  ]),
};

function mayHave(member: MemberView, wanted: string): boolean {
  const { seen, clusterId, status } = member;
  const disk = diskOf(seen);
  const file = disk?.file;
  if (file?.clusterId !== undefined && file.hasJoined !== false && isSameId(file.clusterId, wanted)) return true;
  if (clusterId !== undefined || status?.state === "joining cluster") return false;
  // A frozen server can still have the content in its memory.
  if (disk?.process !== "stopped" && blockingGuardOf(member) === undefined) return true;
  return file !== undefined && file.hasJoined !== false && file.clusterId === undefined;
}

const AFTER_CUT = advice("inspect", [
  "Acknowledged writes are lost, possibly because a start script truncated a corrupt database file.",
  { text: "Keep any copy of the old file.", protects: "data" },
  { text: "To return to a backup and discard all later writes, run {command}.", command: ovnha("restore") },
  {
    text: "To keep the current data instead, recreate the lost rows and run {command}.",
    command: ovnha("accept"),
  },
]);

function cut({ view, known }: Context): Subject[] {
  const cutTo = cutOf(known, view);
  if (cutTo === undefined || known.committed === undefined) return [];
  const { index, atMs } = known.committed;
  const text = `the Raft log was truncated to entry ${cutTo}, but entry ${index} had been committed by ${new Date(atMs).toISOString()}`;
  const copies = view.members.flatMap(({ member, seen }) => {
    const copy = diskOf(seen)?.copy;
    // An older copy cannot have that entry.
    if (copy === undefined || copy.madeMs < atMs - SKEW_MAX_MS) return [];
    return [inFile(member, `a copy from before the truncation is at ${copy.path}`)];
  });
  return [{ members: [], evidence: [{ source: "history", text }, ...copies], remedy: AFTER_CUT }];
}

function emptied({ view, known }: Context): Subject[] {
  const now = view.clusterId === known.clusterId ? sizeOf(view) : undefined;
  if (now === undefined || !isEmptied(known, now)) return [];
  const rows = (count: number | undefined): string =>
    count === undefined ? "" : ` and ${count} network ${count === 1 ? "row" : "rows"}`;
  const evidence: Evidence[] = [
    {
      source: "history",
      text: `previously ${known.content?.cells} cells (rows times columns)${rows(known.content?.networkRows)}`,
    },
    { source: "memory", member: now.member, text: `now ${now.cells} cells${rows(now.networkRows)}` },
  ];
  return [{ members: [], evidence }];
}
