/** Fences the steps of one execution, and finds out at its end what has really happened to ovn-northd and to Southbound. */
import type { Observation } from "@ovnha/cluster/core";
import { DATABASE_NAMES, northdFolder, type Site } from "@ovnha/cluster/internal/core";
import { callNorthd } from "@ovnha/cluster/internal";
import { z } from "zod";
import { fencedDuring } from "../../northd/fence.ts";
import { movesLockBlindly } from "../../northd/lock-moves.ts";
import { type Bindings, describeErasure, expectedInstances, stillDown } from "../../northd/outcome.ts";
import { intendedClusters } from "../../northd/resume.ts";
import { PlanError } from "../../plan/error.ts";
import { notActivated } from "../../plan/places.ts";
import type { Plan, PlanFinding } from "../../plan/plan.ts";
import type { PlanState } from "../../plan/progress.ts";
import { isWorking, serverRef } from "../../plan/server.ts";
import type { Step } from "../../plan/step.ts";
import { serving } from "../../steps/context.ts";
import { type Places, placesOf, type Runners } from "../../survey/edge/places.ts";
import { askServer, callServer } from "../../survey/edge/servers.ts";
import { Fence } from "./fence.ts";

const OPTIONAL_FENCE_MS = 3_000;

const bindingsReply = z.tuple(
  [z.object({ rows: z.array(z.object({ _uuid: z.tuple([z.string(), z.string()]), logical_port: z.string() })) })],
  z.unknown(),
);

interface WatchOptions {
  readonly site: Site;
  readonly runners?: Runners | undefined;
  readonly observe?: (() => Promise<Observation>) | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly undo?: boolean | "lose writes" | undefined;
}

export class NorthdWatch implements AsyncDisposable {
  readonly #plan: Plan;
  /** These places are separate from those of the steps, so that a failed query does not count as an outage. */
  readonly #places: Places;
  readonly #ended = new AbortController();
  readonly #watchesBindings: boolean;
  /** A caller that supplies its own observations expects no queries from a maintenance plan. */
  readonly #asksNorthbound: boolean;
  #before: Promise<Bindings | undefined> | undefined;
  #fence: Fence | undefined;

