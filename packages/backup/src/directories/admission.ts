/** What an operator's admission of a bootstrap changes in a check. */
import { clustersGivenUp } from "@ovnha/cluster/internal";
import type { Remembered } from "./identity.ts";
import type { CheckCode, CheckFinding, CheckVerdict, DatabaseFacts } from "./verdict.ts";

/** What a reinstallation causes. A full disk or a damaged file still blocks the start. */
const EXPECTED: readonly CheckCode[] = ["WIPED", "FILE_MISSING", "MISSING", "VOLATILE", "IDENTITY_CHANGED"];

/** Returns whether a start begins a new cluster, or joins one. A restart with the old file leaves the admission unused. */
export function needsAdmission(facts: DatabaseFacts, admission: readonly string[]): boolean {
  if (facts.state !== "present") return facts.state === "missing";
  const { model, cid = "" } = facts.file;
  return model === "clustered" && !clustersGivenUp(admission).includes(cid);
}

/** Replaces the findings that an admission covers with a note. `paths` are the database's file and directories. */
export function withAdmission(verdict: CheckVerdict, file: string, paths: readonly string[]): CheckVerdict {
  const isCovered = ({ code, severity, path }: CheckFinding): boolean =>
    EXPECTED.includes(code) && (path === file || (severity === "refuse" && paths.includes(path)));
  const note: CheckFinding = {
    code: "ADMITTED",
    severity: "note",
    path: file,
    message: `an operator has admitted one start without the earlier data of ${file}`,
    remedy: "no action is needed",
  };
  const findings = [...verdict.findings.filter((finding) => !isCovered(finding)), note];
  return { ...verdict, findings, fit: findings.every(({ severity }) => severity !== "refuse") };
}

/** Forgets the IDs of a file, so that its successor passes. The entry stays, so that the guard still blocks the next wipe. */
export function withoutIds(remembered: Remembered, path: string): Remembered {
  const files = remembered.files.map((file) => {
    const { cid: _cid, sid: _sid, address: _address, term: _term, lastIndex: _lastIndex, ...rest } = file;
    return file.path === path ? rest : file;
  });
  return { ...remembered, files };
}
