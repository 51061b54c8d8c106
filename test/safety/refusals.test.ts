/** If another command sends the reader to `ovnha doctor`, then `doctor` names the cause. */
import { assess, type Observation, track } from "../../packages/cluster/src/core.ts";
import { FINDINGS, noticesOf } from "../../packages/cluster/src/internal-core.ts";
import { NOTICES, parseSite } from "../../packages/cluster/src/internal.ts";
import type { ProtectionCheck } from "../../packages/operations/src/index.ts";
import { gate, gateObstacles } from "../../packages/operations/src/internal.ts";
import { AT_MS, SampleCluster } from "../../packages/testkit/src/sample-cluster.ts";
import { expect, test } from "vitest";
import { CASES } from "../../packages/cluster/test/findings/cases.ts";
import { withReleases } from "../../packages/cluster/test/findings/start-cases.ts";
import { needsDoctor } from "../../packages/cli/src/cluster/gate.ts";
import { printUnchecked } from "../../packages/cli/src/report/unchecked.ts";
import { printProtection } from "../../packages/cli/src/report/unprotected.ts";
import { fakeTerminal } from "../../packages/cli/test/support/terminal.ts";
import { CAUSES } from "./refusal-causes.ts";
import { codesOf, OF_BACKUP, OF_CHECK_DIRS, OF_GATE } from "./refusals.ts";

test("every counterpart exists, and the gate sends nobody to doctor for a reason without one", () => {
  const known: string[] = [...Object.keys(FINDINGS), ...NOTICES.map(({ code }) => code)];
  const named = [OF_GATE, OF_CHECK_DIRS, OF_BACKUP].flatMap((table) => Object.values(table).flatMap(codesOf));
  expect(named.filter((code) => !known.includes(code))).toEqual([]);
  const without = (Object.keys(OF_GATE) as (keyof typeof OF_GATE)[]).filter(
    (code) => codesOf(OF_GATE[code]).length === 0,
  );
  expect(without.filter((code) => needsDoctor({ code, database: "", text: "" }))).toEqual([]);
});

test("the long test causes every finding of the directory check that doctor must repeat", () => {
  const repeated = Object.entries(OF_CHECK_DIRS).filter(([, counterpart]) => codesOf(counterpart).length > 0);
  const caused = Object.entries(CAUSES).filter(([, causes]) => Object.keys(causes).length > 0);
  expect(new Set(caused.map(([code]) => code))).toEqual(new Set(repeated.map(([code]) => code)));
});

const FAULTS = [
  ...CASES,
  { code: "an unlisted voter", make: (built: SampleCluster) => void built.members.pop() },
  { code: "no file", make: (built: SampleCluster) => void built.disk(2, { process: "running" }) },
].map((each) => [each.code, { size: 3, expected: undefined, ...each }] as const);

test.each(FAULTS)(
  "with %s, each reason for which the gate names doctor is a finding",
  (_, { make, size, expected }) => {
    const built = new SampleCluster(size);
    make(built);
    const at = (second: number): Observation => built.observation(AT_MS + second * 1_000);
    const { history } = track(track(undefined, at(0), { expected }).history, at(1), { expected });
    const judged = { observation: at(2), verdict: track(history, at(2), { expected }).verdict };
    const notices = noticesOf({ ...judged, restartObstacles: gateObstacles(judged, expected), duration: String });
    const codes: string[] = [...judged.verdict.databases.flatMap(({ findings }) => findings), ...notices].map(
      ({ code }) => code,
    );
    const reasons = built.members.flatMap(
      ({ member }) => gate(at(2), { member, previous: at(0), settleMs: 0, history, expected }).reasons,
    );
    const unexplained = reasons.filter(needsDoctor).filter(({ code, finding }) => {
      const counterparts = finding !== undefined || code === "FINDING" ? [finding ?? ""] : codesOf(OF_GATE[code]);
      return !counterparts.some((each) => codes.includes(each));
    });
    expect([...new Set(unexplained.map(({ code, text }) => `${code}: ${text}`))], `doctor has ${codes}`).toEqual([]);
  },
);

