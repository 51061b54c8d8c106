/** One database in one variation: its simulated servers, and the effects of steps on them. */
import type { DatabaseObservation } from "@ovnha/cluster/core";
import { type LoadedMachine, LoadedWorld } from "@ovnha/simulator/internal/core";
import type { StepEffect } from "../plan/effect.ts";
import { type Clusters, clustersOf } from "./clusters.ts";
import type { KnownDatabase, KnownMember } from "./known.ts";
import { type Draw, vary } from "./vary.ts";

export type Content = NonNullable<ReturnType<LoadedMachine["file"]>>;

export class Stage {
  readonly known: KnownDatabase;
  readonly database: string;
  readonly world: LoadedWorld;
  readonly members: readonly KnownMember[];
  readonly assumed: readonly string[];
  readonly clusters: Clusters;
  readonly accept: KnownDatabase["accept"];
  /** The id of the cluster that the plan has created. */
  created: string | undefined;
  /** The new cluster has a log index above all earlier ones. */
  isFinished = false;
  /** What the files of all members of the new cluster have in common. */
  #shared: { readonly from: Content | undefined; readonly cluster: Pick<Content, "clusterId" | "servers"> } | undefined;
  readonly #seen: DatabaseObservation;
  readonly #draw: Draw;
  /** Members that still do not answer the operator, whether or not they run. */
  readonly #silent: Set<string>;

  constructor(known: KnownDatabase, draw: Draw) {
    const { seen, members, clusterId, accept, givesUp, created } = known;
    this.known = known;
    const varied = vary(members, draw);
    this.database = seen.database;
    this.members = varied.members;
    this.assumed = varied.assumed;
    this.world = new LoadedWorld(seen.database, varied.members, draw(2 ** 30));
    // An undo drops the cluster that the plan has created.
    const dropped = created === undefined || created === clusterId ? givesUp : [...givesUp, created];
    this.clusters = clustersOf(
      varied.members
        .filter(({ isOutside, mayRun, isGivenUp }) => !(isOutside && (mayRun || isGivenUp)))
        .map((member) => ({ ...member, file: member.aside?.file ?? member.file }))
        .filter(({ file }) => !dropped.includes(file?.clusterId ?? "")),
      clusterId,
    );
    this.created = created;
    const placed = this.world.machines
      .map((machine) => machine.file())
      .find((file) => created !== undefined && file?.clusterId === created);
    this.#shared = placed && { from: placed, cluster: placed };
    // What a new file begins with is a copy, and an undo may drop it.
    if (created !== undefined && created !== clusterId) this.world.acknowledged.delete(created);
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
    return this.members.some(
      ({ file, aside }) => file?.clusterId === clusterId || aside?.file?.clusterId === clusterId,
    );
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
    if (machine === undefined || isAboutNorthd(effect)) return;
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
      case "create":
        return this.#create(machine, effect);
      case "join": {
        const through = effect.through.flatMap((name) => this.machine(name) ?? []);
        const ids = through.flatMap((other) => other.file()?.clusterId ?? []);
        const clusterId = this.created ?? ids.find((id) => id === this.clusters.own) ?? ids[0];
        return machine.join(
          clusterId,
          through.map(({ member }) => member.address),
        );
      }
      default:
        effect satisfies never;
    }
  }

  #create(machine: LoadedMachine, { from, members }: Extract<StepEffect, { type: "create" }>): void {
    if (this.created !== undefined && machine.file()?.clusterId === this.created) return;
    const source = this.machine(from);
    const content = source?.fileAside() ?? source?.file();
    if (members !== undefined)
      this.#shared ??= {
        from: content,
        cluster: this.world.newCluster(members.flatMap((name) => this.machine(name) ?? [])),
      };
    this.isFinished = members !== undefined;
    this.created = machine.create(this.#shared === undefined ? content : this.#shared.from, this.#shared?.cluster);
  }
}

export type NorthdEffect = Extract<StepEffect, { type: `${string} northd` }>;

export function isAboutNorthd(effect: StepEffect): effect is NorthdEffect {
  return effect.type.endsWith(" northd");
}
