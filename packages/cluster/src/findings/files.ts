/** Database files that are damaged, cut or out of date. */
import { ovnha } from "../advice/advice.ts";
import type { DatabaseHistory } from "../history/history.ts";
import { lineOf } from "../quorum/view.ts";
import { advice, type Context, defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { inStatus } from "./evidence.ts";
import { filesOf, inFile, type MemberFile } from "./files-of.ts";
import { isCloned } from "./identity.ts";

export const commitBeyondLog: FindingDefinition<"commit-beyond-log"> = {
  code: "commit-beyond-log",
  area: "storage",
  severity: "critical",
  title: "a database file is missing committed entries",
  explanation:
    "The file's commit index is beyond the end of its Raft log, usually because the disk was full. The server cannot start with this file.",
  remedy: defineRemedy({
    kind: "rejoin",
    text: [
      "If the member's disk is full, free up space first.",
      {
        text: "Run {command} to remove the member's server ID and rejoin it with a new database file (the old file is kept).",
        command: ovnha("recover"),
      },
    ],
    untilConfirmed: [
      { text: "Do not delete this database file or start a server with it.", protects: "data" },
      { text: "Run {command}, which compares all members' files and proposes a repair.", command: ovnha("recover") },
    ],
  }),
  sources: ["log", "file"],
  sightings: 1,
  log: {
    causedBy: "itself",
    pattern: /advances commit index to \d+ but last log index is \d+|skips past expected index/,
  },
  check: (context) =>
    filesOf(context).flatMap((file) => {
      const { commitIndex = 0, lastIndex } = file.facts;
      return lastIndex !== undefined && commitIndex > lastIndex ? [indexes(file)] : [];
    }),
};

export const uncommittedInFile: FindingDefinition<"uncommitted-in-file"> = {
  code: "uncommitted-in-file",
  area: "storage",
  severity: "info",
  title: "a stopped server's database file may contain uncommitted entries",
  explanation:
    "The server stopped before it learned whether its last entries were committed. The leader commits or replaces the entries when the server returns.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      "Keep this file, but do not use it as a backup, because it may contain writes that were never committed.",
      { text: "To start the server, run {command}.", command: ovnha("recover") },
    ],
  }),
  sources: ["file"],
  sightings: 1,
  check: (context) =>
    filesOf(context).flatMap((file) => {
      const { commitIndex, lastIndex = 0 } = file.facts;
      return !file.isRunning && commitIndex !== undefined && lastIndex > commitIndex ? [indexes(file)] : [];
    }),
};

export const committedEntriesCut: FindingDefinition<"committed-entries-cut"> = {
  code: "committed-entries-cut",
  area: "storage",
  severity: "critical",
  title: "committed entries were removed from the database file",
  explanation: "The Raft log in the file was truncated below its commit index. The server cannot start with this file.",
  remedy: defineRemedy({
    kind: "rejoin",
    text: {
      text: "Run {command} to rejoin this member or, if there is no majority of intact files, to rebuild the cluster from the most recent usable file.",
      command: ovnha("recover"),
    },
    untilConfirmed: [
      { text: "Do not delete this database file or start a server with it.", protects: "data" },
      { text: "Run {command}, which compares all members' files and proposes a repair.", command: ovnha("recover") },
    ],
  }),
  sources: ["log", "file"],
  sightings: 1,
  log: { causedBy: "itself", pattern: /attempts to truncate log.{0,300}commit index is already/ },
  check: (context) => damaged(context, "cut"),
};

export const fileDamaged: FindingDefinition<"file-damaged"> = {
  code: "file-damaged",
  area: "storage",
  severity: "critical",
  title: "a database file has a corrupt record",
  explanation: "A server that starts with this file ignores all data after the corrupt record.",
  remedy: defineRemedy({
    kind: "rejoin",
    text: {
      text: "Run {command} to remove the member's server ID and rejoin it with a new database file (the old file is kept).",
      command: ovnha("recover"),
    },
    untilConfirmed: [
      { text: "Do not delete this database file.", protects: "data" },
      {
        text: "Do not start a server with it either, or the data after the corrupt record will be lost.",
        protects: "data",
      },
      { text: "Run {command} to compare the file with those of the other members.", command: ovnha("recover") },
    ],
  }),
  sources: ["log", "file"],
  sightings: 1,
  log: {
    causedBy: "itself",
    pattern: /bytes starting at offset \d+ have SHA-1 hash|parse error at offset \d+ in header line/,
    // A torn last record causes the same lines, and a cut link the same silence. Only the file tells them apart.
    keep: (context, member, matching) => (filesOf(context).some((file) => file.member === member) ? [] : matching),
    isConfirmed: () => false,
  },
  check: (context) => damaged(context, "damaged"),
};

export const fileTorn: FindingDefinition<"file-torn"> = {
  code: "file-torn",
  area: "storage",
  severity: "info",
  title: "the last record of the database file is incomplete",
  explanation:
    "This happens when a host loses power during a write. The cluster then does not depend on this record, because every acknowledged write is stored on a majority of the members.",
  remedy: defineRemedy({
    kind: "wait",
    text: [
      "If the server crashed or lost power, the file needs no repair: the server drops the record at startup and catches up. Otherwise check for a full disk or an incomplete copy.",
      { text: "If the server is down, run {command}.", command: ovnha("recover") },
    ],
  }),
  sources: ["log", "file"],
  sightings: 1,
  log: { causedBy: "itself", pattern: /error reading \d+ bytes starting at offset \d+: End of file/ },
  check: (context) => damaged(context, "torn"),
};

