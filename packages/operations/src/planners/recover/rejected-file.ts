/** Keeps a recovery from starting a server that has already rejected its restored file. */
import { ovnha } from "@ovnha/cluster/internal";
import { unfinishedRecords } from "../../plan/record.ts";
import type { Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { ask, type MemberRepair } from "./repair.ts";

/** A write must be this much later than the record to show that the server has worked since, because clocks differ. In ms. */
const CLOCK_MARGIN_MS = 60_000;

/**
 * Returns the repair for a server that an unfinished plan has found without its rows, and otherwise undefined.
 *
 * The file can look intact, so only the plan's record tells. Starting the server would offer an empty database again, from which
 * ovn-northd erases Southbound. If another member has loaded the rows and leads, the server can rejoin. Otherwise the operator must
 * choose between the old files and another source.
 */
export function repairOfRejected(situation: Situation, server: Server): MemberRepair | undefined {
  if (!hasRejectedFile(situation, server)) return undefined;
  const { leader } = situation;
  const problem = "started without the restored rows";
  if (leader !== undefined && !hasRejectedFile(situation, leader)) return { server, kind: "rejoin", problem };
  return ask(server, problem, "NO_FILE", [
    "do not start this server.",
    {
      text: `Fix the cause, and restore only ${situation.database} again with {command}.`,
      command: ovnha("restore", "FILE", "--accept", "source-behind"),
    },
    {
      text: "To go back to the old files instead, and lose all writes to the new clusters, run {command}",
      command: ovnha("recover", "--undo", "--accept", "lose-writes"),
    },
  ]);
}

function hasRejectedFile({ options }: Situation, { id = "", file }: Server): boolean {
  return unfinishedRecords(options.hosts?.records ?? []).some(
    ({ rejectedBy = [], updatedMs = Number.POSITIVE_INFINITY }) =>
      rejectedBy.includes(id) && (file?.lastWriteMs ?? 0) <= updatedMs + CLOCK_MARGIN_MS,
  );
}
