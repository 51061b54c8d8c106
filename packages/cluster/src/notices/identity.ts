/** Running clusters that may not continue the data in the site's backups. */
import { advised, ovnha, type Sentences } from "../advice/advice.ts";
import type { ClusterDoubt, NoticeDefinition } from "./types.ts";

/** Returns a doubt as a clause, without a full stop. */
export function doubtText({ database, clusterId, reason }: ClusterDoubt): string {
  return clusterId === undefined ? `${database} ${reason}` : `${database} cluster ${clusterId.slice(0, 8)} ${reason}`;
}

/** Returns the code of the notice that reports a doubt. */
export function doubtCode({ answer, backupPath }: ClusterDoubt): "data-missing" | "data-replaced" | "identity-unknown" {
  if (backupPath !== undefined) return "data-missing";
  return answer === "no" ? "data-replaced" : "identity-unknown";
}

const RECOVER_OR_ACCEPT: Sentences = [
  { text: "To get the earlier data back, run {command}.", command: ovnha("recover") },
  { text: "If you reinstalled OVN on purpose, run {command}.", command: ovnha("accept") },
];

const OWN_PREFIX: Sentences = {
  text: "If the backups are another site's, first give this site its own bucket prefix in the site file.",
  needs: "site-file",
};

export const IDENTITY_NOTICES: readonly NoticeDefinition[] = [
  {
    code: "data-replaced",
    severity: "critical",
    title: "the running cluster does not continue the data in the site's backups",
    explanation:
      "Wiped members may have bootstrapped an empty cluster. It looks healthy, and controllers may have refilled a part of it. Its backups do not count as good.",
    ...advised([RECOVER_OR_ACCEPT, OWN_PREFIX]),
    command: ["ovnha", "recover"],
    check({ doubts = [] }) {
      const doubt = doubts.find((each) => doubtCode(each) === "data-replaced");
      return doubt && { text: `${doubtText(doubt)}.`, ...(doubt.hasBucket !== true && advised(RECOVER_OR_ACCEPT)) };
    },
  },
  {
    code: "data-missing",
    severity: "critical",
    title: "the running database lacks data that its last good backup has",
    explanation:
      "Most rows were deleted, or the members have returned to older files, as from disk snapshots. The database looks healthy. Its new backups do not count as good, and the last good one is kept. If `ovnha doctor` ends with `ovnha undelete`, run that first: it restores the rows and keeps all later writes.",
    ...advised([
      { text: "To compare both sides and get the data back, run {command}.", command: ovnha("recover") },
      { text: "If the change was intended, or the rows are back, run {command}.", command: ovnha("accept") },
    ]),
    command: ["ovnha", "recover"],
    check({ doubts = [], verdict }) {
      // A machine that has seen the loss itself reports it as a finding.
      const isReported = (database: string): boolean =>
        verdict.databases.some(
          (each) => each.database === database && each.findings.some(({ code }) => code === "content-lost"),
        );
      const doubt = doubts.find((each) => doubtCode(each) === "data-missing" && !isReported(each.database));
      return doubt && { text: `${doubtText(doubt)}.` };
    },
  },
  {
    code: "identity-unknown",
    severity: "warning",
    title: "the backups do not show whether the running cluster has the site's data",
    explanation:
      "The off-site copy cannot be read, or has other data that may be from an earlier installation or another site. On a machine without the bucket's keys, the severity is info.",
    ...advised([
      "Check that the cluster has your switches and ports.",
      { text: "If it does, run {command}.", command: ovnha("accept") },
      { text: "Otherwise run {command}.", command: ovnha("recover") },
    ]),
    command: ["ovnha", "recover", "--dry-run"],
    check({ doubts = [] }) {
      const doubt = doubts.find(({ answer }) => answer === "unknown");
      if (doubt === undefined) return undefined;
      const text = `${doubtText(doubt)}.`;
      if (!doubt.isUnread) return { text };
      const remedy = "An empty cluster on wiped members would look just as healthy. Check the bucket and its keys.";
      return { text, remedy, severity: doubt.lacksKeys === true ? "info" : "warning" };
    },
  },
];