export const stateWentBackwards: FindingDefinition<"state-went-backwards"> = {
  code: "state-went-backwards",
  area: "storage",
  severity: "critical",
  title: "a member's Raft log or term has gone backwards",
  explanation:
    "The database file was replaced by an older copy, for example from a disk snapshot. The member could vote twice in one term, and acknowledged writes could be lost.",
  remedy: defineRemedy({
    kind: "rejoin",
    text: {
      text: "Run {command} to remove the member's server ID and rejoin it with a new database file (the old file is kept).",
      command: ovnha("recover"),
    },
    untilConfirmed: [
      { text: "Do not delete this database file or start a server with it.", protects: "data" },
      { text: "Run {command}, which compares all members' files and proposes a repair.", command: ovnha("recover") },
    ],
  }),
  sources: ["history", "file"],
  sightings: 1,
  check(context) {
    const { view, history } = context;
    const files = filesOf(context).filter(
      (file) =>
        isUpToDate(context, file) &&
        (file.facts.damage === undefined || file.facts.isTorn === true) &&
        !isCloned(view, file.facts.serverId),
    );
    const running = view.members.flatMap(({ member, serverId, status }): Subject[] => {
      const reached = serverId === undefined || isCloned(view, serverId) ? undefined : history?.reached[serverId];
      if (reached === undefined || status?.term === undefined || status.log === undefined) return [];
      const last = status.log.end - 1;
      if (status.term >= reached.term && last >= reached.acknowledged) return [];
      const text = `now at term ${status.term} and entry ${last}, but had reached term ${reached.term} and acknowledged entry ${reached.acknowledged}`;
      return [{ members: [member], evidence: [inStatus(member, text)] }];
    });
    return [...files.flatMap((file) => lostState(context, file, history)), ...running];
  },
};

function indexes({ member, facts, about }: MemberFile): Subject {
  const text = `${facts.path}: commit index ${facts.commitIndex}, last entry ${facts.lastIndex}`;
  return { ...about, evidence: [inFile(member, text)] };
}

/** Part of the stored format: observations without `overwritesCommitted` have only these words. */
const LEGACY_OVERWRITE = "overwrites index";

function damaged(context: Context, kind: "torn" | "cut" | "damaged"): Subject[] {
  return filesOf(context).flatMap(({ member, facts, about, isRunning }) => {
    const { damage, isTorn, path } = facts;
    if (damage === undefined || (isTorn === true && isRunning)) return [];
    const isCut = facts.overwritesCommitted ?? damage.includes(LEGACY_OVERWRITE);
    const found = isTorn === true ? "torn" : isCut ? "cut" : "damaged";
    const evidence = [inFile(member, `${path}: ${damage}`)];
    return found === kind ? [{ ...about, evidence, ...(facts.sizeBytes === 0 && EMPTY_FILE) }] : [];
  });
}

/** Such a file has no data to protect. Without it, however, a start script may bootstrap a second cluster. */
const EMPTY_FILE: Pick<Subject, "title" | "remedy"> = {
  title: "a database file is empty",
  remedy: advice("repair", [
    "No server can start with this file. A full disk or an interrupted ovsdb-tool can cause this.",
    { text: "Run {command} to replace it.", command: ovnha("recover") },
  ]),
};

/** A file that was inspected while its server ran, or before it did, does not have what the server wrote since. */
function isUpToDate({ history, nowMs, wallMs }: Context, { member, atMs, isRunning }: MemberFile): boolean {
  const seenMs = history?.samples.findLast(({ members }) => members[member]?.serverId !== undefined)?.atMs;
  // The time of the file is from the wall clock; the history has a clock of its own.
  return !isRunning && (seenMs === undefined || atMs - (wallMs - nowMs) >= seenMs);
}

/** The state of Raft never goes back: neither the term nor the entries that the member acknowledged. */
function lostState(
  { view: { leader } }: Context,
  { member, facts, server, about }: MemberFile,
  history: DatabaseHistory | undefined,
): Subject[] {
  const { path, serverId, term, lastIndex } = facts;
  const reached = serverId === undefined ? undefined : history?.reached[serverId];
  if (reached !== undefined && term !== undefined && term < reached.term)
    return [
      {
        ...about,
        evidence: [inFile(member, `${path}: term ${term}, but the server had reached term ${reached.term}`)],
      },
    ];
  if (lastIndex === undefined) return [];
  const matched = leader === undefined || server === undefined ? undefined : lineOf(leader, server)?.matchIndex;
  const had = (acknowledged: number): string =>
    `${path}: last entry ${lastIndex}, but the server had acknowledged entry ${acknowledged}`;
  if (leader !== undefined && matched !== undefined && lastIndex < matched) {
    const byLeader = inStatus(leader.member, `server ${server?.short} acknowledged entry ${matched} (match_index)`);
    return [{ ...about, evidence: [inFile(member, had(matched)), byLeader] }];
  }
  if (reached === undefined || lastIndex >= reached.acknowledged) return [];
  return [{ ...about, evidence: [inFile(member, had(reached.acknowledged))] }];
}
