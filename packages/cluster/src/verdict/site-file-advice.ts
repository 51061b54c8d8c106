/** Adapts advice for a user who has no site file, such as one who pastes text or passes addresses. */
import type { Finding } from "./types.ts";

/**
 * Returns a text without the sentences that mention the site file. Of an error message, it removes only the remedy after the
 * semicolon. Advice about the site file therefore needs a sentence of its own, and the rest must make sense without it.
 */
export function withoutSiteFile(text: string): string {
  return text
    .replace(/; [^;.]{0,200}site file[^;.]{0,200}$/, "")
    .split(/(?<=\.) /)
    .filter((sentence) => !sentence.includes("site file"))
    .join(" ");
}

/** Applies {@link withoutSiteFile} to a finding's remedy, and to the errors in its evidence. */
export function findingWithoutSiteFile(finding: Finding): Finding {
  return {
    ...finding,
    evidence: finding.evidence.map((one) => ({ ...one, text: withoutSiteFile(one.text) || one.text })),
    remedy: { ...finding.remedy, text: withoutSiteFile(finding.remedy.text) },
  };
}