test("doctor repeats the gate's objection to followers of different versions", () => {
  const observation = withReleases(new SampleCluster(3), ["3.1.0", "3.1.0", "3.5.0"]).observation();
  const { text = "missing" } = gate(observation).reasons.find(({ code }) => code === "MIXED_RELEASES") ?? {};
  expect(gateObstacles({ observation, verdict: assess(observation) }, undefined)).toMatchObject([
    { text: expect.stringContaining(text) },
  ]);
});

test("a missing backup does not hide why the gate is shut", () => {
  const built = new SampleCluster(3);
  built.members.pop();
  const observation = built.observation();
  const judged = { observation, verdict: assess(observation) };
  const backups = [{ database: "OVN_Northbound", ageMaxMs: 86_400_000, last: undefined, earlier: [] }];
  const restartObstacles = gateObstacles(judged, undefined);
  expect(noticesOf({ ...judged, backups, restartObstacles, duration: String })).toMatchObject([
    { code: "backup-stale", severity: "warning" },
    { code: "restart-unsafe" },
  ]);
});

test("doctor repeats the gate's objection to two quick exits, which are no crash loop yet", () => {
  const observation = new SampleCluster(3).observation();
  const logText = [30_000, 20_000, 10_000]
    .map((agoMs) => `${new Date(AT_MS - agoMs).toISOString()}|00001|vlog|INFO|opened log file /var/log/nb.log\n`)
    .join("");
  Object.assign(observation.databases[0]?.members[1] ?? {}, { logText });
  const { text = "missing" } = gate(observation).reasons.find(({ code }) => code === "CRASHING") ?? {};
  expect(gateObstacles({ observation, verdict: assess(observation) }, undefined)).toMatchObject([
    { text: expect.stringContaining(text) },
  ]);
});

test("doctor says how to make each check that it could not make", () => {
  const site = parseSite("profile: kube-ovn\nmembers: [{ name: m1, address: 10.0.0.1 }]\n", "site.yaml");
  const terminal = fakeTerminal({ columns: 500 });
  const unchecked = [
    { what: "directories", members: ["m1"], paths: ["/etc/cni/net.d"] },
    { what: "pods", members: ["m1"] },
  ] as const;
  printUnchecked(terminal, site, { unchecked }, {});
  expect(terminal.text()).toContain("/etc/cni/net.d");
  expect(terminal.text().match(/`ovnha [^`]+`/g)).toEqual(["`ovnha backup check-dirs --no-remember`", "`ovnha gate`"]);
});

test.each(["stopped", "needs-person", "proposing"])("doctor repeats why the keeper is %s", (state) => {
  const observation = new SampleCluster(3).observation();
  const keeper = { atMs: AT_MS, state, text: "the daily limit is reached", actionsToday: 3, actionsPerDay: 3 };
  const notices = noticesOf({ observation, verdict: assess(observation), keeper, duration: String });
  expect(notices).toMatchObject([{ text: expect.stringContaining(keeper.text) }]);
  // A repair has ended the fault, and no keeper runs that could say so.
  const exited = { ...keeper, hasExited: true };
  expect(noticesOf({ observation, verdict: assess(observation), keeper: exited, duration: String })).toEqual([]);
});

test("doctor prints every warning, failure and obstacle of protect --check", () => {
  const texts: Record<NonNullable<ProtectionCheck["warnings"]>[number]["code"], string> = {
    "alerts-undelivered": "Deliveries fail.",
    "backups-on-member": "The backups are on a member.",
    "no-alerts": "No alerts are sent.",
    "older-version": "The services are older.",
  };
  const check: ProtectionCheck = {
    state: "unprotected",
    parts: [{ name: "disk-guards", state: "failing", text: "A guard has crashed." }],
    backups: "unknown",
    repair: { wouldRestore: false, isBlocked: true, reasons: ["it has reached its limit"] },
    warnings: (Object.keys(texts) as (keyof typeof texts)[]).map((code) => ({ code, text: texts[code] })),
    unprotected: [],
  };
  const terminal = fakeTerminal({ columns: 500 });
  printProtection(terminal, check, [], {});
  for (const text of [...Object.values(texts), "A guard has crashed.", "it has reached its limit"])
    expect(terminal.text()).toContain(text);
});
