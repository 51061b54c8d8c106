/** The table of `ovnha status`. */
import { stripVTControlCharacters } from "node:util";
import { assess, type Observation } from "@ovnha/cluster/core";
import { readStatusAnswer } from "@ovnha/cluster/internal/core";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { LAB_SAMPLES } from "@ovnha/testkit/status-samples";

import { describe, expect, it } from "vitest";
import { renderFinding, renderStatus } from "../../src/report/render.ts";
import { screenText } from "../../src/cluster/watch.ts";
import { fakeTerminal } from "../support/terminal.ts";
import { wrap } from "../../src/terminal/wrap.ts";

function observationOf(name: string): Observation {
  const text = LAB_SAMPLES.find((sample) => sample.name === name)?.text;
  if (text === undefined) throw new Error(`no sample ${name}`);
  const when = { via: "/run/ovn/ovnnb_db.ctl", atMs: 2, tookMs: 1 };
  const status = { ok: true as const, value: readStatusAnswer(text), ...when };
  const members = [{ member: "ovn1", asked: {}, status }];
  return { startedMs: 0, endedMs: 2, databases: [{ database: "OVN_Northbound", members }] };
}

const shown = (name: string, terminal = fakeTerminal()): string => {
  const observation = observationOf(name);
  return renderStatus(terminal, observation, assess(observation));
};

describe("the table of status", () => {
  it("shows every sample of the laboratory, and what the leader knows about the others", () => {
    for (const { name } of LAB_SAMPLES) expect(shown(name)).toMatch(/^OVN_Northbound {2}\S/);
    const lines = shown("lab-three-one-down-leader").split("\n");
    expect(lines.find((line) => line.includes("(unnamed)") && line.includes("ee69"))).toMatch(
      /\(unnamed\) +no contact +ee69 +1 +4\.1 s/,
    );
    expect(shown("lab-joining-remotes-down")).toContain("joining");
    expect(shown("lab-kicked-member")).toContain("not in the cluster");
    expect(shown("lab-not-clustered")).toContain("not clustered");
  });

  it("shows of a member that does not answer what the others know about it", () => {
    const observation = new SampleCluster(3).kill(3).observation();
    const lines = renderStatus(fakeTerminal(), observation, assess(observation)).split("\n");
    expect(lines.filter((line) => line.startsWith("  node3"))).toEqual([
      expect.stringMatching(/^ {2}node3 +no answer +3333 +0 +9\.0 s$/),
      expect.stringMatching(/^ {2}node3 +tcp:10\.0\.0\.3:6643 +_Server: UNREACHABLE, control: UNREACHABLE$/),
    ]);
    expect(lines.filter((line) => /^ {2}(member|node)/.test(line) && line.length > 80)).toEqual([]);
    expect(lines.join()).not.toContain("(unnamed)");
  });

  it("fits 80 columns without losing a word outside of the table, and leaves columns out only there", () => {
    const observation = new SampleCluster(3).kill(3).observation();
    const render = (options: Parameters<typeof fakeTerminal>[0]): string => {
      const terminal = fakeTerminal({ ...options, environment: { NO_COLOR: "1" } });
      return wrap(terminal, renderStatus(terminal, observation, assess(observation)));
    };
    const narrow = render({ isTerminal: true });
    const words = (text: string): string[] =>
      text
        .split("\n")
        .filter((line) => !/^ {2}(member|node)/.test(line))
        .join(" ")
        .split(/\s+/);
    expect(words(narrow)).toEqual(words(render({})));
    expect(narrow.split("\n").filter((line) => stripVTControlCharacters(line).length > 80)).toEqual([]);
    expect(narrow).not.toContain("reached via");
    expect(narrow).toContain("behind");
    expect(render({ columns: 40 })).toContain("reached via");
  });

  it("shows control characters and line breaks of a server's text", () => {
    const text = "gone\nOVN_Northbound  ok\u001B[2K";
    const evidence = [{ member: "ovn1", source: "log" as const, text }];
    const [finding] = assess(new SampleCluster(3).kill(3).observation()).databases[0]?.findings ?? [];
    expect(renderFinding(fakeTerminal(), { ...finding!, evidence })).toContain(
      "ovn1, log: gone\\nOVN_Northbound  ok\\u001B[2K\n",
    );
  });

  it("shows the top of what is too long for the screen, as the terminal breaks its lines", () => {
    const atMs = Date.parse("2026-01-02T03:04:05.678Z");
    const text = "head\n0123456789 ABCDEF\nthree\nfour\n";
    const on = (rows: number, columns = 80): string =>
      screenText(fakeTerminal({ isTerminal: true, rows, columns, environment: { NO_COLOR: "1" } }), atMs, text);
    expect(on(7)).toBe(`${text}\n03:04:05 UTC, press q to quit`);
    expect(on(6)).toBe("head\n0123456789 ABCDEF\n… 2 more lines (see ovnha status)\n\n03:04:05 UTC, press q to quit");
    expect(on(7, 12)).toContain("head\n0123456789\n  ABCDEF\n… 2 more lines");
    expect(on(1)).toContain("head\n… 3 more lines");
  });
});
