/** docs/reference/keeper-rules.md is generated from the table of actions. `OVNHA_UPDATE=1` writes it. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ACTIONS } from "../../src/keeper/actions.ts";
import { GAP_MS_MAX, SIGHTINGS_MIN } from "../../src/keeper/evidence.ts";
import { OVERDUE_MS } from "../../src/keeper/policy.ts";
import { BACKOFF } from "../../src/keeper/retry.ts";

const PAGE = new URL("../../../../docs/reference/keeper-rules.md", import.meta.url);
const actions = Object.entries(ACTIONS);
const preconditions = [...new Set(actions.flatMap(([, rule]) => rule.preconditions))];
const code = (name: string): string => `\`${name}\``;
const rows = (cells: readonly (readonly string[])[]): string => cells.map((row) => `| ${row.join(" | ")} |`).join("\n");

function page(): string {
  const purposes = actions.map(([name, rule]) => [code(name), rule.description, rule.allowedBy.map(code).join(" or ")]);
  const limits = actions.map(([name, { needsEvidence, obeysDailyLimit, retry }]) => [
    code(name),
    needsEvidence ? "after `evidenceSeconds`" : "at once",
    retry.rule,
    obeysDailyLimit ? "yes" : "no",
  ]);
  const rules = preconditions.map((one) => {
    const names = actions.filter(([, rule]) => rule.preconditions.includes(one)).map(([name]) => code(name));
    return [code(one.code), one.rule, names.length === actions.length ? "all" : names.join(", ")];
  });
  return `# The keeper's rules

This page lists every repair that [the keeper](../operate/keeper.md) can make, and what must be true first. It is generated from
\`packages/operations/src/keeper/actions.ts\`, the table that the keeper applies. When the keeper does not act, its event names a code from
this page, or the code of a critical [finding](findings.md) that it has no action for.

## Actions

| action | what it does | entry in \`keeper.may\` |
|---|---|---|
${rows(purposes)}

## Preconditions

The keeper considers only actions that \`ovnha recover\` would plan without a flag. If there is none, it reports \`no-open-question\`
with the question that \`ovnha recover\` would ask.

| code | what must be true | for the actions |
|---|---|---|
${rows(rules)}

## Timing and retries

| action | starts | attempts for the same members | limited by \`actionsPerDay\` |
|---|---|---|---|
${rows(limits)}

Evidence means that every round has shown the same need, in at least ${SIGHTINGS_MIN} rounds and with no gap above ${GAP_MS_MAX / 1_000} s.
After an unsuccessful attempt, the keeper pauses for ${BACKOFF.firstMs / 1_000} s, and doubles the pause each time up to ${BACKOFF.mostMs / 60_000} minutes.

\`actionsPerDay\` counts successful containments, and every attempt at a limited action that began to change a server or a file.
An interrupted action is finished even if the limit is reached.

## Other codes

| code | meaning |
|---|---|
| \`other-operation\` | An operator or another keeper holds the operation lock or the gate. If the gate prevents a containment, the keeper alerts at once. |
| \`unsafe-plan\` | The [plan simulation](rehearsal.md), which runs before every action, has refused the plan. |
| \`already-tried\` | The action has used its attempts and is needed again. If it is a repair, no other repair runs either. |
| \`daily-limit\` | \`actionsPerDay\` is reached. |
| \`keeps-failing\` | The last ${BACKOFF.alertAfter} or more attempts were unsuccessful. The keeper alerts and keeps trying. |
| \`no-action\` | A database has a fault that no action repairs. |
| \`overdue\` | The keeper is still waiting ${OVERDUE_MS / 60_000} minutes after the evidence time, for example because the fault keeps changing. |
`;
}

test("each precondition has a code of its own", () => {
  expect(new Set(preconditions.map((one) => one.code)).size).toBe(preconditions.length);
});

test("the manual shows the table that the keeper applies", () => {
  if (process.env["OVNHA_UPDATE"] === "1") writeFileSync(PAGE, page());
  expect(readFileSync(PAGE, "utf8")).toBe(page());
});
