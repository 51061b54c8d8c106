/** docs/reference/keeper-rules.md is generated from the table of actions. `OVNHA_UPDATE=1` writes it. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ACTIONS } from "../../src/keeper/actions.ts";
import { GAP_MS_MAX, SIGHTINGS_MIN } from "../../src/keeper/evidence.ts";
import { OVERDUE_MS } from "../../src/keeper/policy.ts";
import { BACKOFF } from "../../src/keeper/retry.ts";

const PAGE = new URL("../../../../docs/reference/keeper-rules.md", import.meta.url);
const actions = Object.entries(ACTIONS);
const preconditions = [...new Set(actions.flatMap(([, rule]) => rule.preconditions))].sort((a, b) =>
  a.code.localeCompare(b.code, "en"),
);
const code = (name: string): string => `\`${name}\``;
const rows = (cells: readonly (readonly string[])[]): string => cells.map((row) => `| ${row.join(" | ")} |`).join("\n");

function startOf(secondsMax: number): string {
  if (secondsMax === 0) return "immediately";
  return `after \`evidenceSeconds\`${secondsMax === Infinity ? "" : `, but at most ${secondsMax} s`}`;
}

function page(): string {
  const purposes = actions.map(([name, rule]) => [code(name), rule.description, rule.allowedBy.map(code).join(" or ")]);
  const limits = actions.map(([name, { evidenceSecondsMax, dailyLimit, retry }]) => [
    code(name),
    startOf(evidenceSecondsMax),
    retry.rule,
    { limited: "yes", counted: "no, but each success counts", exempt: "no" }[dailyLimit],
  ]);
  const rules = preconditions.map((one) => {
    const names = actions.filter(([, rule]) => rule.preconditions.includes(one)).map(([name]) => code(name));
    return [code(one.code), one.rule, names.length === actions.length ? "all" : names.join(", ")];
  });
  return `# The keeper's rules

This page lists every repair that [the keeper](../operate/keeper.md) can make, and the preconditions for each. When the keeper
refuses a repair, its log line includes a code in parentheses. Look up that code here. If it is not listed, it is a critical
[finding](findings.md) that the keeper cannot repair.

The page is generated from \`packages/operations/src/keeper/actions.ts\`.

## Actions

| action | what it does | entry in \`keeper.may\` |
|---|---|---|
${rows(purposes)}

## Preconditions

The keeper considers only repairs that \`ovnha recover\` would plan without extra flags. If a problem needs manual action instead,
the keeper reports it with the code \`no-open-question\`. Each code below names a precondition, and appears in the log when that
precondition is **not** met. If \`contain\` is refused in ${SIGHTINGS_MIN} checks in a row, the keeper alerts without waiting for \`evidenceSeconds\`.

| code | what must be true | applies to |
|---|---|---|
${rows(rules)}

## Timing and retries

| action | starts | attempts for the same members | limited by \`actionsPerDay\` |
|---|---|---|---|
${rows(limits)}

To avoid reacting to a brief fault, most actions wait for \`evidenceSeconds\`. Every check during that time must call for the same repair.
There must be at least ${SIGHTINGS_MIN} checks, no more than ${GAP_MS_MAX / 1_000} s apart.
If a member cannot be read, \`contain\` and \`resume\` wait until it has been silent for \`evidenceSeconds\`, but at most ${ACTIONS.contain.silenceSecondsMax} s.
After an unsuccessful attempt, the keeper waits ${BACKOFF.firstMs / 1_000} s before any retry, and doubles the delay each time, up to ${BACKOFF.mostMs / 60_000} minutes.

For the actions marked "yes" above, \`actionsPerDay\` counts every attempt that started to
change a server or a file. The keeper finishes an interrupted action even after reaching the limit.

## Other codes

| code | meaning |
|---|---|
| \`other-operation\` | An operator or another keeper holds the operation lock, or a member is reserved for maintenance with \`ovnha gate\`. If a reservation blocks \`contain\`, the keeper alerts immediately. |
| \`unsafe-plan\` | The [plan simulation](../design/recovery.md#plan-simulation), which runs before every action, found the repair unsafe. |
| \`already-tried\` | The action is needed again, but has reached its attempt limit for the last 24 hours. If it is a repair, no other repair runs either. |
| \`daily-limit\` | The keeper has reached the \`actionsPerDay\` limit. |
| \`keeps-failing\` | The last ${BACKOFF.alertAfter} or more attempts were unsuccessful. The keeper alerts and keeps trying. |
| \`no-action\` | A database has a fault that the keeper cannot repair. |
| \`overdue\` | The keeper is still waiting ${OVERDUE_MS / 60_000} minutes after \`evidenceSeconds\` has elapsed, for example because the fault keeps changing. |
`;
}

test.each(actions)("each precondition of %s has a code of its own", (_name, rule) => {
  expect(new Set(rule.preconditions.map((one) => one.code)).size).toBe(rule.preconditions.length);
});

test("the manual shows the table that the keeper applies", () => {
  if (process.env["OVNHA_UPDATE"] === "1") writeFileSync(PAGE, page());
  expect(readFileSync(PAGE, "utf8")).toBe(page());
});
