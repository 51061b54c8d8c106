/** Judges what a command has done to the network of a lab. */
import { pace } from "../../pace.ts";
import { waitFor } from "../../wait-for.ts";
import type { Host } from "../host.ts";
import { type Lab, pauseMs } from "../lab.ts";
import type { Server } from "../server.ts";
import { type Bindings, bindingsOn, erasureOf } from "./bindings.ts";
import { askNorthd, rowsOn, runsNorthd } from "./evidence.ts";
import { happens, measure, type Rows, those } from "./measure.ts";
import { lostSince, type PathState } from "./packets.ts";
import { type Demand, type NetworkState, packetLosses, type Verdict, verdictOf } from "./verdict.ts";

/** The state is judged again this long after the command. */
const LATER_MS = 30_000;
/** An election or a client's reconnection may be under way, so the oracle measures again for this long. Losses do not heal. */
const PATIENCE_MS = 20_000;
const SAMPLE_MS = 500;
/** ovn-northd may have to try every member to find the leader, and pauses for up to 8 s before each attempt. */
const SEARCH_PER_MEMBER_MS = 12_000;

export type JudgeOptions = {
  /** Judges only the state now: not 30 s later, and not after a change of the Southbound leader. */
  readonly isQuick?: boolean | undefined;
  /** Demands that the guests have lost no packet since the oracle was started, which was before the damage. */
  readonly losesNoPacket?: boolean | undefined;
  /** Default: 20,000. */
  readonly patienceMs?: number;
};

export class Oracle implements Disposable {
  readonly #lab: Lab;
  readonly #rows: Rows;
  readonly #bindings: Bindings;
  readonly #southboundIndex: number;
  readonly #healthyPaths: readonly PathState[];
  #before: NetworkState | undefined;
  #state: NetworkState | undefined;
  /** The first sample in which Southbound had too few datapaths. */
  #dip: string | undefined;
  #isSampling = false;

  constructor(lab: Lab, rows: Rows, bindings: Bindings, southboundIndex: number, healthyPaths: readonly PathState[]) {
    this.#lab = lab;
    this.#rows = rows;
    this.#bindings = bindings;
    this.#southboundIndex = southboundIndex;
    this.#healthyPaths = healthyPaths;
  }

  /** The last measurement. */
  get state(): NetworkState | undefined {
    return this.#state;
  }

