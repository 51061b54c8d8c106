/** Executes the plan of a drill, and measures each step with real clients. */
import { dialerOf, tlsOf } from "@ovnha/cluster/internal";
import { ClusterError } from "@ovnha/cluster/core";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { checkOptions } from "../../../safety.ts";
import { execute } from "../../edge/execute.ts";
import type { ExecuteOptions } from "../../edge/run.ts";
import type { StepEffect } from "../../../plan/effect.ts";
import type { Step } from "../../../plan/step.ts";
import type { DrillPlan } from "../../../planners/drill.ts";
import { type DrillPause, type DrillRecord, whySlower } from "../../../memory/drill-record.ts";
import { Clients } from "./clients.ts";
import { findWaysIn, type WaysIn } from "./ways-in.ts";

export type DrillOptions = Omit<ExecuteOptions, "confirm" | "undo" | "workFolder" | "freshBackup"> & {
  /** The records of earlier drills, the oldest first. Without them, no drill is `slower`. */
  readonly earlier?: readonly DrillRecord[] | undefined;
};

/**
 * Carries out a drill under the operation lock. No step begins after a write that was too slow, or while the gate is shut.
 * The writes change no data.
 *
 * @throws what `execute` throws, such as `ABORTED`. Blockers and a lock that cannot be taken are the outcome `refused`.
 */
export async function drill(plan: DrillPlan, options: DrillOptions): Promise<DrillRecord> {
  checkOptions("drill", options);
  const { site, signal, earlier = [] } = options;
  const atMs = plan.createdMs;
  const refused = (reason: string): DrillRecord => ({ atMs, outcome: "refused", reason, pauses: [] });
  if (plan.blockers.length > 0) return refused(plan.blockers.map(withRemedy).join("; "));
  const ways = new Map<string, WaysIn>();
  for (const database of plan.databases) {
    const found = await findWaysIn(site, database, signal);
    if (typeof found === "string") return refused(found);
    ways.set(database, found);
  }

  await using meter = new Meter(plan, ways, options);
  const result = await execute(plan, {
    ...options,
    confirm: (step) => meter.prepare(step),
    onProgress: (progress) => {
      if (progress.type === "action") meter.start();
      if (progress.type === "done") void meter.finish();
      options.onProgress?.(progress);
    },
  }).catch((error: unknown) => {
    if (!(error instanceof ClusterError && ["LOCKED", "UNREACHABLE"].includes(error.code))) throw error;
    return { outcome: "stopped", reason: error.message } as const;
  });
  await meter.finish();
  const { pauses, troubles } = meter;
  const reason = [...troubles, ...(result.outcome === "stopped" ? [result.reason] : [])].join("; ");
  if (pauses.length === 0)
    return refused(reason || "the leaders changed before the failover test started. Run the command again");
  if (reason !== "") return { atMs, outcome: "failed", reason, pauses };
  const slower = whySlower(pauses, earlier);
  return slower === undefined
    ? { atMs, outcome: "passed", pauses }
    : { atMs, outcome: "slower", reason: slower, pauses };
}

/** Keeps clients at work from the first action of a step until its end. */
class Meter implements AsyncDisposable {
  /** Empty as long as no step has acted. */
  readonly pauses: DrillPause[] = [];
  readonly troubles: string[] = [];
  readonly #plan: DrillPlan;
  readonly #ways: ReadonlyMap<string, WaysIn>;
  readonly #options: DrillOptions;
  /** Connected, and waiting for the first action of their step. */
  readonly #waiting: (StepEffect & { readonly clients: Clients })[] = [];
  readonly #running: Promise<void>[] = [];
  #isOver = false;

  constructor(plan: DrillPlan, ways: ReadonlyMap<string, WaysIn>, options: DrillOptions) {
    this.#plan = plan;
    this.#ways = ways;
    this.#options = options;
  }

  /** Connects the clients of a step. Returns false if the step before had trouble. */
  async prepare({ effects = [] }: Step): Promise<boolean> {
    await this.finish();
    if (this.troubles.length > 0) return false;
    const { site, signal } = this.#options;
    for (const effect of effects) {
      const { type, database, member } = effect;
      const way = this.#ways.get(database);
      if (way === undefined) continue;
      const own = [way.remotes.get(member) ?? []].flat();
      const others = [...way.remotes.values()].filter((remote) => !own.includes(remote));
      // In a restart the reader loses its server. In a hand-over it sees the write arrive at another member.
      const remotes = type === "restart" ? [...own, ...others] : [...others, ...own];
      const { pauseMsMax } = this.#plan;
      const clients = await Clients.open({
        database,
        remotes,
        target: way.target,
        pauseMsMax,
        tls: tlsOf(site),
        transport: dialerOf(site),
        signal,
      });
      this.#waiting.push({ ...effect, clients });
    }
    this.#isOver = false;
    return true;
  }

  start(): void {
    const measuring = this.#waiting.splice(0).map(async ({ type, database, member, clients }) => {
      await using own = clients;
      const role = own.leader === this.#ways.get(database)?.remotes.get(member) ? "leader" : "follower";
      const fault = type === "restart" ? (`${role} restart` as const) : "hand-over";
      const { trouble, ...times } = await own.measure(() => this.#isOver);
      this.pauses.push({ database, fault, member, ...times });
      if (trouble !== undefined) this.troubles.push(trouble);
    });
    this.#running.push(...measuring);
  }

  /** Waits for the last write of the step, and closes its clients. */
  async finish(): Promise<void> {
    this.#isOver = true;
    await Promise.all([
      ...this.#running,
      ...this.#waiting.splice(0).map(({ clients }) => clients[Symbol.asyncDispose]()),
    ]);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.finish();
  }
}
