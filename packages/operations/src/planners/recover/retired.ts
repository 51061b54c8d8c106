/** Keeps a recovery from bringing back a Kube-OVN master that is being replaced. */
import { hostOf, type Site } from "@ovnha/cluster/core";
import { compareMasters } from "@ovnha/cluster/internal";
import type { Situation } from "../../survey/situation.ts";
import { ask, type MemberRepair } from "./repair.ts";

/** Replaces the repair of a retired master with a question. Without a quorum the repair stays, because its vote may be needed. */
export function leaveRetired({ platform }: Site, { judged }: Situation, repair: MemberRepair): MemberRepair {
  if (platform?.masters === undefined || repair.kind === "nothing" || repair.isGivenUp === true) return repair;
  const { stage, retired, waiting } = compareMasters(platform.masters, [judged.verdict]);
  // Without a successor, the label may have been removed only to stop the member.
  const hasSuccessor = waiting.length > 0 || stage === "remove" || stage === "upgrade";
  const isRetired = retired.includes(hostOf(repair.server.address ?? "") ?? "");
  if (!isRetired || !hasSuccessor || stage === "restore-quorum") return repair;
  return ask(
    repair.server,
    "retired (its Node was deleted or has lost the master label)",
    repair.question?.code ?? "ADDRESS",
    "finish replacing this master. To see the next step, run `ovnha doctor`",
  );
}
