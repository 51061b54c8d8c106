/** Connects a mass deletion with the findings and notices that report its rows as lost. */
import { adviceOf, advised, ovnha, type Sentences } from "../advice/advice.ts";
import { DATABASE_OF } from "../site/targets.ts";
import { weightOf } from "../verdict/to-findings.ts";
import type { Finding } from "../verdict/types.ts";
import type { FoundNotice, NoticeFacts } from "./types.ts";

type Losses = NonNullable<FoundNotice["leadsTo"]>;

const AFTERWARDS: Sentences = { text: "Afterwards, run {command} again.", command: ovnha("doctor") };
/** `recover` offers both the backup and the acceptance of the loss. */
const OTHERWISE: Sentences = {
  text: "If the deletion was intended, or the restore is refused, run {command} instead.",
  command: ovnha("recover"),
};

const isNorth = ({ database }: { readonly database: string }): boolean => database === DATABASE_OF.nb;

/**
 * Returns the notices. If the mass deletions explain a reported loss of Northbound, their notice has `leadsTo`.
 * `isCalm`: the databases are healthy, and no notice is critical.
 */
export function withLossCause(notices: readonly FoundNotice[], facts: NoticeFacts, isCalm: boolean): FoundNotice[] {
  return notices.map((notice) => {
    if (notice.code !== "mass-deletion" || !canUndelete(facts)) return notice;
    const outages = explainedOutages(notices, facts);
    // A failed backup is only a warning, so every other repair comes first.
    const mayWarn = outages.length > 0 || isCalm;
    const leadsTo = mayWarn ? [...outages, ...explainedWarnings(notices, facts)] : [];
    if (leadsTo.length === 0) return notice;
    return { ...notice, leadsTo, ...advised([adviceOf(notice), AFTERWARDS, outages.length > 0 ? OTHERWISE : ""]) };
  });
}

/**
 * Northbound must commit, and must have lost mainly the rows of these deletions. A rollback, another cluster or an earlier
 * deletion that has left the logs needs a recovery.
 */
function canUndelete({ verdict, changes, doubts = [] }: NoticeFacts): boolean {
  const north = verdict.databases.find(isNorth);
  if (north === undefined || north.health === "unknown") return false;
  const tables = changes?.deletions?.flatMap((deletion) => deletion.tables) ?? [];
  const found = tables.reduce((sum, { deleted }) => sum + deleted, 0);
  return (
    north.findings.every((finding) => weightOf(finding) !== "critical" || isEmptying(finding)) &&
    doubts
      .filter(isNorth)
      .every(({ answer, deletedRows }) => answer !== "no" || (deletedRows !== undefined && found * 2 >= deletedRows))
  );
}

/** Only a fall in the row count is measured in a server's memory. The evidence of a truncated log would come after it. */
function isEmptying({ code, evidence }: Finding): boolean {
  return code === "content-lost" && evidence.at(-1)?.source === "memory";
}

/** A good backup from after the deletion lacks those rows too, so a loss since that backup has another cause. */
function isSinceBackup({ changes, backups = [] }: NoticeFacts): boolean {
  return (changes?.deletions?.[0]?.selection.untilMs ?? 0) >= (backups.find(isNorth)?.last?.atMs ?? 0);
}

function explainedOutages(notices: readonly FoundNotice[], facts: NoticeFacts): Losses {
  const { verdict, doubts = [] } = facts;
  // ovn-northd carries a deletion over to Southbound.
  const lost = verdict.databases.flatMap(({ findings }) => findings).filter(({ code }) => code === "content-lost");
  const isLost = lost.some(isNorth) && lost.every(isEmptying);
  const isMissing = isSinceBackup(facts) && doubts.some((doubt) => isNorth(doubt) && doubt.deletedRows !== undefined);
  return [...(isLost ? (["content-lost"] as const) : []), ...(isMissing ? reported(notices, "data-missing") : [])];
}

function explainedWarnings(notices: readonly FoundNotice[], facts: NoticeFacts): Losses {
  const hasShrunk = (facts.backups?.find(isNorth)?.failed?.losses.length ?? 0) > 0;
  return hasShrunk && isSinceBackup(facts) ? reported(notices, "backup-failed") : [];
}

function reported(notices: readonly FoundNotice[], code: FoundNotice["code"]): Losses {
  return notices.some((notice) => notice.code === code && notice.severity !== "info") ? [code] : [];
}
