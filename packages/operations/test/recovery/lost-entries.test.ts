/** After a majority was rolled back to older files, the advice must lead to the writes that were lost. */
import { basename } from "node:path";
import { assess, type Finding, type History } from "@ovnha/cluster/core";
import { describe, expect, test } from "vitest";
import { refusedStep } from "../../src/examine/next-step.ts";
import { Findings } from "../../src/planners/findings.ts";
import { checkContinuous } from "../../src/planners/restore/check-continuous.ts";
import type { Restore } from "../../src/planners/restore/decide.ts";
import { withAlternative } from "../../src/planners/restore/edge/alternative.ts";
import { placesOf } from "../../src/survey/edge/places.ts";
import { SiteFiles } from "../../src/survey/edge/site-files.ts";
import { readSource } from "../../src/survey/edge/source.ts";
import { LAST, seen } from "../keeper/rounds.ts";
import { CLUSTER, NB, type State } from "../rehearse/states.ts";
import { backupDirectory, writeStream } from "../survey/stream-files.ts";
import { acts, DAY_MS, plan, site, surveyOf } from "./surveys.ts";

const LOST = LAST + 40;
const AHEAD = { commitIndex: LOST, lastIndex: LOST };

/** Writes the continuous files from before and after a rollback. The later one has already passed the lost log index. */
function aroundRollback(lastIndex = LOST) {
  const backups = backupDirectory();
  writeStream(backups, { snapshotIndex: 1, index: LAST + 5, startMs: 0, currentMs: 1_000 });
  const before = writeStream(backups, { snapshotIndex: LAST + 5, index: lastIndex });
  const gaps = [{ fromMs: 9_000, toMs: 20_000 }];
  const after = writeStream(backups, { snapshotIndex: LAST, index: 500, startMs: 20_000, currentMs: 30_000, gaps });
  return { backups, before, after };
}

/** m1 and m2 work with older files. m3 is stopped, and has committed entries that they lack. */
function rolledBack(state: State): State {
  if (state.database !== NB) return state;
  state.with("old", 1, 2).with("dead", 3);
  for (const n of [1, 2]) state.set(n, { process: "running", leads: false }).log(n, { term: 7 });
  return state;
}

/** Returns the remedies for Northbound. `file` changes what m3's file shows. */
async function remedies(
  backups: string,
  fault: (state: State) => State,
  history?: History,
  file?: object,
): Promise<string[]> {
  const survey = surveyOf(fault, { history });
  const disk = survey.observation.databases[0]?.members[2]?.disk;
  if (disk?.ok === true) Object.assign(disk.value.file ?? {}, file);
  const { questions } = plan(await new SiteFiles(placesOf({ ...site, backups }, undefined, undefined)).add(survey));
  return questions.filter(({ text }) => text.startsWith("[nb]")).map(({ remedy = "" }) => remedy);
}

describe("a start of rolled-back members while the last one is unreachable", () => {
  const fault = (state: State): State =>
    state.database === NB ? state.with("old", 1, 2).with("unreachable", 3) : state;

  test("needs consent if the saved state has a later commit", () => {
    const survey = surveyOf(fault, { history: seen(2, 7) });
    const refused = plan(survey);
    expect(acts(refused)).toEqual([]);
    expect(refused.blockers.map(({ code }) => code)).toEqual(["MEMBER_UNREACHABLE", "NEWER_FILE"]);
    const accepted = plan(survey, { accept: ["NEWER_FILE"] });
    expect(acts(accepted)).toEqual(["start.nb.m1", "start.nb.m2"]);
    expect(accepted.losses).toEqual(["[nb] the committed log entries that only m3 can still have"]);
  });

  test("needs none if they have the last commit", () => {
    expect(acts(plan(surveyOf(fault, { history: seen(2, 6) })))).toEqual(["start.nb.m1", "start.nb.m2"]);
  });

  test.each([
    ["a moment", 20_000],
    ["a day", DAY_MS],
  ])("needs consent without saved state if a backup from %s ago has more entries", async (_, atMs) => {
    const backups = backupDirectory();
    writeStream(backups, { snapshotIndex: 1, index: LOST });
    const survey = surveyOf(fault);
    const later = { ...survey, observation: { ...survey.observation, startedMs: atMs, endedMs: atMs } };
    const refused = plan(await new SiteFiles(placesOf({ ...site, backups }, undefined, undefined)).add(later));
    expect(acts(refused)).toEqual([]);
    expect(refused.blockers.map(({ code }) => code)).toContain("NEWER_FILE");
  });
});

