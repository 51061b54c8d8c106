/** The advice in the keeper's alerts. */
import { siteOfRemotes } from "@ovnha/cluster";
import type { KeeperDecision } from "@ovnha/operations/core";
import { expect, it } from "vitest";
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
    ["restore FILE", "doctor", "recover"].map((words) => `ovnha ${words} --site a.yaml`),
  );
});
