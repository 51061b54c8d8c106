/** docs/reference/keeper-rules.md is generated from the table of actions. `OVNHA_UPDATE=1` writes it. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { ACTIONS } from "../../src/keeper/actions.ts";
import { GAP_MS_MAX, SIGHTINGS_MIN } from "../../src/keeper/evidence.ts";
import { HEALING } from "../../src/keeper/limits.ts";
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
  const namesByTiming = new Map<string, string[]>();
  for (const [name, { evidenceSecondsMax, dailyLimit, retry }] of actions) {
    const limited = { limited: "yes", counted: "no, but each success counts", exempt: "no" }[dailyLimit];
    const timing = [startOf(evidenceSecondsMax), retry.rule, limited].join(" | ");
    namesByTiming.set(timing, [...(namesByTiming.get(timing) ?? []), code(name)]);
  }
  const limits = [...namesByTiming].map(([timing, names]) => [names.join(", "), timing]);
  const rules = preconditions.map((one) => {
    const names = actions.filter(([, rule]) => rule.preconditions.includes(one)).map(([name]) => code(name));
    return [code(one.code), one.rule, names.length === actions.length ? "all" : names.join(", ")];
  });
  return `# The keeper's rules

This page lists every repair that [the keeper](../operate/keeper.md) can make, the preconditions for each, and the keeper's events. When the keeper
refuses a repair, its log line includes a code in parentheses. Look up that code here. If it is not listed, it is a critical
[finding](findings.md) that the keeper cannot repair.

The rules are generated from \`packages/operations/src/keeper/actions.ts\`.

## Actions

| action | what it does | entry in \`keeper.may\` |
|---|---|---|
${rows(purposes)}

The entry \`heal\` also stands for ${HEALING.map(code).join(", ")}, as long as they set no client's rows aside.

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
There must be at least ${SIGHTINGS_MIN} checks, with pauses of at most ${GAP_MS_MAX / 1_000} s between them. The checks themselves may take any time.
\`rejoin\`, \`rebuild\` and \`restore\` start at once if [the disk guards prove the wipe](../operate/keeper.md#how-soon-it-repairs).
Each proven wipe is a new fault, so it may get another \`rejoin\` on the same day.
If a member cannot be read, \`contain\` and \`resume\` wait until it has been silent for \`evidenceSeconds\`, but at most ${ACTIONS.contain.silenceSecondsMax} s.
After an unsuccessful attempt, the keeper waits ${BACKOFF.firstMs / 1_000} s before any retry, and doubles the delay each time, up to ${BACKOFF.mostMs / 60_000} minutes.

For the actions marked "yes" above, \`actionsPerDay\` counts every attempt that started to
change a server or a file. The keeper finishes an interrupted action even after reaching the limit.

## Other codes

| code | meaning |
|---|---|
| \`other-operation\` | An operator or another keeper holds the operation lock, or a member is reserved for maintenance with \`ovnha gate\`. If a reservation blocks \`contain\`, the keeper alerts immediately. |
| \`plan-unfinished\` | An interrupted operation has left the site half changed. The keeper names the command that finishes it. |
| \`unsafe-plan\` | The [plan simulation](../safety.md#plan-simulation), which runs before every action, found the repair unsafe. |
| \`already-tried\` | The action is needed again, but has reached its attempt limit for the last 24 hours. If it is a repair, no other repair runs either. |
| \`daily-limit\` | The keeper has reached the \`actionsPerDay\` limit. |
| \`keeps-failing\` | The last ${BACKOFF.alertAfter} or more attempts were unsuccessful. The keeper alerts and keeps trying. |
| \`second-cluster\` | Clients can write to a second cluster, and the keeper does not stop it. This alert needs only the client ports, and does not wait for \`evidenceSeconds\`. It has the code of a precondition instead if no repair can follow. |
| \`no-action\` | A database has a fault that the keeper cannot repair. |
| \`overdue\` | The keeper is still waiting ${OVERDUE_MS / 60_000} minutes after \`evidenceSeconds\` has elapsed, for example because the fault keeps changing. |

## Events and alerts

The keeper logs each state and reason once per outage. It also logs these events:

| event | meaning |
|---|---|
| \`no-quorum\`, \`quorum\` | A database has lost or regained its quorum. This is reported immediately. |
| \`rescued\` | An emergency backup was saved and verified. |
| \`backed-up\` | The [first full backup of a new cluster](../operate/keeper.md#backups-that-the-keeper-takes) was taken and verified. |
| \`step\` | A repair step begins. This event is not sent to the webhook. |
| \`done\` | An action succeeded. The text says what was lost. |
| \`refused\` | An action stopped before it changed a server or a file, or was undone. It will be retried. |
| \`failed\` | An action stopped after a change. A server may be left stopped. |
| \`protection-lost\`, \`protection-restored\` | A [service that protects the site](../operate/monitoring.md#check-the-protection) has stopped working, or works again. |
| \`warning\` | The backup directory or the keeper's state directory is in RAM, so a reboot erases it. The webhook also gets this event after [failed deliveries](../operate/monitoring.md#deliver-the-keepers-alerts). |
| \`error\` | The keeper itself has a problem, such as an unwritable directory, or a backup of its own that has failed. |

\`keeper.webhook\` receives the keeper's events and every [state](../operate/keeper.md#states) except \`waiting\`. Retries of an action do not
send them again. The endpoint must accept any JSON object, because the keeper drops an event that is rejected as malformed.

An idle keeper checks the protection every 10 minutes, and as soon as it notices a late backup or upload. It reports a loss once, after
confirming it 30 seconds later. It does not scrape the exporter, and cannot report its own absence.

In a pod, the keeper also publishes the webhook's events as Kubernetes Events of the Deployment \`ovnha\`, with reasons such as \`NeedsPerson\`
and \`ProtectionLost\`. If its chart is too old to grant the permission, it logs a \`warning\` and carries on.

\`\`\`sh
kubectl get events --namespace kube-system --field-selector source=ovnha-keeper
\`\`\`

Three more Events, of the type \`Warning\`, begin with what was lost:

| reason | meaning |
|---|---|
| \`MemberWiped\` | The named members have lost a database, which has cost its quorum or caused a split brain. |
| \`ClusterStopped\` | The keeper has stopped a newly bootstrapped cluster. \`Done\` follows. |
| \`DataLost\` | A repair has lost writes or set them aside, as a restore does. \`Done\` follows. |

Alertmanager receives \`OvnClusterNoQuorum\`, \`OvnBackupLagging\`, \`OvnOffsiteBackupLagging\`, \`OvnKeeperNeedsPerson\` and \`OvnKeeperWritesSetAside\` directly, without
Prometheus. The label \`site\` has the members' names. If the keeper exits, its alerts expire after 15 minutes.
`;
}

test.each(actions)("each precondition of %s has a code of its own", (_name, rule) => {
  expect(new Set(rule.preconditions.map((one) => one.code)).size).toBe(rule.preconditions.length);
});

test("the manual shows the table that the keeper applies", () => {
  if (process.env["OVNHA_UPDATE"] === "1") writeFileSync(PAGE, page());
  expect(readFileSync(PAGE, "utf8")).toBe(page());
});
