/** During an outage, the risk and the next command appear once each. */
import { assess, type Verdict } from "@ovnha/cluster/core";
import { FINDINGS } from "@ovnha/cluster/internal/core";
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, it } from "vitest";
import { adviceOf, advised, withRemedyOf } from "@ovnha/cluster/internal";
import { SEE_RECOVERY, shortenForRecovery } from "../../src/report/outage.ts";

const down = assess(new SampleCluster(3).kill(2).kill(3).observation());
const LOST = adviceOf(FINDINGS["content-lost"]);
const lost: Verdict = {
  ...down,
  databases: down.databases.map((each) => ({ ...each, findings: each.findings.map((one) => withRemedyOf(one, LOST)) })),
};
const partsIn = ({ databases }: Verdict) => databases.flatMap(({ findings }) => findings.flatMap(adviceOf));

it("findings leave the command to the conclusion, and keep their warnings", () => {
  const [before, after] = [partsIn(down), partsIn(shortenForRecovery(down, []).verdict)];
  expect(before.map(({ command }) => command?.name)).toContain("recover");
  expect(after.map(({ command }) => command?.name)).not.toContain("recover");
  expect(after.map(({ protects }) => protects)).toContain("data");
});

it("a finding refers to the recovery before it offers to accept a loss", () => {
  const parts = partsIn(shortenForRecovery(lost, []).verdict);
  expect(parts[0]).toEqual(SEE_RECOVERY);
  expect(parts.map(({ command }) => command?.name)).not.toContain("recover");
});

it("a risk that several findings share is shown once", () => {
  const { verdict, risks } = shortenForRecovery(lost, []);
  expect(risks).toHaveLength(1);
  expect(partsIn(verdict).filter(({ protects, needs }) => protects === "traffic" || needs === "no-backup")).toEqual([]);
});

it("a remedy that a task quotes is shown only there", () => {
  const { verdict, risks } = shortenForRecovery(lost, [{ code: "NOT_HEALTHY", text: "lost", ...advised(LOST) }]);
  expect([partsIn(verdict), risks]).toEqual([[], []]);
});
