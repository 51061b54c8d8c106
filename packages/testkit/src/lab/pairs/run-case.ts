/** Makes the faults of a case, runs `ovnha recover`, and asks the oracle. */
import { readFileSync } from "node:fs";
import { reinstall } from "../damage.ts";
import { RECOVER, recoverInterrupted } from "../interruptions.ts";
import type { Lab } from "../lab.ts";
import { happens } from "../oracle/measure.ts";
import { type Oracle, startOracle } from "../oracle/oracle.ts";
import type { Verdict } from "../oracle/verdict.ts";
import { KEYS, type Server } from "../server.ts";
import { complaintsOf } from "../trials/run-trial.ts";
import { type Case, demandOf, hidesBrokenLink, needsPerson } from "./cases.ts";
import { faultOf, type Scene } from "./faults.ts";

export const OUTCOMES = ["healthy", "works", "waits", "FAILED", "WORSE"] as const;

export type CaseResult = Verdict & {
  readonly name: string;
  /** packages/testkit/PAIRS.md explains the words. */
  readonly outcome: (typeof OUTCOMES)[number];
  /** The duration of the first command, or of both commands if an interruption or a hidden fault needs two. */
  readonly ms: number;
};

const STOPPED = 3;
/** Healthy; refused, or a person must act; stopped. */
const EXIT_CODES: readonly (number | undefined)[] = [0, 1, STOPPED];
/** The writer gets this long for one more write after a fault, which the member with the fault then misses. */
const WRITE_MS = 4_000;

/** The lab must have `one.members` members. `act` replaces the runs of `ovnha recover`. */
export async function runCase(lab: Lab, one: Case, act = recover): Promise<CaseResult> {
  lab.note(JSON.stringify(one));
  using oracle = await startOracle(lab);
  const scene = await makeFaults(lab, one);
  await oracle.before();
  return resultOf(one.name, await act(scene, oracle, one));
}

/** What a recovery has reached counts only if there is no complaint. */
export function resultOf(name: string, { reached, ms, worse, short }: Recovery): CaseResult {
  return {
    name,
    outcome: worse.length > 0 ? "WORSE" : short.length > 0 ? "FAILED" : reached,
    ms,
    worse,
    short,
  };
}

export type Recovery = Verdict & Pick<CaseResult, "ms"> & { readonly reached: CaseResult["outcome"] };

async function recover({ lab, repairs, ghosts }: Scene, oracle: Oracle, one: Case): Promise<Recovery> {
  const toHealth = async (action: Promise<unknown>): Promise<Recovery> => {
    const startMs = performance.now();
    const wrong = await complaintsOf(action);
    const ms = performance.now() - startMs;
    const { worse, short } = await oracle.judge("healthy", wrong.length > 0 ? { patienceMs: 0 } : {});
    return { reached: "healthy", ms, worse, short: [...wrong, ...short] };
  };
  const { interruption } = one;
  if (interruption !== undefined)
    return toHealth(recoverInterrupted(lab, interruption.name, interruption.at, interruption.member));
  if (!needsPerson(one)) return toHealth(lab.operator.must(...RECOVER));

  const { code, ms } = await recoverBeforeRepairs(lab, one);
  // With a fault that lasts, a forced change of the leader could itself do harm.
  const first = await oracle.judge(code === 0 ? "healthy" : demandOf(one), { isQuick: true });
  const works = oracle.state?.databases.every(({ serving }) => serving.length > 0);
  lab.note("a person repairs hosts, links, disks and the site file");
  for (const repair of repairs) await repair.perform();
  const second = await toHealth(lab.operator.must(...RECOVER, ...ghosts.flatMap((address) => ["--stopped", address])));
  const later = (texts: readonly string[]): string[] => texts.map((text) => `second run, ${text}`);
  return {
    ms,
    reached: code === 0 ? "healthy" : works ? "works" : "waits",
    worse: [...first.worse, ...later(second.worse)],
    short: [...(EXIT_CODES.includes(code) ? [] : [`the exit code is ${code}`]), ...first.short, ...later(second.short)],
  };
}

/**
 * Runs the command once, or twice if the first plan could not know of a broken link and has stopped without a leader. If the cut-off
 * member has the newest log, that plan must not start a majority of the others. The next one sees the link, and may start them.
 */
async function recoverBeforeRepairs(lab: Lab, one: Case): Promise<{ code: number | undefined; ms: number }> {
  const first = await lab.operator.ovnha(RECOVER);
  if (first.code !== STOPPED || !hidesBrokenLink(one)) return first;
  const leaders = await Promise.all(KEYS.map((key) => lab.leader(key)));
  if (!leaders.includes(undefined)) return first;
  const { code, ms } = await lab.operator.ovnha(RECOVER);
  return { code, ms: first.ms + ms };
}

async function makeFaults(lab: Lab, { hits, restarts, isKnown, hasBackup, interruption }: Case): Promise<Scene> {
  const pathOf = ({ host, file }: Server): string => host.path(file);
  const oldFiles = new Map(
    KEYS.flatMap((key) => lab.servers(key).map(pathOf)).map((path) => [path, readFileSync(path)]),
  );
  if (isKnown) await lab.operator.meet(lab.member("m1"));
  else lab.operator.describe(lab.members);
  lab.colleague.describe(lab.members);
  if (hasBackup) await lab.operator.must("backup", "take");
  await lab.moreWrites(2);

  const scene: Scene = {
    lab,
    restarts,
    ghosts: [],
    repairs: [],
    oldFileOf: (server) => oldFiles.get(pathOf(server)) ?? Buffer.of(),
  };
  if (interruption !== undefined) {
    // One after the other, the first member could join again in time, and no rebuild would be needed.
    await reinstall(lab, ...hits.map(({ member }) => member));
    return scene;
  }
  for (const { fault, member, keys } of hits) {
    lab.note(`fault: ${fault} on ${member} [${keys}]`);
    await faultOf(fault).make(scene, lab.member(member), keys);
    const count = lab.acknowledged().length;
    await happens(() => lab.acknowledged().length > count, WRITE_MS);
  }
  return scene;
}
