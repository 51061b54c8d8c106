/** The reference pages are made from the definitions. `OVNHA_UPDATE=1` writes them. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { renderAdvice } from "../src/advice/advice.ts";
import { AREAS, type FindingDefinition } from "../src/findings/definition.ts";
import { FINDINGS } from "../src/findings/index.ts";
import { METRICS } from "../src/metrics/exposition.ts";
import { lockSafeRemedy } from "../src/notices/erased.ts";
import { NOTICES } from "../src/notices/notices.ts";
import type { NoticeDefinition } from "../src/notices/types.ts";
import { siteFilePage } from "./site/reference-page.ts";

const HEADINGS: Readonly<Record<(typeof AREAS)[number], string>> = {
  quorum: "Quorum",
  leader: "Leader and elections",
  members: "Members and their connections",
  identity: "Clusters, servers and their IDs",
  joining: "Joining and leaving",
  storage: "Disks and files",
  clients: "Clients and connectivity",
};

const LOG_ONLY =
  "[Clients or port scans](../operate/troubleshooting.md#errors-caused-by-port-scans) can cause the same log messages.";

type Summary = Pick<FindingDefinition, "code" | "severity" | "title" | "explanation">;

/** Formats one entry. Alerts link straight to it, so it must make sense without the rest of the page. */
function entry({ code, severity, title, explanation }: Summary, items: readonly string[]): string {
  const list = items.map((item) => `- ${item}\n`).join("");
  return `### \`${code}\`\n\n**${severity}**: ${title}. ${explanation}\n\n${list}`;
}

function findingEntry(finding: FindingDefinition): string {
  const { remedy, log } = finding;
  // The page gives the cautious advice, because its reader does not know whether ovnha has verified the problem.
  return entry(finding, [
    `**What to do**: ${remedy.untilConfirmed ?? remedy.text}`,
    ...(log?.causedBy === "anyone" ? [LOG_ONLY] : []),
  ]);
}

function noticeEntry(notice: NoticeDefinition): string {
  const { remedy, command, alerts } = notice;
  const line = command.join(" ");
  return entry(notice, [
    `**What to do**: ${renderAdvice(lockSafeRemedy(notice))}`,
    ...(remedy.includes(line) || line === "ovnha doctor" ? [] : [`**Related command**: \`${line}\``]),
    ...(alerts === undefined ? [] : [`**Prometheus alert**: ${Object.keys(alerts).join(", ")}`]),
  ]);
}

function findingsPage(): string {
  const sections = AREAS.map((area) => {
    const own = Object.values(FINDINGS).filter((finding) => finding.area === area);
    return `## ${HEADINGS[area]}\n\n${own.map(findingEntry).join("\n")}`;
  });
  const about =
    "Problems outside Raft are called notices. They appear under `notices` in JSON output, and in the `ovn_notice` metric. Their Prometheus alert is `OvnNotice`, unless an entry names another.";
  sections.push(`## ovn-northd, chassis and upkeep\n\n${about}\n\n${NOTICES.map(noticeEntry).join("\n")}`);
  return `# Findings

A finding is a problem that ovnha has detected. This page explains what each finding means and what to do about it.
Look it up by its code, which is stable and appears in command output, in the \`ovn_cluster_finding\` metric and in \`Finding.code\`.

Run \`ovnha doctor\` for advice that fits your cluster's current state. It names the affected members and prints the next command to run.
A problem that may be transient counts as confirmed only after two or three consecutive checks. Where clients or port scans
can cause the same log messages, the severity is info unless another check confirms a problem.

This page is generated from \`packages/cluster/src/findings/\` and \`packages/cluster/src/notices/\`.

${sections.join("\n")}`;
}

function metricsPage(): string {
  const rows = METRICS.map(({ name, help, labels }) => `| \`${name}\` | ${help} | ${labels.join(", ")} |`);
  return `# Metrics

\`ovnha metrics\` exports the following Prometheus metrics, all of which are gauges.
To produce them in your own code, call \`expose\` from \`@ovnha/ovsdb/cluster/metrics\`.
This page is generated from \`packages/cluster/src/metrics/\`. [Monitoring](../operate/monitoring.md) explains the alert rules and the dashboard.

| Name | Description | Labels |
|---|---|---|
${rows.join("\n")}
`;
}

test.each([
  ["findings.md", findingsPage],
  ["metrics.md", metricsPage],
  ["site-file.md", siteFilePage],
])("%s is up to date", (name, make) => {
  const path = new URL(`../../../docs/reference/${name}`, import.meta.url);
  if (process.env["OVNHA_UPDATE"] === "1") writeFileSync(path, make());
  expect(readFileSync(path, "utf8")).toBe(make());
});
