/** Writes into the trace whether each member can vote, so that the cause of an outage follows from the trace alone. */
import type { Recorder } from "../run/recorder.ts";
import type { ProcessState } from "../run/trace.ts";
import type { Host } from "./host.ts";
import type { Net } from "./net.ts";
import type { Server } from "./server.ts";

/** The parts of a world that are looked at. */
type Surroundings = { readonly hosts: readonly Host<Server>[]; readonly net: Net; readonly trace: Recorder };

type Told = {
  readonly sid: string | undefined;
  readonly process: ProcessState;
  readonly configuration: object | undefined;
  readonly cutTo: string;
};

export class Changes {
  readonly #world: Surroundings;
  readonly #told: Told[] = [];

  constructor(world: Surroundings) {
    this.#world = world;
  }

  /** Adds a `state` event for each member that has changed since the last call. The hash of the run is not affected. */
  look(): void {
    const { hosts, net, trace } = this.#world;
    if (trace.level === "none") return;
    for (const { index, name, server, disk } of hosts) {
      const sid = server?.node.sid ?? disk.header?.server_id;
      const state = processOf(server);
      const configuration = server?.node.configuration;
      const cutTo = hosts.filter((other) => net.isBlocked(index, other.index)).map((other) => other.name);
      const now = { sid, process: state, configuration, cutTo: cutTo.join() };
      if (isSame(this.#told[index], now)) continue;
      this.#told[index] = now;
      const voters = Object.keys(configuration ?? {});
      const preVote = server?.node.profile.preVote;
      trace.add({ type: "state", member: name, sid, process: state, voters, cutTo, preVote });
    }
  }
}

function isSame(a: Told | undefined, b: Told): boolean {
  return a?.process === b.process && a.sid === b.sid && a.configuration === b.configuration && a.cutTo === b.cutTo;
}

function processOf(server: Server | undefined): ProcessState {
  if (server === undefined) return "down";
  if (server.isPaused) return "frozen";
  if (server.node.failed) return "failed";
  return server.isMuted ? "muted" : "running";
}
