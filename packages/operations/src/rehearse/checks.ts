/** The checks of a step, asked of simulated servers. Conditions and the gate are judged by the code that `execute` uses. */
import type { Expected, Observation, Site } from "@ovnha/cluster/core";
import { holds, judge, type Judged } from "../judge/conditions.ts";
import { gate, settleTimeOf } from "../judge/gate.ts";
import { hasQuorum } from "../plan/server.ts";
import { pathsOf } from "../plan/site.ts";
import type { Check, ServerRef } from "../plan/step.ts";
import type { Stage } from "./stage.ts";

/** The first pause between two tries, in ms. Each further one is twice as long. */
const PAUSE_MS = 100;

export class Checker {
  readonly #site: Site;
  readonly #stages: readonly Stage[];
  readonly #databases: readonly string[];
  /** Verdicts by database, until time passes. */
  readonly #judged = new Map<string, Judged | undefined>();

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
    for (let waitedMs = 0; !checks.every((check) => this.#holds(check)); ) {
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
      case "observed": {
        const { database } = check.condition;
        if (!this.#judged.has(database))
          this.#judged.set(database, judge(this.#observe([database]), { expected: this.#expected() }).get(database));
        const judged = this.#judged.get(database);
        return judged === undefined || holds(check.condition, judged).isHeld;
      }
      case "gate": {
        const previous = this.#observe(this.#databases);
        this.pass(settleTimeOf(previous));
        return gate(this.#observe(this.#databases), { member: check.member, previous, expected: this.#expected() })
          .isOpen;
      }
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

  #observe(names: readonly string[]): Observation {
    const stages = this.#stages.filter(({ database }) => names.includes(database));
    const nowMs = Math.max(0, ...stages.map(({ world }) => world.nowMs));
    const times = { startedMs: nowMs, endedMs: nowMs };
    return { ...times, monotonic: { ...times, boot: "rehearsal" }, databases: stages.map((stage) => stage.observe()) };
  }

  #expected(): Expected {
    const ids = this.#stages.flatMap(({ database, created, clusters }) => {
      const id = created ?? clusters.own;
      return id === undefined ? [] : [[database, id] as const];
    });
    return { ...this.#site.expected, clusterIds: Object.fromEntries(ids) };
  }
}
