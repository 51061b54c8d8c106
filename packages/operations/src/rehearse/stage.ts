/** One database in one variation: its simulated servers, and the effects of steps on them. */
import type { DatabaseObservation } from "@ovnha/cluster/core";
import { type LoadedMachine, LoadedWorld } from "@ovnha/simulator/core";
import type { StepEffect } from "../plan/effect.ts";
import { type Clusters, clustersOf } from "./clusters.ts";
import type { KnownDatabase, KnownMember } from "./known.ts";
import { type Draw, vary } from "./vary.ts";

export class Stage {
  readonly database: string;
  readonly world: LoadedWorld;
  readonly members: readonly KnownMember[];
  readonly assumed: readonly string[];
  readonly clusters: Clusters;
  readonly accept: KnownDatabase["accept"];
  /** The id of the cluster that the plan has created. */
  created: string | undefined;
  readonly #seen: DatabaseObservation;
  readonly #draw: Draw;
  /** Members that still do not answer the operator, whether or not they run. */
  readonly #silent: Set<string>;

  constructor({ seen, members, clusterId, accept }: KnownDatabase, draw: Draw) {
    const varied = vary(members, draw);
    this.database = seen.database;
    this.members = varied.members;
    this.assumed = varied.assumed;
    this.world = new LoadedWorld(seen.database, varied.members, draw(2 ** 30));
    this.clusters = clustersOf(
      varied.members.filter(({ isOutside, mayRun, isGivenUp }) => !(isOutside && (mayRun || isGivenUp))),
      clusterId,
    );
    this.accept = accept;
    this.#seen = seen;
    this.#draw = draw;
    this.#silent = new Set(members.filter(({ mayRun }) => mayRun === true).map(({ name }) => name));
  }

  machine(name: string | undefined): LoadedMachine | undefined {
    return this.world.machines.find(({ member }) => member.name === name);
  }

  /** The server of a member, if it answers the operator. */
  answering(name: string): LoadedMachine["active"] {
    return this.#silent.has(name) ? undefined : this.machine(name)?.active;
  }

  /** Whether a file of this cluster was observed. */
  wasObserved(clusterId: string): boolean {
    return this.members.some(({ file }) => file?.clusterId === clusterId);
  }

  observe(): DatabaseObservation {
    const members = this.#seen.members.map((real) => {
      const machine = this.#silent.has(real.member) ? undefined : this.machine(real.member);
      return machine === undefined ? real : { ...machine.observe(), asked: real.asked };
    });
    return { database: this.database, members };
  }

  /** Of a restart, this is the stop. */
  apply(effect: StepEffect): void {
    const machine = this.machine(effect.member);
    if (machine === undefined) return;
    this.#silent.delete(effect.member);
    switch (effect.type) {
      case "start":
        return machine.start();
      case "stop":
      case "restart":
        return machine.stop(this.#draw(2) === 0 ? "exit" : "kill");
      case "leave":
        return machine.leave();
      case "hand over":
        return machine.handOver();
      case "kick":
        return machine.kick(effect.serverId);
      case "timer":
        return machine.setTimer(effect.ms);
      case "take file":
        return machine.takeFile();
      case "return file":
        return machine.returnFile();
      case "create": {
        const source = this.machine(effect.from);
        this.created = machine.create(source?.fileAside() ?? source?.file());
        return;
      }
      case "join": {
        const through = effect.through.flatMap((name) => this.machine(name) ?? []);
        const ids = through.flatMap((other) => other.file()?.clusterId ?? []);
        const clusterId = this.created ?? ids.find((id) => id === this.clusters.own) ?? ids[0];
        return machine.join(
          clusterId,
          through.map(({ member }) => member.address),
        );
      }
      case "pause northd":
      case "resume northd":
      case "start northd":
      case "reset northd":
        return;
      default:
        effect satisfies never;
    }
  }
}
