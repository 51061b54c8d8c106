/** The files of a restore that was undone or abandoned stay on the members. They must not outrank the cluster that has stayed in use. */
import { describe, expect, test } from "vitest";
import type { PlanRecord } from "../../src/plan/record.ts";
import type { SourceFacts } from "../../src/survey/facts.ts";
import { Lineage } from "../../src/survey/lineage.ts";
import { situationsOf } from "../../src/survey/situation.ts";
import type { ClusterFacts } from "../../src/survey/survey.ts";
import { CLUSTER, idOf, NB, OTHER, observed, SB, State } from "../rehearse/states.ts";
import { aside, both, NEXT, record, remembers, site, spares, surveyOf } from "./surveys.ts";

const EARLIER = idOf(500);

interface Restore {
  stage: PlanRecord["stage"];
  from: string[];
  backup: string | undefined;
  ownRows?: number;
  known?: string;
  /** The state of Southbound, if it differs from that of Northbound. */
  southbound?: (state: State) => State;
  backups?: SourceFacts[];
  /** When the accidental Northbound appears to have been created. */
  northboundMs?: number;
  /** What the restore was to replace in Northbound, if that differs from `from`. */
  northboundFrom?: string[];
}

const young = (totalRows: number, bornMs: number): ClusterFacts => ({
  totalRows,
  bornMs,
  began: "empty",
  lastWriteMs: 0,
  written: [],
});

/** Identifies the clusters after a restore has prepared NEXT, with 420 rows, to replace the clusters `from`. */
function identified(state: (state: State) => State, options: Restore) {
  const { stage, from, backup, ownRows = 450, known, southbound = state, backups = [] } = options;
  const { northboundMs = -100_000, northboundFrom = from } = options;
  const source = { name: "backup", clusterId: backup };
  const successions = [
    { database: "nb", from: northboundFrom, to: NEXT, source },
    { database: "sb", from, to: NEXT, source },
  ] as const;
  const restored: ClusterFacts = { totalRows: 420, bornMs: 0, began: "with rows", lastWriteMs: 0, written: [] };
  const clusters = (accidentRows: number, accidentMs: number) => ({
    [CLUSTER]: young(ownRows, -600_000),
    [OTHER]: young(accidentRows, accidentMs),
    [NEXT]: restored,
  });
  const restore = record(stage, { kind: "restore", successions });
  // A restore that has stopped the servers stays unfinished until a recovery starts them again.
  const restart = record("done", { plan: "0000bbbb", successions: [], supersedes: [restore.plan] });
  const survey = surveyOf(state, {
    observation: observed(state(new State(3, NB)), southbound(new State(3, SB))),
    hosts: { records: stage === "stopped" ? [restart, restore] : [restore] },
    setAside: aside("ready", { cid: NEXT, takenMs: 0 }),
    backups,
    history: known === undefined ? undefined : remembers(known),
    // The chassis can write to a new Southbound before any client writes to the new Northbound.
    clusters: { nb: clusters(2, northboundMs), sb: clusters(240, -120_000) },
    rows: both({ [CLUSTER]: ownRows, [OTHER]: 2, [NEXT]: 420 }),
  });
  const [nb, sb] = situationsOf(site, survey.observation, survey);
  return { nb, sb };
}

