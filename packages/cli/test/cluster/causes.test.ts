/** One cause is one finding in the text and on the page. */
import { assess, type Finding, type FindingCode } from "@ovnha/cluster/core";
import { FINDINGS, groupByCause } from "@ovnha/cluster/internal/core";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { renderStatus } from "../../src/report/render.ts";
import { statusPage } from "../../src/page/status-page.ts";
import { fakeTerminal } from "../support/terminal.ts";

function finding(code: FindingCode, members: readonly string[] = [], isConfirmed = true): Finding {
  const { severity, title, remedy } = FINDINGS[code];
  return {
    ...{ code, severity, title, members, isConfirmed, database: "OVN_Northbound" },
    ...{ servers: [], evidence: [], witnesses: [], sinceMs: 0, sightings: 1, sightingsNeeded: 1 },
    remedy: { ...remedy, isDestructive: false, isIrreversible: false },
  };
}
const outline = (findings: readonly Finding[]): string[] =>
  groupByCause(findings).map(
    ({ finding: { code, members }, consequences }) => `${code} ${members} +${consequences.length}`,
  );

it("two wiped members are one finding, which keeps the remedy of the lost quorum", () => {
  const built = new SampleCluster(3).kill(2).kill(3).disk(2, { process: "stopped" }).disk(3, { process: "stopped" });
  const observation = built.observation();
  const verdict = assess(observation);
  const findings = verdict.databases[0]?.findings ?? [];
  const text = renderStatus(fakeTerminal(), observation, verdict);
  const page = statusPage({
    source: "",
    observation,
    verdict,
    health: verdict.health,
    operations: [],
    notices: [],
    commands: [],
  });
  expect(findings.length).toBeGreaterThan(4);
  expect(text.match(/^ {2}(critical|warning|info) .*/gm)).toEqual([
    expect.stringMatching(/file-missing.*\(node2, node3\)/),
  ]);
  expect(page.match(/<article class="\w+"/g)).toEqual(['<article class="critical"']);
  for (const shown of [text, page]) {
    for (const { code } of findings) expect(shown).toContain(code);
    expect(shown).toContain("in a safe order");
  }
});

it("a second cluster is one finding", () => {
  const findings = [
    ...[finding("no-quorum"), finding("no-leader"), finding("cluster-id-mismatch", ["a", "b"])],
    ...[
      finding("foreign-server-at-address", ["a"]),
      finding("foreign-server-at-address", ["b"]),
      finding("missing-members"),
    ],
  ];
  expect(outline(findings)).toEqual(["cluster-id-mismatch a,b +4"]);
});

it("a cause explains nothing about another member, and nothing before it is confirmed", () => {
  expect(outline([finding("file-missing", ["a"]), finding("peer-down", ["a"]), finding("peer-down", ["b"])])).toEqual([
    "file-missing a +1",
    "peer-down b +0",
  ]);
  expect(outline([finding("no-quorum"), finding("network-split", [], false)])).toHaveLength(2);
});

it("no finding and no member is left out", async () => {
  const codes = fc.constantFrom(...(Object.keys(FINDINGS) as FindingCode[]));
  const any = fc.tuple(codes, fc.subarray(["a", "b", "c"]), fc.boolean()).map((parts) => finding(...parts));
  const facts = (findings: readonly Finding[]): Set<string> =>
    new Set(findings.flatMap(({ code, members }) => [code, ...members.map((member) => `${code} ${member}`)]));
  const property = fc.property(fc.array(any, { minLength: 40, maxLength: 80 }), (findings) => {
    const shown = groupByCause(findings).flatMap((cause) => [cause.finding, ...cause.consequences]);
    expect(facts(shown)).toEqual(facts(findings));
  });
  await fc.assert(property, { seed: 1 });
});
