/** Keeps a report from blaming the network for links whose failure has a known cause. */
import { groupByCause } from "./causes.ts";
import type { Finding } from "./types.ts";

const TITLE = "the running members cannot connect to each other";

/** Returns the findings, without the words "network partition" if another finding explains the split. */
export function withExplainedSplit(findings: Finding[]): Finding[] {
  const isSplit = ({ code }: Finding): boolean => code === "network-split";
  if (!findings.some(isSplit) || !groupByCause(findings).some(({ consequences }) => consequences.some(isSplit)))
    return findings;
  return findings.map((finding) => (isSplit(finding) ? { ...finding, title: TITLE } : finding));
}
