/** Connects a mass deletion with the findings and notices that report its rows as lost. */
import { adviceOf, advised, ovnha } from "../advice/advice.ts";
import { DATABASE_OF } from "../site/targets.ts";
import { weightOf } from "../verdict/to-findings.ts";
import type { Finding } from "../verdict/types.ts";
import type { FoundNotice, NoticeFacts } from "./types.ts";

/** Returns the notices. If the latest mass deletion explains a reported loss, its notice has `leadsTo`. */
export function withLossCause(notices: readonly FoundNotice[], facts: NoticeFacts): FoundNotice[] {
  return notices.map((notice) => {
    const leadsTo = notice.code === "mass-deletion" && canUndelete(facts) ? explainedLosses(notices, facts) : [];
    if (leadsTo.length === 0) return notice;
    const afterwards = { text: "Afterwards, run {command} again.", command: ovnha("doctor") };
    return { ...notice, leadsTo, ...advised([adviceOf(notice), afterwards]) };
  });
}

/** Northbound must commit, and must have lost nothing but deleted rows. A rollback or another cluster needs a recovery. */
function canUndelete({ verdict, doubts = [] }: NoticeFacts): boolean {
  const north = verdict.databases.find(({ database }) => database === DATABASE_OF.nb);
  if (north === undefined || north.health === "unknown") return false;
  return (
    north.findings.every((finding) => weightOf(finding) !== "critical" || isEmptying(finding)) &&
    doubts.every(({ database, answer, isEmptied }) => database !== DATABASE_OF.nb || answer !== "no" || isEmptied)
  );
}

/** Only a fall in the row count is measured in a server's memory. The evidence of a truncated log would come after it. */
function isEmptying({ code, evidence }: Finding): boolean {
  return code === "content-lost" && evidence.at(-1)?.source === "memory";
}

function explainedLosses(notices: readonly FoundNotice[], facts: NoticeFacts): NonNullable<FoundNotice["leadsTo"]> {
  const { verdict, changes, doubts = [], backups = [] } = facts;
  const lost = verdict.databases.flatMap(({ findings }) => findings).filter(({ code }) => code === "content-lost");
  const north = backups.find(({ database }) => database === DATABASE_OF.nb);
  // A good backup from after the deletion lacks those rows too, so a loss since that backup has another cause.
  const isSinceBackup = (changes?.deletions?.[0]?.selection.untilMs ?? 0) >= (north?.last?.atMs ?? 0);
  const isExplained: Partial<Record<FoundNotice["code"], boolean>> = {
    "data-missing": isSinceBackup && doubts.some(({ isEmptied }) => isEmptied),
    "backup-failed": isSinceBackup && backups.some(({ failed }) => failed?.losses.length),
    "backup-shrank": !isSinceBackup,
  };
  return [
    ...(lost.length > 0 && lost.every(isEmptying) ? (["content-lost"] as const) : []),
    ...notices.filter(({ code, severity }) => severity !== "info" && isExplained[code]).map(({ code }) => code),
  ];
}
