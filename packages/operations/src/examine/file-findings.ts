/** On Kubernetes, only helper pods can read the files of a pod that is down. Their findings complete an examination. */
import type { Finding, Verdict } from "@ovnha/cluster/core";

/** Returns the verdict with those findings of a later one that rest on the members' files, and that it lacks. */
export function withFileFindings(verdict: Verdict, later: Verdict): Verdict {
  const databases = verdict.databases.map((own) => {
    const isNew = ({ code, members, evidence }: Finding): boolean =>
      evidence.some(({ source }) => source === "file") &&
      !own.findings.some((known) => known.code === code && members.every((name) => known.members.includes(name)));
    const found = later.databases.find(({ database }) => database === own.database)?.findings.filter(isNew) ?? [];
    return { ...own, findings: [...found, ...own.findings] };
  });
  return { ...verdict, databases };
}
