/**
 * Finds committed entries that only an unreachable member can still have. Raft keeps each of them on a majority, so the disks of the
 * others must have been rolled back. A leader that those elect overwrites the entries as soon as that member's server returns.
 */
import type { Question } from "../../steps/decision.ts";
import { lastIndexOf, type Server } from "../../survey/server.ts";
import { idsAt, type Situation, strangersOf, validUntil } from "../../survey/situation.ts";

export type UnreadEntries = {
  readonly question: Question;
  readonly isAccepted: boolean;
  /** What the plan gives up if the operator has accepted that. */
  readonly loss: string;
};

/** Compares the log that would win the election with the last commit that is known. */
export function findUnreadEntries(situation: Situation, winner: Server): UnreadEntries | undefined {
  const { servers, options } = situation;
  const committed = lastCommit(situation);
  const index = lastIndexOf(winner);
  if (index >= committed.inBackup && validUntil(situation, { ...winner.log, index }) >= committed.saved)
    return undefined;
  const unread = servers.filter(
    (server) => server.disk === undefined && server.state !== "answers" && idsAt(situation, server).length > 0,
  );
  const names = [...unread.map(({ name }) => name), ...strangersOf(situation).map(({ address }) => address)].join(", ");
  if (names === "") return undefined;
  return {
    question: {
      code: "NEWER_FILE",
      text:
        `Raft log entry ${Math.max(committed.saved, committed.inBackup)} was committed, but no reachable member has it. ` +
        `Their disks may have been rolled back, and a start would overwrite the newer writes on ${names}`,
      remedy:
        `do not start any server. Bring ${names} back, and run the recovery again. ` +
        "To discard those writes instead, add --accept newer-file",
      flags: ["--accept", "newer-file"],
    },
    isAccepted: options.accept?.includes("NEWER_FILE") === true,
    loss: `the committed log entries that only ${names} can still have`,
  };
}

/**
 * Returns the last committed log index in the saved state, and in the newest continuous backup, or 0. The continuity check covers the
 * other backups. It skips a file that may still be growing, but none grows while there is no leader.
 */
function lastCommit({ key, database, clusterId, options }: Situation): { saved: number; inBackup: number } {
  const known = options.history?.databases[database];
  const { committed, acceptedMs = 0 } = known?.clusterId === clusterId ? (known ?? {}) : {};
  const { recent = [] } = options.clusterBackups?.[key]?.find((one) => one.clusterId === clusterId) ?? {};
  const [newest] = recent
    .filter((backup) => backup.state !== undefined && backup.clusterId === clusterId && backup.endMs > acceptedMs)
    .sort((a, b) => b.startMs - a.startMs);
  return { saved: committed?.index ?? 0, inBackup: newest?.state?.index ?? 0 };
}
