/** The checks of a step, asked of simulated servers. Conditions are judged by the code that `execute` uses. */
import { assess } from "@ovnha/cluster/core";
import { computeQuorum, type Site, viewDatabase } from "@ovnha/cluster/internal/core";
import { holds, type Judged } from "../survey/conditions.ts";
import type { Condition } from "../plan/condition.ts";
import { hasQuorum } from "../plan/server.ts";
import { pathsOf } from "../plan/site.ts";
import type { Check, ServerRef } from "../plan/step.ts";
import type { Stage } from "./stage.ts";

/** The first pause between two tries, in ms. Each further one is twice as long. */
const PAUSE_MS = 400;

export class Checker {
  readonly #site: Site;
  readonly #stages: readonly Stage[];
  readonly #databases: readonly string[];
  /** Verdicts by database, until time passes. */
  readonly #judged = new Map<Stage, Judged>();

  /** `databases`: those that a gate observes. */
  constructor(site: Site, stages: readonly Stage[], databases: readonly string[]) {
    this.#site = site;
    this.#stages = stages;
    this.#databases = databases;
  }

  /** Lets time pass in all databases. */
  pass(ms: number): void {
    this.#judged.clear();
    for (const { world } of this.#stages) world.run(ms);
  }

  /** Returns whether all checks hold within a time. */
  wait(checks: readonly Check[], withinMs: number): boolean {
    for (let waitedMs = 0; !checks.every((check) => this.#holds(check));) {
      if (waitedMs >= withinMs) return false;
      const pauseMs = Math.min(Math.max(PAUSE_MS, waitedMs), withinMs - waitedMs);
      this.pass(pauseMs);
      waitedMs += pauseMs;
    }
    return true;
  }

  #stage(database: string): Stage | undefined {
    return this.#stages.find((stage) => stage.database === database);
  }

  #holds(check: Check): boolean {
    switch (check.kind) {
      case "observed":
        return this.#shows(check.condition);
      case "gate":
        return this.#stages.every(
          (stage) =>
            !this.#databases.includes(stage.database) || gateOf(stage).every((condition) => this.#shows(condition)),
        );
      case "unlocked": {
        const stage = this.#stages.find(({ database }) => pathsOf(this.#site, check.at, database).file === check.path);
        return stage?.machine(check.at)?.host.server === undefined;
      }
      case "lost": {
        const connected = check.servers.filter((server) => this.#isConnected(server, check.cid));
        return check.acceptedUntilMs !== undefined || !hasQuorum(connected, check.servers.length);
      }
      case "silent":
        return this.#ask(check.server) === undefined;
      case "connected":
        return this.#isConnected(check.server, check.cid);
      case "majority":
        return hasQuorum(
          check.servers.filter((server) => this.#isConnected(server, check.cid)),
          check.servers.length,
        );
      case "together":
        return (
          check.servers.every((server) => this.#isConnected(server, check.cid)) &&
          check.servers.filter((server) => this.#ask(server)?.node.role === "leader").length === 1
        );
      case "forgotten":
        return (
          this.#ask(check.server)?.node.servers.every(({ sid }) => !check.sid.startsWith(sid.slice(0, 4))) === true
        );
      default:
        // Folders, pods and clients are not simulated.
        return true;
    }
  }

  #ask({ databaseName, member }: ServerRef): ReturnType<Stage["answering"]> {
    return this.#stage(databaseName)?.answering(member);
  }

  #isConnected(ref: ServerRef, cid: string | undefined): boolean {
    const stage = this.#stage(ref.databaseName);
    const server = this.#ask(ref);
    if (stage === undefined || server?.connectedSeen !== true) return false;
    return cid === undefined || server.node.cid === (stage.wasObserved(cid) ? cid : stage.created);
  }

  #shows(condition: Condition): boolean {
    const stage = this.#stage(condition.database);
    // Simulated logs are shorter than real ones, so their indexes cannot be compared with those of the plan.
    if (stage === undefined || condition.type === "no-newer-file" || condition.type === "same-cluster") return true;
    const judged = this.#judged.get(stage) ?? judgeStage(stage);
    this.#judged.set(stage, judged);
    return holds(condition, judged).isHeld;
  }
}

/** The part of the gate that is about Raft. The real gate asks for more, so it opens no sooner. */
function gateOf({ database, members }: Stage): Condition[] {
  return [
    { type: "one-leader", database },
    { type: "no-change-under-way", database },
    { type: "tolerance", database, least: 1 },
    ...members.flatMap(({ name: member, file, isOutside }) =>
      file?.log === undefined || isOutside === true ? [] : [{ type: "caught-up", database, member } as const],
    ),
  ];
}

/** Findings would take most of the time of a rehearsal, and few conditions read them. They are computed on demand. */
function judgeStage(stage: Stage): Judged {
  const {
    database,
    world: { nowMs },
  } = stage;
  const seen = stage.observe();
  const clusterId = stage.created ?? stage.clusters.own;
  const view = viewDatabase(seen, { clusterId });
  const whole = () => {
    const expected = clusterId === undefined ? {} : { clusterIds: { [database]: clusterId } };
    return assess({ startedMs: nowMs, endedMs: nowMs, databases: [seen] }, { expected }).databases[0];
  };
  const verdict = {
    database,
    quorum: computeQuorum(view),
    get findings() {
      return whole()?.findings ?? [];
    },
    get health() {
      return whole()?.health ?? "unknown";
    },
  };
  return { view, verdict };
}
