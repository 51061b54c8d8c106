/** Masked addresses change the names of the members, and not the verdict. */
import { sampleSize } from "@ovnha/testkit/sample-size";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { explainPaste } from "../../src/core.ts";
import { codesOf, outputsOf, SESSIONS, STATUSES } from "./samples.ts";

const HOSTS = ["x.x.x.x", "<redacted>", "10.0.*.*", "10.XX.XX.XX", "[REDACTED]", "***", "**.**.**.**", "[xxxx::x]"];
const MASKS = [...HOSTS.map((host) => `$1:${host}:6643`), "$1:x.x.x.x:$2", "$1:x.x.x.x:xxxx", "<address>"];
const masked = (text: string, mask: string): string => text.replace(/(tcp|ssl):[^\s()]+:(\d+)/g, mask);

function verdictOf(text: string): object {
  const report = explainPaste(text);
  const quorums = report.verdict.databases.map(({ quorum: { state, live, configured } }) => [state, live, configured]);
  const skipped = report.statuses.map(({ skipped, cut }) => [skipped?.reason, cut]);
  return { health: report.health, codes: codesOf(report).sort(), quorums, skipped };
}

test("masked addresses give the same verdict", async () => {
  // Only the addresses show these two findings.
  const single = STATUSES.filter((text) => !/duplicate-address|mixed-/.test(codesOf(explainPaste(text)).join()));
  const parts = SESSIONS.slice(0, 2).map((session) =>
    fc.shuffledSubarray(outputsOf(session)).map((all) => all.join("")),
  );
  await fc.assert(
    fc.property(fc.oneof(fc.constantFrom(...single), ...parts), fc.constantFrom(...MASKS), (text, mask) => {
      expect(verdictOf(masked(text, mask))).toEqual(verdictOf(text));
    }),
    { seed: 37, numRuns: sampleSize(300) },
  );
});

test("an address that all members have is a mask, and the answer says so", () => {
  const report = explainPaste(masked(SESSIONS[0] ?? "", "tcp:1.2.3.4:6643"));
  expect(report.health).toBe("ok");
  expect(report.statuses.map(({ member }) => member).join()).toMatch(/^id-\w{4},id-\w{4},id-\w{4}$/);
  expect(report.unknowns.join()).toContain("The addresses are masked");
});
