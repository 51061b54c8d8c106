/** The advice in the keeper's alerts. */
import { siteOfRemotes } from "@ovnha/cluster";
import type { KeeperDecision } from "@ovnha/operations";
import { expect, it } from "vitest";
import type { Advice } from "@ovnha/cluster/core";
import { advised, ovnha } from "@ovnha/cluster/internal";
import { withAdvice } from "../../src/keep/advice.ts";

const context = { site: siteOfRemotes("tcp:127.0.0.1:6641", undefined), flags: { site: "a.yaml" }, environment: {} };
const remedy = advised([
  { text: "run {command}.", command: ovnha("restore", "FILE") },
  { text: "REFILL", needs: "no-backup" },
]);

it.each([
  ["PROBLEM", true],
  ["another reason", false],
])("an alert that begins with %s names the problem once, and gives each command the site", (text, isTaskInText) => {
  const tasks = [{ code: "NO_FILE", text: "PROBLEM", ...remedy }] as const;
  const decision: KeeperDecision = { state: "needs-person", text, nextCommand: "recover", tasks, isTaskInText };
  const alert = withAdvice({ event: "needs-person", text, decision }, context);
  expect(alert.match(/PROBLEM|REFILL/g)).toEqual(["PROBLEM"]);
  expect(alert.match(/ovnha [^`]+/g)).toEqual(
    ["recover", "restore FILE", "doctor"].map((words) => `ovnha ${words} --site a.yaml`),
  );
});

function commandsIn(decision: KeeperDecision): string[] {
  const alert = withAdvice({ event: "needs-person", text: decision.text, decision }, context);
  return [...alert.matchAll(/ovnha ([^`]+) --site a\.yaml/g)].map(([, words = ""]) => words);
}

it.each<[Advice["command"], string]>([
  [ovnha("accept"), "accept"],
  [ovnha("recover", "--accept", "second-cluster"), "recover --accept second-cluster"],
  [ovnha("restore", "FILE"), "restore FILE"],
  [ovnha("doctor"), "recover"],
  [ovnha("join"), "recover"],
])("after the advice %j, the last command of an alert is %s", (command, last) => {
  const tasks = [{ code: "SECOND_CLUSTER", text: "", ...advised({ text: "run {command}", command }) }] as const;
  expect(commandsIn({ state: "needs-person", text: "", nextCommand: "recover", tasks }).at(-1)).toBe(last);
});

it.each(["not-reinstalled", "same-installation"])("%s does not advise restoring the earlier installation", (code) => {
  const text = "To keep the new cluster, run `ovnha accept`";
  expect(commandsIn({ state: "needs-person", code, text, nextCommand: "recover" })).toEqual(["accept", "doctor"]);
});
