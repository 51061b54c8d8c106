/** A member with a missing, old, damaged or foreign file must not be started, whatever its silence suggests. */
import { ovnha, remedyText, type Sentences } from "../advice/advice.ts";
import type { Finding } from "./types.ts";

/** Replaces each remedy that starts or restarts a member whose file has a finding. */
export function withoutHarmfulStarts(findings: readonly Finding[]): Finding[] {
  return findings.map((finding) => {
    const { remedy, members } = finding;
    if (remedy.kind !== "start" && remedy.kind !== "restart") return finding;
    const causes = findings.flatMap(({ code, severity, evidence, servers }) =>
      evidence.flatMap(({ source, member = "" }) => {
        const isUnfit = source === "file" && (severity === "critical" || code === "file-missing");
        const isMeant =
          members.length === 0 || members.includes(member) || servers.some((key) => finding.servers.includes(key));
        return isUnfit && isMeant ? [`${code} (${member})`] : [];
      }),
    );
    if (causes.length === 0) return finding;
    const text: Sentences = [
      {
        text: `Do not ${remedy.kind} any server manually until you have resolved ${[...new Set(causes)].join(", ")}.`,
        protects: "data",
      },
      { text: "Run {command} to repair the members in a safe order.", command: ovnha("recover") },
    ];
    return { ...finding, remedy: { ...remedy, kind: "inspect", ...remedyText(text) } };
  });
}
