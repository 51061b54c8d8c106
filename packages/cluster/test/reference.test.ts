/** The reference pages are made from the definitions. `OVNHA_UPDATE=1` writes them. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { AREAS, FINDINGS } from "../src/core.ts";
import { METRICS } from "../src/metrics.ts";
import { NOTICES } from "../src/notices/notices.ts";
import { siteFilePage } from "./site/reference-page.ts";

const HEADINGS: Readonly<Record<(typeof AREAS)[number], string>> = {
  quorum: "Quorum",
  leader: "Leader and elections",
  members: "Members and their connections",
  identity: "Clusters, servers and their ids",
  joining: "Joining and leaving",
  storage: "Disks and files",
  clients: "Clients and answers",
};

const HINT = ". From the log alone it is a [hint](../operate/restarts.md#errors-caused-by-port-scans).";

function findingsPage(): string {
  const sections = AREAS.map((area) => {
    const own = Object.values(FINDINGS).filter((finding) => finding.area === area);
    const parts = own.map(({ code, severity, title, explanation, remedy, sources, sightings, log }) => {
      const seen = sightings === 1 ? "" : ` It is confirmed after ${sightings} observations in a row.`;
      const before =
        remedy.untilConfirmed === undefined
          ? ""
          : `\n- **Until two independent sources agree**: ${remedy.untilConfirmed}`;
      return `### \`${code}\`\n\n**${severity}**: ${title}. ${explanation}${seen}\n\n- **Remedy** (${remedy.kind}): ${remedy.text}${before}\n- **Seen in**: ${sources.join(", ")}${log?.causedBy === "anyone" ? HINT : ""}\n`;
    });
    return `## ${HEADINGS[area]}\n\n${parts.join("\n")}`;
  });
  const notices = NOTICES.map(({ code, severity, title, explanation, remedy, alerts = { OvnNotice: [] } }) => {
    const names = Object.keys(alerts).join(", ");
    return `### \`${code}\`\n\n**${severity}**: ${title}. ${explanation}\n\n- **Remedy**: ${remedy}\n- **Alert**: ${names}\n`;
  });
  const about = "These are under `notices` in JSON, and in the metric `ovn_notice`.";
  sections.push(`## ovn-northd, chassis and upkeep\n\n${about}\n\n${notices.join("\n")}`);
  return `# Findings

Each finding has a stable code, which \`Finding.code\`, the metric \`ovn_cluster_finding\` and the command line use.
A remedy names the \`ovnha\` command that carries it out, and \`ovnha doctor\` adds your site options to that command.
Where the repair lies outside the databases, such as a network, a disk, a certificate or an upgrade, the remedy says that a person must decide.
This page is generated from \`packages/cluster/src/findings/\` and \`packages/cluster/src/notices/\`.

${sections.join("\n")}`;
}

function metricsPage(): string {
  const rows = METRICS.map(({ name, help, labels }) => `| \`${name}\` | ${help} | ${labels.join(", ")} |`);
  return `# Metrics

\`ovnha metrics\` and \`expose\` of \`@ovnha/ovsdb/cluster/metrics\` give these. All are gauges.
This page is generated from \`packages/cluster/src/metrics/\`. [Monitoring](../operate/monitoring.md) explains the alert rules and the dashboard.

| name | meaning | labels |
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
