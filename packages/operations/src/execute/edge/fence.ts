/** Holds the `ovn_northd` lock on Southbound servers. Each server has its own lock, and releases it when the connection ends. */
import { setTimeout as pause } from "node:timers/promises";
import {
  clientRemote,
  DATABASE_NAMES,
  northdFolder,
  readServerAnswer,
  serverQuestion,
  type SiteMember,
} from "@ovnha/cluster/internal/core";
import { callNorthd, dialerOf } from "@ovnha/cluster/internal";
import { openSession, type RawSession } from "@ovnha/client";
import { PlanError } from "../../plan/error.ts";
import { serverRef } from "../../plan/server.ts";
import type { Places } from "../../survey/edge/places.ts";
import { askServer } from "../../survey/edge/servers.ts";

const LOCK = "ovn_northd";
/** The limit for one connection, and for fencing all running servers, in ms. */
const CONNECT_MS = 15_000;
/** A server that is starting must be fenced within its election timer, which is at least a second by default. */
const RETRY_MS = 200;
/** Each attempt starts kubectl, and Kube-OVN's election timer is 5 s. */
const POD_RETRY_MS = 1_000;
/** How long instances that ovnha cannot ask get to notice that their Northbound has stopped, in ms. */
const UNSEEN_MS = 1_000;
/** How long an instance may compute before it answers, in s. */
export const BUSY_S = 20;

export class Fence implements AsyncDisposable {
  readonly #places: Places;
  readonly #members: readonly SiteMember[];
  /** An interruption does not abort this, because the command that the fence protects may still be running. */
  readonly #ended = new AbortController();
  readonly #held = new Map<string, RawSession>();
  /** Why the last attempt at each server failed. */
  readonly #errors = new Map<string, string>();
  readonly #loops: Promise<unknown>;

  /** Starts to fence the servers of these members, including servers that start later. */
  constructor(places: Places, names: readonly string[]) {
    this.#places = places;
    this.#members = places.site.members.filter(({ name }) => names.includes(name));
    this.#loops = Promise.all(this.#members.map((member) => this.#keep(member)));
  }

  /**
   * Waits until every server that is connected to a cluster is fenced, including the leaders, through which ovn-northd writes.
   * @throws PlanError `REFUSED` if that takes longer than `limitMs`.
   */
  async ready(limitMs: number = CONNECT_MS): Promise<void> {
    const endMs = performance.now() + limitMs;
    await Promise.all(this.#members.map((member) => this.#awaitServer(member, endMs)));
    while (!(await this.#holdsLeaders())) {
      if (performance.now() > endMs)
        throw new PlanError("REFUSED", "cannot take ovn-northd's lock, because the Southbound leader is unreachable", {
          remedy: "restore access to every running member",
        });
      await pause(RETRY_MS);
    }
  }

  holds(member: string): boolean {
    return this.#held.has(member);
  }

  /** Releases the lock once the instances have run their main loop, and so have noticed that a Northbound is gone. */
  async release(): Promise<void> {
    const { site, tools } = this.#places;
    const awaitInstance = async (member: SiteMember): Promise<unknown> => {
      const folder = northdFolder(site, member);
      const { runner, signal } = tools(member.name);
      // Only the second answer shows that a whole iteration has passed.
      return folder && callNorthd({ runner, folder, limitS: BUSY_S, signal }, ["status", "status"]);
    };
    if (this.#held.size > 0) await Promise.allSettled([pause(UNSEEN_MS), ...this.#members.map(awaitInstance)]);
    await this[Symbol.asyncDispose]();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort();
    await this.#loops;
  }

  async #holdsLeaders(): Promise<boolean> {
    const ask = (session: RawSession) =>
      session.call("transact", [...serverQuestion(DATABASE_NAMES.sb)]).then(readServerAnswer, () => undefined);
    const rows = await Promise.all([...this.#held.values()].map(ask));
    return rows.every((row) => !row?.connected || rows.some((other) => other?.leader && other.cid === row.cid));
  }

  async #awaitServer(member: SiteMember, endMs: number): Promise<void> {
    const { name } = member;
    const tools = this.#places.tools(name);
    while (!this.holds(name) && !this.#ended.signal.aborted) {
      const error = this.#errors.get(name) ?? (performance.now() > endMs ? "no response" : undefined);
      if (error !== undefined) {
        const facts = await askServer(tools, serverRef(member, "sb"), this.#places.tls).catch(() => undefined);
        if (facts?.connected !== true) return;
        if (performance.now() > endMs)
          throw new PlanError(
            "REFUSED",
            `cannot take ovn-northd's lock on the Southbound server of ${name}: ${error}`,
            {
              remedy: `make the Southbound client port of ${name} reachable from this machine, or install perl or python3 there`,
            },
          );
      }
      await pause(RETRY_MS / 4, undefined, { signal: tools.signal });
    }
  }

  async #keep(member: SiteMember): Promise<void> {
    const { signal } = this.#ended;
    do {
      await this.#hold(member).catch((error: Error) => this.#errors.set(member.name, error.message));
      this.#held.delete(member.name);
    } while (await pause(member.tools.kind === "pod" ? POD_RETRY_MS : RETRY_MS, true, { signal }).catch(() => false));
  }

  /** Holds the lock until the connection ends. Kube-OVN's leader checker steals it for a second whenever no instance is active. */
  async #hold(member: SiteMember): Promise<void> {
    const { site, tls } = this.#places;
    await using session = openSession(clientRemote(member, "sb"), {
      connectMs: CONNECT_MS,
      timeoutMs: CONNECT_MS,
      signal: this.#ended.signal,
      tls,
      transport: dialerOf(site),
    });
    const notifications = session.notifications();
    await session.call("steal", [LOCK]);
    this.#held.set(member.name, session);
    // The server accepts a new request for a lock only after the old one is withdrawn.
    for await (const { method } of notifications)
      if (method === "stolen") await Promise.all([session.call("unlock", [LOCK]), session.call("steal", [LOCK])]);
  }
}
