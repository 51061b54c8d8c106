/** Puts the findings of the databases and the notices together. */
import { insteadOfReset } from "../findings/client-reset.ts";
import { advice } from "../findings/definition.ts";
import type { Remedy } from "../findings/types.ts";
import type { DatapathCounts } from "../observe/surroundings/types.ts";
import { type FindingCause, groupByCause } from "../verdict/causes.ts";
import type { Finding, Health, Verdict } from "../verdict/types.ts";
import type { FoundNotice } from "./types.ts";

export type Diagnosis = {
  /** The worst of the verdict and the notices. */
  readonly health: Health;
  /** The findings of each database. A remedy that a notice or an operation overrules is replaced. */
  readonly verdict: Verdict;
  /** Those findings, one for each cause with its consequences; by database, and the worst first. */
  readonly causes: readonly FindingCause[];
};

/** In the order of the exit codes. A state that is not known hides all else. */
const WORST_FIRST: readonly Health[] = ["unknown", "critical", "warning"];

/** `isChanging`: an operation is under way. A remedy could work against it, such as a start during a restore. */
export function diagnose(
  judged: Verdict,
  notices: readonly FoundNotice[],
  isChanging: boolean,
  counts?: DatapathCounts,
): Diagnosis {
  const remedyOf = ({ code, database, remedy }: Finding): Remedy => {
    const notice = notices.find((one) => one.explains?.includes(code) && (one.database ?? database) === database);
    const instead = code === "clients-see-stale-data" ? insteadOfReset("chassis", counts) : undefined;
    if (!isChanging && notice === undefined) return instead === undefined ? remedy : advice("inspect", instead);
    const text = isChanging
      ? "An ovnha operation is in progress. Wait for it to finish."
      : `Follow the remedy for ${notice?.code}.`;
    return { kind: "none", text, isDestructive: false, isIrreversible: false };
  };
  const databases = judged.databases.map((each) => ({
    ...each,
    findings: each.findings.map((finding) => ({ ...finding, remedy: remedyOf(finding) })),
  }));
  const all = [judged.health, ...notices.map(({ severity }) => severity)];
  const health = WORST_FIRST.find((each) => all.includes(each)) ?? judged.health;
  return {
    health,
    verdict: { ...judged, databases },
    causes: databases.flatMap(({ findings }) => groupByCause(findings)),
  };
}
