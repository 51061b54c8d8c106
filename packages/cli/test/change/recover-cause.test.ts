/** The `Cause` line of `ovnha recover` names only what has made the recovery necessary. */
import type { RecoveryPlan } from "@ovnha/operations";
import { expect, test } from "vitest";
import { printSummary } from "../../src/change/recover-text.ts";
import { fakeTerminal } from "../support/terminal.ts";

const NB = "OVN_Northbound";
const WIPED = { problems: ["[nb] data lost"], rebuilt: [NB] };
const MEMBER_DOWN = { problems: ["[nb] m1: down"] };

/** Returns the codes under `Cause`, and checks that the others are still shown. `findings` has the severity of each code. */
function causesIn(more: Partial<RecoveryPlan>, notices: string[], findings: Record<string, string> = {}): string[] {
  const lists = { problems: [], rebuilt: [], actions: [], losses: [], questions: [], blockers: [], warnings: [] };
  const plan = { ...lists, databases: [NB], estimatedMs: 0, ...more } as unknown as RecoveryPlan;
  const examined = {
    causes: Object.entries(findings).map(([code, severity]) => ({
      finding: { code, severity, database: NB, title: "seen", members: [] },
      weight: severity,
    })),
    notices: notices.map((code) => ({ code, severity: "warning", text: "seen" })),
  };
  const terminal = fakeTerminal();
  printSummary(terminal, plan, examined as unknown as Parameters<typeof printSummary>[2], {});
  for (const code of [...notices, ...Object.keys(findings)]) expect(terminal.text()).toContain(`${code}: seen`);
  return (
    terminal
      .text()
      .match(/^Cause.*(\n .*)*/m)?.[0]
      .match(/[\w-]+(?=: seen)/g) ?? []
  );
}

test.each(["offsite-lagging", "backup-stale", "northd-down", "keeper-silent", "chassis-stale"])(
  "%s is not the cause of a database's fault",
  (code) => {
    expect(causesIn(WIPED, [code])).toEqual([]);
    expect(causesIn({ ...WIPED, problems: ["[nb, sb] data lost"] }, [code])).toEqual([]);
    expect(causesIn(WIPED, [code, "data-replaced"])).toEqual(["data-replaced"]);
    expect(causesIn(MEMBER_DOWN, [code], { "peer-down": "warning" })).toEqual(["peer-down"]);
  },
);

test("a warning about the empty cluster is not the cause of a rebuild", () => {
  expect(causesIn(WIPED, [], { "no-fault-tolerance": "warning" })).toEqual([]);
  expect(causesIn(WIPED, [], { "content-lost": "critical" })).toEqual(["content-lost"]);
});

test("ovn-northd is the cause if the databases need no repair", () => {
  expect(causesIn({ problems: ["ovn-northd is stopped"] }, ["backup-stale", "northd-down"])).toEqual(["northd-down"]);
});

test("nothing is a cause if there is nothing to recover", () => {
  expect(causesIn({ isDone: true }, ["backup-stale"], { "slow-disk": "warning" })).toEqual([]);
});
