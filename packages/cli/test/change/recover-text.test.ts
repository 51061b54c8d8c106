/** The command that `ovnha recover` offers next is one that is not refused for the same reason. */
import type { PlanFinding, RecoveryPlan, Result } from "@ovnha/operations";
import type { Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { expect, test } from "vitest";
import { printEnd, printQuestions } from "../../src/change/recover-text.ts";
import { fakeTerminal } from "../support/terminal.ts";

function offered(question: PlanFinding, flags: Parameters<typeof printQuestions>[2]): string[] {
  const terminal = fakeTerminal();
  printQuestions(terminal, [question], flags);
  return terminal.text().match(/ovnha recover.*/g) ?? [];
}

test("a confirmation that comes too early leads to the first stage alone", () => {
  const early = { code: "NOT_FOUND", text: "early", flags: ["--northbound-first"] } as const;
  expect(offered(early, { resynchronized: true })).toEqual(["ovnha recover --northbound-first"]);
  expect(offered({ code: "NOT_FOUND", text: "needless" }, { resynchronized: true })).toEqual(["ovnha recover"]);
});

test("the second stage does not repeat the consent to an empty Northbound", () => {
  const awaited = { code: "NOT_RESYNCHRONIZED", text: "waits", flags: ["--resynchronized"] } as const;
  expect(offered(awaited, { accept: ["empty-database"] })).toEqual(["ovnha recover --resynchronized"]);
});

test("a first stage for Southbound alone leads to one for the site", () => {
  const flags = { northboundFirst: true, db: ["sb"] } as const;
  expect(offered({ code: "SOURCE_MISMATCH", text: "alone" }, flags)).toEqual(["ovnha recover --northbound-first"]);
});

test.each(["SECOND_CLUSTER", "ALSO_DOWN"] as const)("%s without an answer drops --db and its answers", (code) => {
  const flags = { db: ["nb"], accept: ["second-cluster"], stopped: ["m3"] } as const;
  expect(offered({ code, text: "both" }, flags)).toEqual(["ovnha recover"]);
});

test("an answer about one database does not reach the other", () => {
  const split = { code: "SECOND_CLUSTER", text: "split", flags: ["--accept", "second-cluster"] } as const;
  expect(offered(split, { db: ["nb"] })).toEqual(["ovnha recover", "ovnha recover --accept second-cluster --db nb"]);
});

test("client addresses, which allow no repair, are not offered again", () => {
  expect(offered({ code: "NO_COMMANDS", text: "no access" }, { nb: "tcp:10.0.0.1:6641" })).toEqual(["ovnha recover"]);
});

test("a plan that a keeper has overtaken at the prompt leaves no task besides a new plan", () => {
  const terminal = fakeTerminal();
  const plan = { steps: [], questions: [] } as unknown as RecoveryPlan;
  const result = {
    outcome: "stopped",
    reason: "any",
    remedy: "any",
    isOutdated: true,
    notes: [],
    state: { steps: new Map() },
  };
  printEnd(terminal, plan, {} as Site, result as unknown as Result, {});
  expect(terminal.text()).toMatch(/again:\n {2}ovnha recover\n$/);
});

test("on Kube-OVN, the chart's keeper takes the backup of the new cluster", () => {
  const terminal = fakeTerminal();
  const site = parseSite("profile: kube-ovn\nmembers: [{ name: master1, address: 192.0.2.1 }]", "site.yaml");
  const plan = { steps: [], questions: [], warnings: [], rebuilt: ["OVN_Northbound"] } as unknown as RecoveryPlan;
  printEnd(terminal, plan, site, { outcome: "done", notes: [] } as unknown as Result, { namespace: "ovn" });
  expect(terminal.text()).toContain("\n  ovnha protect --check --namespace ovn\n");
  expect(terminal.text()).not.toContain("--into .");
});