test("a backup that grows under an unreachable leader is no sign of a rollback", async () => {
  const backups = backupDirectory();
  writeStream(backups, { snapshotIndex: 1, index: LOST });
  const survey = surveyOf((state) => state.set(1, { isUnreachable: true }).with("dead", 3));
  const planned = plan(await new SiteFiles(placesOf({ ...site, backups }, undefined, undefined)).add(survey));
  expect(planned.questions.map(({ code }) => code)).not.toContain("NEWER_FILE");
  expect(acts(planned)).toContain("start.nb.m3");
});

describe("recover", () => {
  test("names the continuous file with the lost writes, and no plain restore", async () => {
    const { backups, before } = aroundRollback();
    const [remedy] = await remedies(backups, (state) => state, seen(LAST + 3, 6, { cutTo: LAST }));
    expect(remedy).toContain(`--keep ${basename(before)}`);
    expect(remedy).not.toContain("ovnha restore");
  });

  test.each([LOST, LOST - 1])(
    "offers the intact file of a member that shows the loss (backup up to %i)",
    async (end) => {
      const { backups } = aroundRollback(end);
      expect([...new Set(await remedies(backups, rolledBack, undefined, AHEAD))]).toEqual([
        expect.stringContaining("ovnha recover --keep nb:m3"),
      ]);
    },
  );

  test("recommends a corrupt member's file only if no backup has any of the entries, and with the flag that it needs", async () => {
    const corrupt = { ...AHEAD, damage: "record 34 overwrites index 7" };
    const { backups, before } = aroundRollback(LOST - 1);
    expect((await remedies(backups, rolledBack, undefined, corrupt)).join()).toContain(`--keep ${basename(before)}`);
    expect((await remedies(backupDirectory(), rolledBack, undefined, corrupt)).join()).toContain(
      "ovnha restore FILE --accept source-damaged --accept still-alive",
    );
  });

  test("never names a file that continues after the rollback", async () => {
    const backups = backupDirectory();
    writeStream(backups, { index: 500, startMs: 0, currentMs: 30_000, gaps: [{ fromMs: 0, toMs: 20_000 }] });
    writeStream(backups, { index: 600, startMs: 29_000, currentMs: 40_000, snapshotIndex: 499 });
    const history = seen(LOST, 6, { cutTo: LAST });
    const known = history.databases[NB]!;
    const committed = { ...known.committed!, atMs: 5_000 };
    const later = { ...history, databases: { [NB]: { ...known, committed } } };
    expect(await remedies(backups, (state) => state, later)).toEqual([expect.not.stringContaining(backups)]);
  });
});

describe("restore", () => {
  async function warnings(path: string, asPeriodic = false): Promise<string> {
    const read = await readSource(path);
    const source = await withAlternative({ ...read, isContinuous: !asPeriodic }, { isNamed: asPeriodic });
    const current = { nb: { quorum: "present", servers: [{ cid: CLUSTER }] } };
    const findings = new Findings([]);
    checkContinuous({ facts: { sources: [source] }, current, cleared: [] } as unknown as Restore, findings);
    const behind = findings.warnings.filter(({ code }) => code === "SOURCE_BEHIND");
    return behind.map(({ text, remedy }) => `${text}: ${remedy}`).join("\n");
  }

  test("says that a file from after the rollback lacks the lost writes, and names the one that has them", async () => {
    const { before, after } = aroundRollback();
    expect(await warnings(after)).toContain(`ovnha restore ${before}`);
    expect(await warnings(before)).toBe("");
  });

  test("offers the file from before the rollback as the continuation of an older backup", async () => {
    const { backups, before, after } = aroundRollback();
    const older = writeStream(backups, { index: LAST + 6, startMs: 2_000, currentMs: 2_000 });
    expect(await warnings(older, true)).toContain(`ovnha restore ${before}`);
    expect(await warnings(older, true)).not.toContain(after);
    expect(await warnings(before, true)).toContain("is from after a rollback");
  });
});

describe("doctor's first step", () => {
  const judged = assess(surveyOf((state) => state.with("dead", 1)).observation);
  const finding = (code: Finding["code"], text: string): Finding => ({
    ...judged.databases[0]!.findings[0]!,
    ...{ code, severity: "warning", isConfirmed: true, members: ["m1"] },
    remedy: { kind: "inspect", text, isDestructive: false, isIrreversible: false },
  });
  const prerequisites = (...findings: Finding[]) =>
    refusedStep({ ...judged, databases: [{ ...judged.databases[0]!, findings }] }, []).prerequisites;
  const crash = finding("crash-loop", "Read the log.");

  test("names the finding under which the advice is printed", () => {
    expect(prerequisites(crash)).toEqual(["first follow the advice under crash-loop"]);
    expect(prerequisites(crash, finding("committed-entries-cut", "Keep the file."))).toEqual([
      "first follow the advice under committed-entries-cut",
    ]);
  });

  test("is left out if there is no advice", () => {
    expect(prerequisites(crash, finding("committed-entries-cut", ""))).toEqual([]);
  });
});
