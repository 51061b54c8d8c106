/** The questions of a recovery are built from fields, whatever their wording. */
import type { FindingCode } from "@ovnha/cluster/core";
import { FINDINGS } from "@ovnha/cluster/internal/core";
import { expect, test } from "vitest";
import { advised, recommends, withRemedyOf } from "@ovnha/cluster/internal";
import { aboutMembers, manualRemedy } from "../../src/planners/recover/repair.ts";
import { summarize } from "../../src/planners/recover/summary.ts";
import { type Decision, NO_REPORT, type Question } from "../../src/steps/decision.ts";

test("equal causes are merged, and no key reaches the plan that its stored format rejects", () => {
  const about = (member: string): Question => ({ code: "NOT_HEALTHY", ...aboutMembers([member], "slow") });
  const decision: Decision = {
    key: "nb",
    database: "OVN_Northbound",
    clusterId: undefined,
    servers: [],
    works: true,
    timerMs: 1000,
    unverified: [],
    isContested: false,
    outcome: {
      kind: "healthy",
      voters: [],
      questions: [about("m1"), { code: "NOT_HEALTHY", text: "network: slow" }, about("m2")],
    },
    report: { ...NO_REPORT, warnings: [about("m3")] },
  };
  const { questions, warnings } = summarize([decision]);
  expect([...questions, ...warnings]).toEqual(
    ["[nb] m1, m2: slow", "[nb] network: slow", "[nb] m3: slow"].map((text) => ({ code: "NOT_HEALTHY", text })),
  );
});

test("a finding that the recovery has not repaired has a remedy that does not lead back to it", () => {
  for (const code of Object.keys(FINDINGS) as FindingCode[]) {
    const { kind, text, advice = text, untilConfirmed = text, adviceUntilConfirmed } = FINDINGS[code].remedy;
    for (const sentences of [advice, adviceUntilConfirmed ?? (untilConfirmed === text ? advice : untilConfirmed)]) {
      const finding = { code, remedy: { kind, text, isDestructive: false, isIrreversible: false } };
      const shown = advised(manualRemedy(withRemedyOf(finding, sentences)));
      expect(shown.advice, code).not.toEqual([]);
      expect(recommends(shown, "recover"), code).toBe(false);
    }
  }
});