describe.each(["undone", "prepared", "stopped"] as const)("after a restore that ended as %s", (stage) => {
  const foundingStory = (state: State) => state.cluster(CLUSTER, [1, 2, 3], 500).cluster(OTHER, [1, 2], 30);
  const afterFoundingStory = (restore: Omit<Restore, "stage">) =>
    identified(foundingStory, { stage, known: CLUSTER, ...restore });

  test.each([
    { backup: CLUSTER, from: [CLUSTER], when: "of its own backup came before the wipe" },
    { backup: EARLIER, from: [CLUSTER, EARLIER], when: "of another cluster's backup came before the wipe" },
    { backup: undefined, from: [OTHER, CLUSTER], when: "of a standalone backup came after the wipe" },
  ])("a young surviving Southbound is the site's own, if the restore $when", ({ backup, from }) => {
    const { sb } = afterFoundingStory({ backup, from });
    expect([sb?.clusterId, sb?.accidental]).toEqual([CLUSTER, [OTHER]]);
  });

  test("a cluster with a small part of the rows of another cluster's backup is the site's own", () => {
    const { sb } = afterFoundingStory({ backup: EARLIER, from: [CLUSTER, EARLIER], ownRows: 100 });
    expect(sb?.clusterId).toBe(CLUSTER);
  });

  test.each(["nb", "sb"] as const)(
    "[%s] a cluster with a small part of its own backup's rows is the site's own",
    (key) => {
      expect(afterFoundingStory({ backup: CLUSTER, from: [CLUSTER], ownRows: 100 })[key]?.clusterId).toBe(CLUSTER);
    },
  );

  test("its files do not displace the only cluster, however small that is", () => {
    const wiped = (state: State) => state.cluster(OTHER, [1, 2, 3], 30);
    const { nb, sb } = identified(wiped, { stage, from: [OTHER], backup: undefined });
    expect([nb?.clusterId, nb?.accidental, sb?.clusterId, sb?.accidental]).toEqual([OTHER, [], OTHER, []]);
  });

  describe.each([
    { on: "all members", southbound: (state: State) => state.cluster(CLUSTER, [1, 2, 3], 500) },
    { on: "one member", southbound: foundingStory },
  ])("a Southbound that survives on $on is the site's own", ({ southbound }) => {
    test.each([
      { when: "after the restore", loss: {} },
      { when: "before the restore", loss: { northboundFrom: [CLUSTER, OTHER] } },
      // The age of a compacted file is that of its lock file, which the removal of the database file leaves behind.
      { when: "and kept its lock file", loss: { northboundMs: -599_000, backups: spares({ takenMs: -599_500 }) } },
    ])("if only Northbound was lost there $when", ({ loss }) => {
      const wiped = (state: State) => state.cluster(OTHER, [1, 2, 3], 30);
      const backups = spares({ takenMs: -200_000 });
      const restore = { stage, from: [CLUSTER], backup: undefined };
      const { nb, sb } = identified(wiped, { ...restore, known: CLUSTER, southbound, backups, ...loss });
      expect(nb?.accidental).toEqual([OTHER]);
      expect(sb?.clusterId).toBe(CLUSTER);
    });
  });
});

test("after an undone repair, a refilled Southbound is still an accident beside the original that has a leader", () => {
  const split = (state: State) => state.cluster(CLUSTER, [1, 2, 3], 500).cluster(OTHER, [1], 30);
  const successions = (["nb", "sb"] as const).map((database) => ({ database, from: [OTHER], to: CLUSTER }));
  const clusters = (rows: number, bornMs: number) => ({
    [CLUSTER]: young(450, -600_000),
    [OTHER]: young(rows, bornMs),
  });
  const survey = surveyOf(split, {
    hosts: { records: [record("undone", { successions })] },
    clusters: { nb: clusters(2, -30_000), sb: clusters(240, -120_000) },
    rows: both({ [CLUSTER]: 450, [OTHER]: 2 }),
  });
  const [nb, sb] = situationsOf(site, survey.observation, survey);
  expect([nb?.accidental, sb?.accidental]).toEqual([[OTHER], [OTHER]]);
});

test("a cluster that was rebuilt from an interrupted plan's file descends from that plan's source", () => {
  const record = (stage: string, from: string, to: string) => ({
    stage,
    successions: [{ database: "sb", from: [from], to, source: { clusterId: from } }],
  });
  const records = [
    record("done", "prepared", "rebuilt"),
    record("moved", "own", "prepared"),
    record("moved", "own", "unused"),
  ];
  expect(new Lineage(records as unknown as PlanRecord[], "sb").generations("rebuilt")).toEqual([
    "own",
    "prepared",
    "rebuilt",
  ]);
});
