/** Tells places apart by everything that the next moves depend on. Clocks and counters of chance are left out. */
import type { RaftNode } from "@ovnha/raft";
import { isDeaf, keyOf, type Place } from "./model.ts";

export type PlaceKey = {
  /** Equal for equal places. */
  readonly text: string;
  /** The numbers of its servers and queues. */
  readonly nodes: readonly number[];
  readonly queues: readonly number[];
};

/** Numbers the parts of places, of which there are far fewer than places. */
export class PlaceKeys {
  readonly #numbers = new Map<string, number>();

  /** A part that `place` shares with the place `before` it keeps its number, and is not read again. */
  of(place: Place, before?: { readonly place: Place; readonly key: PlaceKey }): PlaceKey {
    const nodes = place.nodes.map((node, i) => {
      if (node === undefined) return this.#numberOf(place.disks[i]!.records.map(withoutComment));
      return node === before?.place.nodes[i] ? before.key.nodes[i]! : this.#numberOf(stateOf(node));
    });
    const queues = place.queues.map((queue, i) =>
      queue === before?.place.queues[i] ? before.key.queues[i]! : this.#numberOf(queue.map(withoutComment)),
    );
    const rest = this.#numberOf([place.left, place.leaders, place.committed]);
    return { text: [...nodes, ...queues, rest].join(), nodes, queues };
  }

  #numberOf(part: unknown): number {
    const text = JSON.stringify(part);
    const number = this.#numbers.get(text) ?? this.#numbers.size;
    this.#numbers.set(text, number);
    return number;
  }
}

function withoutComment({ comment: _comment, ...rest }: { readonly comment?: unknown }): unknown {
  return rest;
}

function stateOf(node: RaftNode): unknown {
  const peers = node.servers.map(({ sid, nextIndex, matchIndex, phase, replied, vote }) => [
    sid.slice(0, 4),
    nextIndex,
    matchIndex,
    phase,
    replied,
    vote.slice(0, 4),
  ]);
  const log = node.log.map((entry) => [keyOf(entry), entry.servers === undefined ? 0 : 1]);
  const { role, term, vote, leader, commitIndex, votes, logStart } = node;
  const { joining, candidateRetrying, hadLeader, everHadLeader, prevotePassed } = node;
  const flags = [joining, candidateRetrying, hadLeader, everHadLeader, prevotePassed, isDeaf(node)];
  const commands = node.commands.map(({ eid, index }) => [eid.slice(-4), index]);
  const phase = role === "leader" ? node.electionTimeoutMs <= node.pingTimeoutMs : 0;
  return [role, term, vote, leader, commitIndex, votes, logStart, peers, log, flags, commands, phase];
}
