/** What the helper pods read from the files becomes part of the diagnosis. */
import { assess, type Finding, type Verdict } from "@ovnha/cluster/core";
import { expect, test } from "vitest";
import { withFileFindings } from "../../src/examine/file-findings.ts";
import { observed, State } from "../rehearse/states.ts";

const healthy = assess(observed(new State()));
const finding = (code: string, source: string, member: string): Finding =>
  ({ code, members: [member], evidence: [{ source, member, text: "" }] }) as unknown as Finding;
const verdictWith = (...findings: Finding[]): Verdict => ({
  ...healthy,
  databases: healthy.databases.slice(0, 1).map((database) => ({ ...database, findings })),
});

test("only the findings about files are added, and each of them once", () => {
  const [silent, known] = [finding("no-answer", "observer", "m1"), finding("file-damaged", "log", "m1")];
  const unread = finding("file-damaged", "file", "m2");
  const later = verdictWith(finding("file-damaged", "file", "m1"), unread, finding("no-leader", "status", "m3"));
  expect(withFileFindings(verdictWith(silent, known), later)).toEqual(verdictWith(unread, silent, known));
});
