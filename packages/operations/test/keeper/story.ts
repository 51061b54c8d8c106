/** Collects the steps of one random schedule. */
import { drawsOf } from "@ovnha/simulator/internal/core";

export type Mount = { readonly atMs: number; readonly member: string; readonly isMounted: boolean };

/** A change of a Node. `retired`: it was deleted, or has lost its label. */
export type NodeChange = { readonly at: number; readonly name: string; readonly is: "ready" | "not ready" | "retired" };

export class Story {
  readonly draw: (range: number) => number;
  readonly steps: Record<string, unknown>[] = [];
  /** The hosts that faults can hit. */
  readonly hosts: string[];
  readonly nodes: NodeChange[] = [];
  /** Changes of the member list. Unlike `drop`, `retire` also lists the host in `keeper.retired`. */
  readonly edits: { readonly at: number; readonly add?: string; readonly retire?: string; readonly drop?: string }[] =
    [];
  readonly mounts: Mount[] = [];
  readonly silences: { readonly member: string; readonly from: number; readonly to: number }[] = [];
  #count: number;
  #addedAt = 0;

  constructor(seed: number) {
    this.draw = drawsOf(seed);
    this.#count = this.draw(5) === 0 ? 5 : 3;
    this.hosts = Array.from({ length: this.#count }, (_, index) => `m${index + 1}`);
  }

  at(seconds: number, step: Record<string, unknown>): void {
    this.steps.push({ at: `${Math.round(seconds * 1_000)}ms`, ...step });
  }

  /** From 3 s to 2 minutes, so that some faults end before the keeper acts, some while it does, and some after it. */
  span(): number {
    return 3 + this.draw(117_000) / 1_000;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[this.draw(choices.length)]!;
  }

  /** The host boots without its disk, and its start script finds an empty folder. */
  bootUnmounted(member: string, seconds: number, start: object): void {
    this.mounts.push({ atMs: seconds * 1_000 - 1, member, isMounted: false });
    this.at(seconds, { start: member, ...start });
    this.mounts.push({ atMs: (seconds + this.span()) * 1_000, member, isMounted: true });
  }

  /** Adds a host, which joins through its start script or has no file. Hosts are numbered in the order of their arrival. */
  addHost(seconds: number, isBare: boolean): [name: string, seconds: number] {
    const name = `m${++this.#count}`;
    this.#addedAt = Math.max(seconds, this.#addedAt + 1);
    this.at(this.#addedAt, { join: name });
    if (isBare) this.at(this.#addedAt, { wipe: name });
    return [name, this.#addedAt];
  }
}
