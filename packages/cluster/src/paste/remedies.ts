/** Makes the advice of a finding safe for text that may be outdated or incomplete. */
import { type Sentences, withoutSiteFile } from "../advice/advice.ts";
import { advice, withRemedyOf } from "../findings/definition.ts";
import { FINDINGS } from "../findings/index.ts";
import type { Remedy, RemedyKind } from "../findings/types.ts";
import type { Finding } from "../verdict/types.ts";
import { withoutYear } from "./log-line.ts";

/** Remedies that cost a vote or a file if the paste is old, or is from two different sites. */
const RISKY: ReadonlySet<RemedyKind> = new Set(["restart", "kick", "rejoin", "stop", "resize", "rebuild"]);

/** Returns a finding as a report about pasted text shows it. */
export function forPastedText(finding: Finding): Finding {
  const careful = withCarefulRemedy(finding);
  const evidence = finding.evidence.map((one) => ({ ...one, text: withoutYear(one.text) }));
  return { ...withRemedyOf(careful, withoutSiteFile(careful)), evidence };
}

function withCarefulRemedy(finding: Finding): Finding {
  const { remedy, code } = finding;
  const { untilConfirmed, adviceUntilConfirmed } = FINDINGS[code].remedy;
  // This advice leads to `ovnha recover`, which examines the live cluster and asks first, so it needs no further warning.
  if (untilConfirmed !== undefined && (remedy.isDestructive || remedy.text === untilConfirmed))
    return { ...finding, remedy: inspect(adviceUntilConfirmed ?? untilConfirmed) };
  // The timer may have been raised since, so the proposed value could shorten it.
  if (remedy.kind === "timer")
    return { ...finding, remedy: inspect(withoutSiteFile(finding).filter(({ command }) => command === undefined)) };
  if (!remedy.isDestructive && !RISKY.has(remedy.kind)) return finding;
  const step = introduce('First run "ovnha doctor" on the live cluster. Only if it confirms this finding:', finding);
  return { ...finding, remedy: inspect(step) };
}

/** Returns a remedy that changes nothing. */
export function inspect(sentences: Sentences): Remedy {
  return advice("inspect", sentences);
}

/** Returns a finding's remedy after an introduction that ends with a colon. */
export function introduce(introduction: string, finding: Finding): Sentences {
  return withoutSiteFile(finding).map((part, index) =>
    index === 0 ? { ...part, text: `${introduction} ${lowered(part.text)}` } : part,
  );
}

function lowered(text: string): string {
  return text.replace(/^[A-Z](?=[a-z])/, (letter) => letter.toLowerCase());
}

/** Returns a finding that does not affect the health, with the reason in place of its remedy. */
export function asInformation(finding: Finding, reason: string): Finding {
  return { ...finding, severity: "info", remedy: inspect(reason) };
}