  /** Measures what doing nothing would leave, and starts to sample Southbound. Call it after the damage, before the command. */
  async before(): Promise<NetworkState> {
    const state = await this.#measure();
    this.#before = state;
    this.#lab.note(`oracle, before: ${summaryOf(state, this.#healthyPaths)}`);
    // If the damage itself has emptied Southbound, that is not the command's doing.
    const isEmptied = (await this.#findDip()) !== undefined;
    if (!isEmptied && !this.#isSampling) void this.#sample();
    return state;
  }

  /** Judges the state now, 30 s after this call, and after forced changes of the Southbound leader and the active ovn-northd. */
  async judge(
    demand: Demand = "healthy",
    { isQuick = false, losesNoPacket = false, patienceMs = PATIENCE_MS }: JudgeOptions = {},
  ): Promise<Verdict> {
    const laterMs = performance.now() + LATER_MS;
    const found = { worse: new Map<string, string>(), short: new Map<string, string>() };
    const stage = async (when: string): Promise<void> => {
      const verdict = await this.#verdict(demand, found.worse.size + found.short.size > 0 ? 0 : patienceMs, when);
      for (const kind of ["worse", "short"] as const)
        for (const text of verdict[kind]) if (!found[kind].has(text)) found[kind].set(text, `${when}: ${text}`);
    };
    await stage("after the command");
    if (!isQuick) {
      await pace(Math.max(0, laterMs - performance.now()));
      await stage("30 s later");
      const when = "after a change of the Southbound leader";
      if (await this.#changeLeader()) await stage(when);
      else if (demand === "healthy") found.short.set(when, "Southbound did not change its leader");
      // A standby that uses the wrong Northbound does its harm only when it gets the lock, so each gets its turn.
      for (const host of await those(this.#lab.members, runsNorthd)) {
        const turn = `after ovn-northd on ${host.name} has taken over`;
        if (await this.#passLockTo(host)) await stage(turn);
        else if (demand === "healthy") found.short.set(turn, `ovn-northd on ${host.name} did not get the lock`);
      }
    }
    const losses = losesNoPacket ? packetLosses(this.#healthyPaths, this.#state?.paths ?? []) : [];
    return { worse: [...found.worse.values()], short: [...found.short.values(), ...losses] };
  }

  [Symbol.dispose](): void {
    this.#isSampling = false;
  }

  async #verdict(demand: Demand, patienceMs: number, when: string): Promise<Verdict> {
    if (this.#before === undefined) throw new Error("call before() of the oracle between the damage and the command");
    const endMs = performance.now() + patienceMs;
    for (;;) {
      const state = await this.#measure();
      const { worse, short } = verdictOf(this.#before, state, demand);
      const erasure = state.bindings ? erasureOf(this.#bindings, state.bindings, this.#before.bindings) : [];
      if (worse.length + short.length === 0 || performance.now() >= endMs) {
        this.#lab.note(`oracle, ${when}: ${summaryOf(state, this.#healthyPaths)}`);
        const dip = this.#dip === undefined ? [] : [this.#dip];
        return { worse: [...erasure, ...dip, ...worse], short };
      }
      await pace(2_000);
    }
  }

  /** A measurement fails if a server ends in the middle of it. */
  async #measure(): Promise<NetworkState> {
    this.#state = await waitFor(() => measure(this.#lab, this.#rows), {
      what: "a measurement of the network",
      pauseMs,
    });
    return this.#state;
  }

  /** Every ovn-northd then connects again, and another one may get the lock. */
  async #changeLeader(): Promise<boolean> {
    const old = await this.#lab.leader("sb");
    if (old === undefined) return false;
    const hasChanged = async (): Promise<boolean> => ((await this.#lab.leader("sb")) ?? old).host !== old.host;
    const transfer = async (): Promise<boolean> => {
      await old.control("cluster/failure-test", "transfer-leadership");
      return happens(hasChanged, 5_000);
    };
    return happens(transfer, 20_000);
  }

  /** Passes the lock on until this host has it. One round is not enough, because an instance joins the queue only once it has reconnected. */
  async #passLockTo(wanted: Host): Promise<boolean> {
    const passOn = async (): Promise<boolean> => {
      const holders = await those(this.#lab.siteHosts, async (host) =>
        (await askNorthd(host, "status")).includes("active"),
      );
      if (holders.includes(wanted)) return true;
      for (const host of holders) {
        await askNorthd(host, "pause");
        await pace(SAMPLE_MS);
        await askNorthd(host, "resume");
      }
      return false;
    };
    return happens(passOn, SEARCH_PER_MEMBER_MS * this.#lab.members.length);
  }

  async #sample(): Promise<void> {
    this.#isSampling = true;
    while (this.#isSampling && this.#dip === undefined) {
      this.#dip = await this.#findDip();
      await pace(SAMPLE_MS);
    }
  }

  async #findDip(): Promise<string | undefined> {
    for (const server of this.#lab.servers("sb")) {
      const pid = server.pid();
      if ((await datapathsOn(server)) >= this.#lab.switches || !(await this.#isUsedByClients(server))) continue;
      // The server may have caught up, or been replaced, between the questions.
      const count = await datapathsOn(server);
      if (count < this.#lab.switches && server.pid() === pid)
        return `Southbound on ${server.host.name} served ${count} datapaths for ${this.#lab.switches} switches`;
    }
    return undefined;
  }

  /** Clients refuse an accidental cluster, because its log is shorter than the one they know. */
  async #isUsedByClients(server: Server): Promise<boolean> {
    const row = await server.row();
    return (
      row?.connected === true && ((row.index ?? 0) >= this.#southboundIndex || (await this.#lab.hasContent(server)))
    );
  }
}

/** Infinity: the server does not answer. */
function datapathsOn(server: Server): Promise<number> {
  return server.transact([{ op: "select", table: "Datapath_Binding", where: [], columns: ["_uuid"] }]).then(
    ([rows = []]) => rows.length,
    () => Number.POSITIVE_INFINITY,
  );
}

/** Records the rows of a healthy lab. Call it before any damage. */
export async function startOracle(lab: Lab, replacesFlows = false): Promise<Oracle> {
  const record = async (): Promise<Oracle | undefined> => {
    const { isFollowing, paths } = await measure(lab, { nb: [], sb: [] });
    // Only a path that worked before this measurement can have no loss after it.
    if (!isFollowing || paths.some(({ isAlive, lost, sent }) => !isAlive || lost.includes(sent))) return undefined;
    const [nb, sb] = await Promise.all([lab.leader("nb"), lab.leader("sb")]);
    const index = (await sb?.row())?.index;
    if (nb === undefined || sb === undefined || index === undefined) return undefined;
    const southRows = (await rowsOn(sb)).filter((row) => !replacesFlows || !row.startsWith("Logical_Flow "));
    return new Oracle(lab, { nb: await rowsOn(nb), sb: southRows }, await bindingsOn(sb), index, paths);
  };
  return waitFor(record, { what: "the lab to be healthy", pauseMs });
}

function summaryOf(
  { databases, acknowledged, kept, northds, isTranslating, isFollowing, flows, paths }: NetworkState,
  healthyPaths: readonly PathState[],
): string {
  const lossOf = (path: PathState): string =>
    `${path.name} ${lostSince(healthyPaths, path).length}${path.isAlive ? "" : " (dead)"}`;
  return [
    ...databases.map(({ key, serving, copies }) => `${key} serves on [${serving}], files on [${copies}]`),
    `${kept.length} of ${acknowledged.length} writes`,
    `ovn-northd on [${northds}] ${isTranslating ? "translates" : "does not translate"}`,
    `ovn-controller ${isFollowing ? "follows" : "does not follow"}, ${flows} flows`,
    `lost packets: ${paths.map(lossOf).join(", ")}`,
  ].join("; ");
}
