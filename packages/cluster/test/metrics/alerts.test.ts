import { spawnSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { hasProgram } from "@ovnha/testkit/prometheus";
import { describe, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { FINDINGS } from "../../src/findings/index.ts";
import { METRICS } from "../../src/metrics/exposition.ts";
import { NOTICES } from "../../src/notices/notices.ts";
import { CASES } from "./alert-cases.ts";
import { PAGES } from "./repository.ts";

const FILE = fileURLToPath(new URL("../../alerts/ovn-cluster.rules.yaml", import.meta.url));
const PROMTOOL = hasProgram("promtool");

/** These are about the exporter itself, which doctor does not know. */
const OF_EXPORTER = ["OvnClusterNotObserved", "OvnExporterDown"];

type Rule = {
  alert: string;
  for?: string;
  expr: string;
  labels: Record<string, string>;
  annotations: Record<string, string>;
};

function promtool(...args: readonly string[]): { status: number | null; output: string } {
  const { status, stdout, stderr } = spawnSync("promtool", args, { encoding: "utf8" });
  return { status, output: `${stdout}${stderr}` };
}

function anchorsOf(page: string): string[] {
  const headings =
    readFileSync(new URL(`../../../../docs/${page}`, import.meta.url), "utf8").match(/(?<=^#+ ).*/gm) ?? [];
  return headings.map((heading) => heading.toLowerCase().replaceAll("`", "").replaceAll(" ", "-"));
}

describe("the alert rules", () => {
  const { groups } = parse(readFileSync(FILE, "utf8")) as { groups: { rules: Rule[] }[] };
  const rules = groups.flatMap((group) => group.rules);

  it("each have a name, a severity, a command and words", () => {
    expect(new Set(rules.map(({ alert }) => alert)).size).toBe(rules.length);
    for (const { alert, labels, annotations } of rules) {
      expect(Object.keys(labels), alert).toEqual(["severity", "command"]);
      expect(labels["severity"], alert).toMatch(/^(warning|critical|\{\{.*\}\})$/);
      expect(Object.keys(annotations), alert).toEqual(["summary", "description", "runbook_url"]);
    }
  });

  it("link to a page and a heading that exist", () => {
    for (const { alert, annotations } of rules) {
      const url = annotations["runbook_url"] ?? "";
      expect(url.slice(0, PAGES.length), alert).toBe(PAGES);
      const [page = "", anchor] = url.slice(PAGES.length).split("#");
      const wanted = anchor === "{{ $labels.code }}" ? Object.keys(FINDINGS) : [anchor];
      expect(anchorsOf(page), alert).toEqual(expect.arrayContaining(wanted));
    }
  });

  it("each report a finding or a notice of doctor", () => {
    const ofNotices = NOTICES.flatMap(({ alerts = {} }) => Object.keys(alerts));
    for (const { alert, expr, annotations } of rules) {
      if (OF_EXPORTER.includes(alert) || ofNotices.includes(alert) || /^ovn_(notice|cluster_finding)\{/.test(expr))
        continue;
      expect(Object.keys(FINDINGS), alert).toContain(annotations["runbook_url"]?.split("#")[1]);
    }
  });

  it("cover every notice, with the limits of its definition", () => {
    const general = /code=~"(.*)"/.exec(rules.find(({ alert }) => alert === "OvnNotice")?.expr ?? "")?.[1];
    const without = NOTICES.filter(({ alerts }) => alerts === undefined).map(({ code }) => code);
    expect(general?.split("|").sort()).toEqual(without.sort());
    for (const [name, parts] of NOTICES.flatMap(({ alerts = {} }) => Object.entries(alerts))) {
      const rule = rules.find(({ alert }) => alert === name);
      expect(rule, name).toBeDefined();
      const words = `${rule?.expr} for: ${rule?.for} ${rule?.labels["severity"]} `;
      // A limit of 300 must not pass for one of 3000.
      for (const part of parts) expect(words.split(part)[1], `${name}: ${part}`).toMatch(/^\D/);
    }
  });

  it("name only metrics that exist", () => {
    const names = METRICS.map(({ name }) => name);
    for (const { alert, expr } of rules)
      for (const name of expr.match(/\bovn_\w+/g) ?? []) expect(names, alert).toContain(name);
  });

  it("do not print the remainder of a division as the number of members", () => {
    const { annotations } = rules.find(({ alert }) => alert === "OvnClusterEvenMembers")!;
    expect(JSON.stringify(annotations)).not.toContain("$value");
  });

  it("each have a case in which they fire", () => {
    expect(new Set(CASES.flatMap(({ firing }) => firing))).toEqual(new Set(rules.map(({ alert }) => alert)));
  });

  it.skipIf(!PROMTOOL)("are accepted by promtool", () => {
    expect(promtool("check", "rules", FILE)).toEqual({
      status: 0,
      output: expect.stringContaining(`${rules.length} rules found`),
    });
  });

  it.skipIf(!PROMTOOL)("fire in their cases, and no other rule does", () => {
    const tests = CASES.map(({ name, series, at, firing }) => ({
      name,
      interval: "1m",
      input_series: Object.entries(series).map(([each, value]) => ({
        series: each,
        values: typeof value === "number" ? `${value}x40` : value,
      })),
      promql_expr_test: [
        {
          expr: 'group by (alertname) (ALERTS{alertstate="firing"})',
          eval_time: at,
          exp_samples: firing.map((alert) => ({ labels: `{alertname="${alert}"}`, value: 1 })),
        },
      ],
    }));
    const folder = temporaryFolder();
    onTestFinished(() => removeFolder(folder));
    const path = join(folder, "cases.json");
    // Evaluating long cases every 5 s would take too long.
    for (const [interval, unit] of [
      ["5s", "s"],
      ["1m", "m"],
    ] as const) {
      const own = tests.filter((test) => test.promql_expr_test[0]?.eval_time.endsWith(unit));
      writeFileSync(path, JSON.stringify({ rule_files: [FILE], evaluation_interval: interval, tests: own }));
      expect(promtool("test", "rules", path)).toEqual({ status: 0, output: expect.stringContaining("SUCCESS") });
    }
  });
});
