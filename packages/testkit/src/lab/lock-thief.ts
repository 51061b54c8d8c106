/** A mock of the part of Kube-OVN's leader checker that steals the lock of ovn-northd. */
import { finished } from "./hub.ts";
import type { Lab } from "./lab.ts";
import { askNorthd } from "./oracle/evidence.ts";
import { happens, those } from "./oracle/measure.ts";
import { DATABASES, type Server } from "./server.ts";

const INTERVAL_MS = 5_000;

/**
 * While no member has an active ovn-northd, steals the lock on each Southbound leader for 1 s, with 5 s between thefts.
 * The first theft comes at once, so that it also hits an operation that is shorter than the interval.
 */
export class LockThief implements AsyncDisposable {
  readonly #lab: Lab;
  readonly #running: Promise<void>;
  #isStopped = false;
  #thefts = 0;

  constructor(lab: Lab) {
    this.#lab = lab;
    this.#running = this.#run();
  }

  /** How often a server has granted the lock. */
  get thefts(): number {
    return this.#thefts;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await this.#running;
  }

  async #run(): Promise<void> {
    while (!this.#isStopped)
      if (await happens(() => this.#isStopped || this.#check(), INTERVAL_MS))
        await happens(() => this.#isStopped, INTERVAL_MS);
  }

  /** Returns whether it has stolen a lock. */
  async #check(): Promise<boolean> {
    const states = await Promise.all(this.#lab.members.map((host) => askNorthd(host, "status")));
    if (states.some((state) => state.includes("active"))) return false;
    return (await those(this.#lab.servers("sb"), (server) => this.#stealIfLeader(server))).length > 0;
  }

  async #stealIfLeader(server: Server): Promise<boolean> {
    if (!(await server.row())?.leader) return false;
    const { host } = server;
    const command = ["ovsdb-client", "--timeout=1", "steal", host.remote(DATABASES.sb.clientPort), "ovn_northd"];
    if (!(await finished(host.start(command))).output.includes('"locked":true')) return false;
    this.#thefts++;
    this.#lab.note(`the leader checker has stolen the lock on ${host.name} for 1 s`);
    return true;
  }
}
