/** Keeps a recovery from bringing back a Kube-OVN master that is being replaced. */
import { hostOf, type Site } from "@ovnha/cluster/internal/core";
import { compareMasters } from "@ovnha/cluster/internal";
import type { Situation } from "../../survey/situation.ts";
import { ask, isBlockedBy, type MemberRepair } from "./repair.ts";

/** Replaces the repair of a retired master with a question. Its pod cannot start, because the successor has taken that replica. */
export function leaveRetired({ platform }: Site, { judged }: Situation, repair: MemberRepair): MemberRepair {
  if (platform?.masters === undefined || repair.kind === "healthy" || repair.discards !== undefined) return repair;
  const { stage, retired, waiting } = compareMasters(platform.masters, [judged.verdict]);
  // Without a successor, the label may have been removed only to stop the member.
  const hasSuccessor = waiting.length > 0 || stage === "remove" || stage === "upgrade";
  const isRetired = retired.includes(hostOf(repair.server.address ?? "") ?? "");
  if (!isRetired || !hasSuccessor) return repair;
  const { name, state } = repair.server;
  const isOutage = stage === "restore-quorum";
  if (isOutage && state !== "stopped") return repair;
  const remedy = isOutage
    ? `to use its vote and its data, move the master label back from its successor, and delete the successor's ovn-central pod. To rebuild from another member's file that is at least as recent, add --stopped ${name}`
    : 'finish the steps under "Replace a Kube-OVN master" in docs/operate/maintenance.md';
  return ask(
    repair.server,
    "retired (its Node was deleted or has lost the master label)",
    repair.kind === "needs-operator" && !isBlockedBy(repair, "CANNOT_START") ? repair.question.code : "ADDRESS",
    remedy,
  );
}