  constructor(plan: Plan, { site, runners, observe, signal, undo }: WatchOptions) {
    this.#plan = plan;
    this.#asksNorthbound = observe === undefined;
    this.#places = placesOf(site, runners, AbortSignal.any([this.#ended.signal, ...(signal ? [signal] : [])]));
    const concernsNorthd = plan.steps.some(
      ({ id }) => id === "prove.northd" || id === "resume" || id === "start-northd",
    );
    const keepsBindings = !undo && plan.recreatesBindings !== true;
    this.#watchesBindings = keepsBindings && (concernsNorthd || plan.givesUp !== undefined);
    if (this.#watchesBindings && !isFromBackup(plan, DATABASE_NAMES.sb))
      this.#before = this.#readBindings(plan.clusterIds?.[DATABASE_NAMES.sb]);
  }

  /** Raises the fence if a step needs it. It stays up from one fenced step to the next, and while a failed step waits to be repeated. */
  async beforeStep(step: Step): Promise<void> {
    if (this.#asksNorthbound && movesLockBlindly(this.#plan, step)) await this.#refuseSplitBrain();
    const members = fencedDuring(this.#plan, this.#places.site, step);
    if (members.length === 0) return this.releaseFence();
    this.#fence ??= new Fence(this.#places, members);
    const isRequired = step.fence === undefined || this.#plan.warnings.some(({ code }) => code === "NEEDS_FENCE");
    // Any other fence only keeps ports from being marked as down, and must not keep an empty Northbound running.
    await (isRequired ? this.#fence.ready() : this.#fence.ready(OPTIONAL_FENCE_MS).catch(() => {}));
  }

  /** A Southbound that did not answer at first is read as soon as it works. The plan does not wait for that. */
  afterStep({ id }: Step): void {
    if (!this.#watchesBindings || (id !== "start" && id !== "elect.sb")) return;
    this.#before = Promise.resolve(this.#before).then((found) => found ?? this.#readBindings(this.#finalCluster()));
  }

  async releaseFence(): Promise<void> {
    await this.#fence?.release();
    this.#fence = undefined;
  }

  /** Returns an erasure of Southbound, and the instances that a finished plan has left paused or stopped against its intention. */
  async shortfalls(state: PlanState): Promise<PlanFinding[]> {
    await this.releaseFence();
    const [erasure, down] = await Promise.all([this.#findErasure(state), this.#findDown(state)]);
    return [...erasure, ...stillDown(down)];
  }

  async #refuseSplitBrain(): Promise<void> {
    const { site, tools, tls } = this.#places;
    const answers = await Promise.allSettled(
      serving(site, "nb").map(async (member) => askServer(tools(member.name), serverRef(member, "nb"), tls)),
    );
    const servers = answers.map((answer) => (answer.status === "fulfilled" ? answer.value : undefined));
    if (new Set(servers.filter(isWorking).map(({ cid }) => cid)).size <= 1) return;
    throw new PlanError(
      "REFUSED",
      "Northbound has a split brain, so a Southbound election could let ovn-northd erase Southbound",
      {
        remedy: "run `ovnha recover` for both databases first",
      },
    );
  }

  async #findErasure(state: PlanState): Promise<PlanFinding[]> {
    const before = await this.#before;
    const after = before?.size ? await this.#readBindings(this.#finalCluster()) : undefined;
    // Once ovn-northd is known to translate the site's Northbound, a missing port is missing there too.
    const isTranslated = state.steps.get("prove.northd") === "done";
    const mayLosePorts = isTranslated || Object.values(DATABASE_NAMES).some((name) => isFromBackup(this.#plan, name));
    return before && after ? describeErasure(before, after, mayLosePorts) : [];
  }

  async #findDown(state: PlanState): Promise<string[]> {
    const { site, tools } = this.#places;
    const expected = expectedInstances(this.#plan, state);
    const checks = site.members
      .filter(({ name }) => expected.includes(name))
      .map(async (member) => {
        const folder = northdFolder(site, member);
        const { runner, signal } = tools(member.name);
        const answer = folder === undefined ? "unknown" : await callNorthd({ runner, folder, signal }, ["status"]);
        // An instance that is loading a database does not answer, so the result of its command decides.
        const isDown =
          typeof answer !== "string"
            ? answer[0] === "Status: paused"
            : answer === "stopped" || Boolean(state.facts.get(notActivated(member.name).fact));
        return isDown ? [member.name] : [];
      });
    return (await Promise.all(checks)).flat();
  }

  #finalCluster(): string | undefined {
    return intendedClusters(this.#plan, "forward")[DATABASE_NAMES.sb];
  }

  /** Reads the port bindings from the first server of the cluster that answers. Returns undefined if that fails. */
  async #readBindings(clusterId: string | undefined): Promise<Bindings | undefined> {
    const { site, tools, tls } = this.#places;
    const candidates = serving(site, "sb").map(async (member) => {
      const server = serverRef(member, "sb");
      const facts = await askServer(tools(member.name), server, tls);
      const isUsable =
        clusterId === undefined ? facts?.leader === true : facts?.cid === clusterId && facts.index !== undefined;
      return isUsable ? server : Promise.reject();
    });
    try {
      const server = await Promise.any(candidates);
      const select = { op: "select", table: "Port_Binding", where: [], columns: ["_uuid", "logical_port"] };
      const [{ rows }] = bindingsReply.parse(
        await callServer(tools(server.member), server, ["query", [DATABASE_NAMES.sb, select]], tls),
      );
      return new Map(rows.map(({ logical_port, _uuid }) => [logical_port, _uuid[1]]));
    } catch {
      return undefined;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.releaseFence();
    this.#ended.abort();
  }
}

/** Returns whether the plan replaces a database with something other than a member's current file. */
function isFromBackup({ steps }: Plan, database: string): boolean {
  const effects = steps.flatMap((step) => step.effects ?? []);
  return effects.some(
    (effect) => effect.type === "create" && effect.database === database && effect.from === undefined,
  );
}
