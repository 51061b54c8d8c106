/** The exit code, the last lines and the title of the page agree with all that is printed. */
import { assess } from "@ovnha/cluster/core";
import { diagnose } from "@ovnha/cluster/internal";
import { symptomsOf } from "@ovnha/operations/internal";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { conclude, printConclusion, type Report } from "../../src/report/conclusion.ts";
import { printHeadline } from "../../src/report/headline.ts";
import { printStatus } from "../../src/report/render.ts";
import { statusPage } from "../../src/page/status-page.ts";
import { fakeTerminal } from "../support/terminal.ts";

const notice = fc.record({
  code: fc.constantFrom("northd-down", "write-failed", "content-differs", "backup-stale"),
  severity: fc.constantFrom("info", "warning", "critical"),
  text: fc.constant("Text."),
  remedy: fc.constant("Remedy."),
  command: fc.constant("true"),
});
const next = fc.constantFrom(undefined, { commands: ["ovnha doctor"] });

test("for any members that are down and any notices", async () => {
  const property = fc.property(
    fc.subarray([1, 2, 3]),
    fc.array(notice, { maxLength: 3 }),
    next,
    (dead, notices, step) => {
      const cluster = new SampleCluster(3);
      for (const index of dead) cluster.kill(index);
      const observation = cluster.observation();
      const found = notices.map((each) => ({ ...each, command: [] }));
      const report = { ...diagnose(assess(observation), found, false), notices, operations: [] };
      const conclusion = conclude(report, step);
      const terminal = fakeTerminal({ columns: 500 });
      printStatus(terminal, observation, report.verdict);
      printConclusion(terminal, report, conclusion, "in 3 samples.");
      const text = terminal.text();
      const shown = [...text.matchAll(/^(?:OVN_\w+ {2})?(ok|warning|critical|unknown) /gim)].map(([, word = ""]) =>
        ["ok", "warning", "critical", "unknown"].indexOf(word.toLowerCase()),
      );
      expect(conclusion.code).toBe(Math.max(...shown));
      const last = text.trimEnd().split("\n").at(-1) ?? "";
      expect(/^(Nothing is wrong|The databases work)/.test(last)).toBe(conclusion.code === 0);
      expect(last.startsWith("Nothing is wrong")).toBe(dead.length + notices.length === 0);
      const page = statusPage({ ...report, source: "", observation, commands: [] });
      expect(page).toContain(`<title>${["ok", "warning", "CRITICAL", "unknown"][conclusion.code]}:`);
    },
  );
  await fc.assert(property, { seed: 25, numRuns: 150 });
});

test("a site with an unconfirmed or unrecognized error is not called faultless", () => {
  const headlineOf = (logText: string, logErrors: Report["logErrors"] = []) => {
    const cluster = new SampleCluster(3);
    Object.assign(cluster.at(2), { logText });
    const verdict = assess(cluster.observation());
    return conclude({ health: verdict.health, verdict, notices: [], operations: [], logErrors }).headline;
  };
  const unrecognized = { database: "OVN_Southbound", member: "node2", count: 1, kinds: [{ text: "new", count: 1 }] };
  expect(headlineOf("")).toBe("Nothing is wrong");
  expect(headlineOf("", [unrecognized])).toBe("The databases work");
  expect(headlineOf("error reading 300 bytes starting at offset 9000: End of file")).toBe("The databases work");
});

function reportWith(...found: Pick<Report["notices"][number], "code" | "severity">[]): Report {
  const notices = found.map((each) => ({ ...each, text: "Text.", remedy: "Remedy.", command: "" }));
  const health = found.some(({ severity }) => severity === "warning") ? "warning" : "ok";
  return { health, verdict: assess(new SampleCluster(3).observation()), notices, operations: [] };
}

test("a site whose backups cannot be written is not called faultless", () => {
  const terminal = fakeTerminal({ columns: 500 });
  printHeadline(terminal, reportWith({ code: "backup-blocked", severity: "info" }));
  expect(terminal.text()).toContain("the databases work, but backups cannot be written");
});

test.each(["info", "warning"] as const)("beside another %s, the last lines name a mass deletion", (severity) => {
  const { text } = conclude(
    reportWith({ code: "backup-stale", severity }, { code: "mass-deletion", severity: "info" }),
  );
  expect(text).toContain("see mass-deletion above");
});

test("a database that looks healthy but has lost its data gets the next command, and that loss is the cause", () => {
  const codes = ["data-replaced", "northd-stale"] as const;
  const report = {
    ...reportWith(...codes.map((code) => ({ code, severity: "critical" as const }))),
    health: "critical" as const,
  };
  expect(conclude(report, { commands: ["ovnha recover"] }).commands).toEqual(["ovnha recover"]);
  expect(symptomsOf(report)).toEqual(["northd-stale"]);
});

test("the operator is not sent to a repair that the keeper is already making", () => {
  const report = { ...reportWith({ code: "data-replaced", severity: "critical" }), health: "critical" as const };
  expect(conclude({ ...report, isKeeperRepairing: true }, { commands: ["ovnha recover"] })).toMatchObject({
    text: expect.stringContaining("wait until the keeper has finished"),
    commands: [],
  });
});
