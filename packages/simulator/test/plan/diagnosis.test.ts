/** The planner and the page start from what the diagnosis reports, on every recorded status. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { explainPaste, parseClusterStatus } from "@ovnha/cluster/core";
import { expect, test } from "vitest";
import { heatMap, liveCluster, planWait, ScenarioError } from "../../src/index.ts";
import { explain } from "../../src/page/paste.ts";

const FIXTURES = join(import.meta.dirname, "../../../cluster/test/fixtures");
const SAMPLES = globSync("{lab,paste,published,states}/*.txt", { cwd: FIXTURES, exclude: ["**/*.server.txt"] }).sort();

const read = (name: string): string => readFileSync(join(FIXTURES, name), "utf8");

/** So short and so lenient that only the state of the cluster can speak against it. */
const HARMLESS = { downMs: 100, wait: 30_000, targetMs: 600_000, how: "exit", seeds: 1, findsWait: false } as const;

test("there are samples", () => expect(SAMPLES.length).toBeGreaterThan(80));

test.each(SAMPLES)("%s", async (name) => {
  const report = explainPaste(read(name));
  const page = explain(read(name));
  const [verdict] = report.verdict.databases;
  if (verdict === undefined || verdict.quorum.configured === 0 || report.statuses.every(({ cut }) => cut)) {
    expect(() => liveCluster(report)).toThrow(ScenarioError);
    expect(page.starts).toEqual([]);
    return;
  }
  if (verdict.findings.some(({ code }) => code === "cluster-id-mismatch")) {
    expect(() => liveCluster(report)).toThrow("different clusters");
    return;
  }
  const { configured, toleranceLeft, voters, state } = verdict.quorum;
  const active = voters.filter(({ liveness }) => liveness !== "silent").length;
  const live = liveCluster(report);
  for (const each of [live, liveCluster(report.observation)]) {
    expect(each).toMatchObject({ active, toleranceLeft });
    expect(each.members + each.ghosts).toBe(configured);
  }
  if (report.statuses.length === 1)
    expect(liveCluster(report.statuses.map(({ status }) => status))).toMatchObject({ active, toleranceLeft });

  const isKnown = verdict.health === "ok" || verdict.health === "warning";
  const hasLeader = report.statuses.some(({ status, cut }) => status.role === "leader" && cut === undefined);
  const isTolerant = toleranceLeft > 0 && (state === "yes" || state === "presumed") && isKnown && hasLeader;
  const { meetsTarget, instead } = await planWait({ ...live, ...HARMLESS });
  expect(meetsTarget).toBe(isTolerant);
  // Only the removal of unresponsive IDs can give the cluster its tolerance back.
  if (!isTolerant && instead !== undefined) expect([instead.kickGhosts, live.members >= 3]).toEqual([true, true]);

  expect(page.lines.join().includes(`tolerates ${toleranceLeft} more`)).toBe(isTolerant);
  for (const { story } of page.starts)
    expect(story.choices).toMatchObject({ members: active, ghosts: configured - active });
});

test("of two databases, the planner gets the one that is worse off", () => {
  const broken = read("lab/lab-write-errors-leader-view.txt").replace("OVN_Northbound", "OVN_Southbound");
  const report = explainPaste(`${read("lab/lab-three-healthy-leader.txt")}\n${broken}`);
  expect(liveCluster(report).database).toBe("OVN_Southbound");
  expect(liveCluster(report, "OVN_Northbound").toleranceLeft).toBe(1);
});

test("a follower's output does not get a plan approved, because it hides a follower that stores nothing", async () => {
  const [follower, leader] = [
    read("lab/lab-write-errors-member-view.txt"),
    read("lab/lab-write-errors-leader-view.txt"),
  ];
  expect(liveCluster(explainPaste(leader)).toleranceLeft).toBe(0);
  const cutLeader = parseClusterStatus(read("lab/lab-three-healthy-leader.txt").replace(/ ms ago\n$/, ""));
  for (const seen of [explainPaste(follower), [parseClusterStatus(follower)], [cutLeader]]) {
    const advice = await planWait({ ...liveCluster(seen), ...HARMLESS });
    expect(advice).toMatchObject({ meetsTarget: false, instead: undefined, steps: [] });
    expect(advice.answer).not.toContain("Repair");
  }
  expect(explain(follower).starts).toEqual([]);
});

test("no table is simulated for a cluster that needs a repair", async () => {
  const live = liveCluster(explainPaste(read("lab/lab-timer-change-pending.txt")));
  await expect(heatMap({ ...live, waits: [5000], downsMs: [1000], seeds: 1 })).rejects.toThrow("Repair the cluster");
});

test.each([
  ["lab/lab-kicked-member.txt", "bad", "has left the cluster"],
  ["lab/lab-not-clustered.txt", "bad", "standalone server"],
  ["lab/lab-three-healthy-follower.txt", "neutral", "Only the leader's complete cluster/status output"],
  ["lab/lab-three-healthy-leader.txt", "good", "tolerates 1 more failure"],
])("the page explains %s", (name, tone, text) => {
  expect(explain(read(name))).toMatchObject({ tone, lines: expect.arrayContaining([expect.stringContaining(text)]) });
});
