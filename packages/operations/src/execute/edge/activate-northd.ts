/** Starts, resumes or resets ovn-northd, as far as that is safe now. The site may have changed since the plan was made. */
import { setTimeout as pause } from "node:timers/promises";
import { observe } from "@ovnha/cluster";
import { type DatabaseKey, databasesOf } from "@ovnha/cluster/internal/core";
import { howToResume, intendedClusters } from "../../northd/resume.ts";
import { PlanError } from "../../plan/error.ts";
import { notActivated } from "../../plan/places.ts";
import type { Direction } from "../../plan/progress.ts";
import { memberOf } from "../../plan/site.ts";
import type { Action, Step } from "../../plan/step.ts";
import { probeNorthbounds, readCache } from "../../survey/edge/northbounds.ts";
import { judgeCache, otherClusterServers } from "../../survey/northbounds.ts";
import { namesOf } from "../../survey/server.ts";
import { mayNeedSource, type Situation, situationsOf } from "../../survey/situation.ts";
import type { Outcome } from "./actions.ts";
import { BUSY_S, Fence } from "./fence.ts";
import type { NorthdAction } from "./northd.ts";
import type { Run } from "./run.ts";

/** How long an instance may take to drop a dead connection with the default probe interval, and to try every member, in ms. */
const RECONNECT_MS = 45_000;
const POLL_MS = 500;
const WRONG_ROWS =
  "it lacks most of Northbound's rows, and could erase Southbound. " +
  "If it was connected to a host that has lost power, wait for its probe interval or restart it. Otherwise, check its --ovnnb-db option";

/** Returns whether a step, or its undo, starts, resumes or resets ovn-northd. */
export function activatesNorthd({ id }: Step, direction: Direction): boolean {
  return direction === "undo"
    ? id === "pause"
    : ["resume", "start-northd", "start-standby", "reset", "reset.2"].includes(id);
}

/**
 * Performs the actions of such a step. An instance that cannot be activated gets a note and a fact, and does not stop the plan.
 * @throws PlanError `REFUSED` instead of resetting clients while another Northbound is served.
 */
export async function activateNorthd(
  step: Step,
  actions: readonly Action[],
  run: Run,
  perform: (actions: readonly Action[]) => Promise<Outcome>,
): Promise<Outcome> {
  const needsSouthbound = run.state().undoing || actions.some(({ kind }) => kind === "northd");
  const now = await lookAtSite(run, needsSouthbound ? databasesOf(run.context.site) : ["nb"]);
  const others = actions.filter((action) => !("at" in action));
  if (now.danger !== undefined && others.some(({ kind }) => kind === "reset"))
    throw new PlanError("REFUSED", `a reset could erase Southbound, because ${now.danger}`, {
      remedy: "run `ovnha recover`",
    });
  const { notes } = await perform(others);

  await using resumer = new Resumer(run, now);
  const activate = async (member: string): Promise<readonly string[]> => {
    const own = actions.filter((action) => "at" in action && action.at === member);
    const [first] = own;
    const obstacle = first?.kind === "northd" ? await resumer.prepare(first) : now.danger;
    if (obstacle === undefined) return (await perform(own)).notes;
    return [`ovn-northd on ${member} was not ${first?.kind === "northd" ? "resumed" : "started"}, because ${obstacle}`];
  };
  const members = [...new Set(actions.flatMap((action) => ("at" in action ? action.at : [])))];
  const failures = await Promise.all(members.map(activate));
  return {
    facts: Object.fromEntries(
      members.map((member, at) => [notActivated(member).fact, failures[at]?.length ? step.id : ""]),
    ),
    notes: [...notes, ...failures.flat()],
  };
}

interface SiteNow {
  readonly north: Situation | undefined;
  readonly south: Situation | undefined;
  /** Why an instance could read another Northbound. */
  readonly danger: string | undefined;
}

async function lookAtSite({ plan, options, context, state }: Run, databases: readonly DatabaseKey[]): Promise<SiteNow> {
  const { site, signal } = context;
  const { undoing } = state();
  const observation = await (options.observe?.() ?? observe(site, { databases, extras: ["memory", "disk"], signal }));
  const expected = { clusterIds: intendedClusters(plan, undoing ? "undo" : "forward") };
  const situations = situationsOf({ ...site, expected }, observation, {});
  const [north, south] = (["nb", "sb"] as const).map((key) => situations.find((one) => one.key === key));
  const isDiscarded = ({ clusterId = "" }: Situation): boolean => plan.accidental?.includes(clusterId) === true;
  // Such an undo only returns to the outage, in which there is no Southbound to erase.
  const isOutage = undoing && (south === undefined || isDiscarded(south) || mayNeedSource(south));
  if (north === undefined || isOutage) return { north: undefined, south, danger: undefined };

  const probes = await probeNorthbounds(context, north);
  const other = isDiscarded(north)
    ? north.servers.filter(({ state }) => state !== "stopped")
    : otherClusterServers(north);
  const serving = north.servers.filter((server) => other.includes(server) || probes[server.name] === "other");
  const danger = serving.length === 0 ? undefined : `${namesOf(serving)} may be serving an empty Northbound`;
  return { north: isDiscarded(north) ? undefined : north, south, danger };
}

/** Prepares the resumes of one step. They share a fence, which is raised only if one of them needs it. */
class Resumer implements AsyncDisposable {
  readonly #run: Run;
  readonly #now: SiteNow;
  #fence: Fence | undefined;
  #fenceError: Promise<string | undefined> | undefined;

  constructor(run: Run, now: SiteNow) {
    this.#run = run;
    this.#now = now;
  }

  /** Waits until an instance can be resumed. Returns the reason if it cannot. */
  async prepare({ at, settleMs }: NorthdAction): Promise<string | undefined> {
    const { context } = this.#run;
    const { north, danger } = this.#now;
    const member = memberOf(context.site, at);
    const endMs = performance.now() + RECONNECT_MS + settleMs;
    for (;;) {
      const reading = member === undefined ? "stopped" : await readCache(context, member, BUSY_S);
      if (reading === "stopped") return undefined;
      const way =
        typeof reading === "string" ? "later" : howToResume(north && judgeCache(reading, north), danger !== undefined);
      if (way === "never") return danger;
      const waiting = typeof reading === "string" ? "it is not responding" : WRONG_ROWS;
      const obstacle = way === "later" ? waiting : way === "fenced" ? await this.#raiseFence() : undefined;
      if (obstacle === undefined || performance.now() > endMs) return obstacle;
      await pause(POLL_MS, undefined, { signal: context.signal });
    }
  }

  /** Returns the reason if that fails. The fence is then taken down, so that it does not keep the active instance from working. */
  #raiseFence(): Promise<string | undefined> {
    const reachable = (this.#now.south?.servers ?? []).filter(
      ({ view, disk }) => view.hasAnswered || disk !== undefined,
    );
    this.#fence ??= new Fence(
      this.#run.context,
      reachable.map(({ name }) => name),
    );
    this.#fenceError ??= this.#fence.ready().then(
      () => undefined,
      async ({ message }: Error) => {
        await this.#fence?.[Symbol.asyncDispose]();
        return `ovnha ${message}`;
      },
    );
    return this.#fenceError;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#fence?.release();
  }
}
