/** A cluster that is not the known one, or no longer has its rows. */
import { cutOf, isEmptied, sizeOf } from "../history/known.ts";
import { diskOf } from "../observe/types.ts";
import { isSameId, type MemberView } from "../quorum/view.ts";
import { advice, type Context, type FindingDefinition, type Subject, TRAFFIC_AT_RISK } from "./definition.ts";
import { clusterIdOf } from "./evidence.ts";
import { inFile } from "./files-of.ts";
import { SKEW_MAX_MS } from "./log-evidence.ts";
import type { Evidence } from "./types.ts";

const CONFIRM =
  "If the change was intended, confirm it with `ovnha doctor --accept content-lost`, and correct expected.clusterIds if the site file has it. After a rebuild, clients need sb-cluster-state-reset or nb-cluster-state-reset.";

export const contentLost: FindingDefinition<"content-lost"> = {
  code: "content-lost",
  area: "identity",
  severity: "critical",
  title: "the database lost its content, or a part of it",
  explanation:
    "No member has the known cluster any more, as after all disks were wiped, or nine tenths of its rows are gone, or its log has lost committed entries. An empty cluster looks healthy, and its clients take the network down.",
  remedy: {
    kind: "inspect",
    text: `Check that the site file names the right hosts, and that their disks are mounted. If the data is gone, run \`ovnha recover\`: it finds the newest file or backup. ${TRAFFIC_AT_RISK} ${CONFIRM}`,
  },
  sources: ["status", "server", "memory", "file", "history", "expected"],
  sightings: 1,
  check: (context) => [...replaced(context, true), ...emptied(context), ...cut(context)],
};

export const unexpectedClusterId: FindingDefinition<"unexpected-cluster-id"> = {
  code: "unexpected-cluster-id",
  area: "identity",
  severity: "critical",
  title: "the cluster id is not the expected one",
  explanation: "The members that answer belong to another cluster. The other members may still have the expected one.",
  remedy: {
    kind: "inspect",
    text: `Keep the files of all members. A person must decide which cluster is the valid one, before clients write to this one. ${CONFIRM}`,
  },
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
    const text = disk.file === undefined ? "no database file" : `file of cluster ${disk.file.clusterId ?? "unknown"}`;
    return [inFile(member, text)];
  });
  const before: Evidence =
    expected.clusterId === undefined
      ? { source: "history", text: `cluster id ${wanted} before` }
      : { source: "expected", text: `cluster id ${wanted}` };
  const evidence = [before, ...running.map(clusterIdOf), ...files];
  return [{ members: isGone ? [] : running.map(({ member }) => member), evidence }];
}

function mayHave({ seen, clusterId, status }: MemberView, wanted: string): boolean {
  const disk = diskOf(seen);
  const file = disk?.file;
  if (file?.clusterId !== undefined && file.hasJoined !== false && isSameId(file.clusterId, wanted)) return true;
  if (clusterId !== undefined || status?.state === "joining cluster") return false;
  // A frozen server can still have the content in its memory.
  if (disk?.process !== "stopped") return true;
  return file !== undefined && file.hasJoined !== false && file.clusterId === undefined;
}

const AFTER_CUT = advice(
  "inspect",
  "Acknowledged writes are gone, as when a start script cuts a damaged file. Keep any copy of the old file. A person must decide whether to go back to a backup with `ovnha restore`, which drops all later writes. To go on as it is, write the lost rows again, and confirm it with `ovnha doctor --accept content-lost`.",
);

function cut({ view, known }: Context): Subject[] {
  const cutTo = cutOf(known, view);
  if (cutTo === undefined || known.committed === undefined) return [];
  const { index, atMs } = known.committed;
  const text = `the log went back to entry ${cutTo}; entry ${index} was committed by ${new Date(atMs).toISOString()}`;
  const copies = view.members.flatMap(({ member, seen }) => {
    const copy = diskOf(seen)?.copy;
    // An older copy cannot have that entry.
    if (copy === undefined || copy.madeMs < atMs - SKEW_MAX_MS) return [];
    return [inFile(member, `the file from before the cut is ${copy.path}`)];
  });
  return [{ members: [], evidence: [{ source: "history", text }, ...copies], remedy: AFTER_CUT }];
}

function emptied({ view, known }: Context): Subject[] {
  const now = view.clusterId === known.clusterId ? sizeOf(view) : undefined;
  if (now === undefined || !isEmptied(known, now)) return [];
  const rows = (count: number | undefined): string => (count === undefined ? "" : ` and ${count} network rows`);
  const evidence: Evidence[] = [
    {
      source: "history",
      text: `${known.content?.cells} cells (rows times columns)${rows(known.content?.networkRows)} before`,
    },
    { source: "memory", member: now.member, text: `${now.cells} cells${rows(now.networkRows)}` },
  ];
  return [{ members: [], evidence }];
}
