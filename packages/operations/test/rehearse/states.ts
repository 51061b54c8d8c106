/** Clusters with faults, as an operator observes them. Simulated servers give the answers. */
import { parseSite } from "@ovnha/cluster/internal";
import type { MemberObservation, Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { type LoadedFile, type LoadedLog, type LoadedMember, LoadedWorld } from "@ovnha/simulator/internal/core";
import type { Plan } from "../../src/plan/plan.ts";
import { rehearsePlan, type RehearsePlanOptions } from "../../src/rehearse/edge/rehearse-plan.ts";
import type { MemberDatabaseFacts, RestoreFacts } from "../../src/survey/facts.ts";

export const NB = "OVN_Northbound";
export const SB = "OVN_Southbound";
export const idOf = (n: number): string => `${(0xa000 + n).toString(16)}1234-5678-4abc-8def-0123456789ab`;
export const CLUSTER = idOf(100);
export const OTHER = idOf(200);
export const addressOf = (n: number, database = NB): string => `tcp:10.0.0.${n}:${database === NB ? 6643 : 6644}`;
const upTo = (size: number): number[] => Array.from({ length: size }, (_, index) => index + 1);
const LAST = 5_000_000_000;

/** `isShared`: Kube-OVN, where one command stops or starts both servers of a member. */
export function siteOf(size: number, isShared = false): Site {
  const members = upTo(size).map((n) => ({
    name: `m${n}`,
    address: `10.0.0.${n}`,
    ssh: `m${n}`,
    nb: { address: addressOf(n, NB) },
    sb: { address: addressOf(n, SB) },
  }));
  return parseSite(JSON.stringify({ profile: isShared ? "kube-ovn" : "debian", members }), "test");
}

type Member = LoadedMember & { readonly isUnreachable?: boolean; readonly isTorn?: boolean };

/** One database. It begins healthy, with m1 as the leader. */
export class State {
  readonly database: string;
  readonly members: Member[];

  constructor(size = 3, database = NB, version = "3.1.0") {
    this.database = database;
    this.members = upTo(size).map((n) => ({
      ...{ name: `m${n}`, address: addressOf(n, database), version, process: "running", leads: n === 1 },
      file: this.#file(n, CLUSTER, upTo(size), LAST),
    }));
  }

  #file(n: number, clusterId: string, of: readonly number[], lastIndex: number): LoadedFile {
    const id = (each: number): string => idOf(clusterId === CLUSTER ? each : each + 50);
    const servers = Object.fromEntries(of.map((each) => [id(each), addressOf(each, this.database)]));
    const log = { term: 7, lastTerm: 7, lastIndex, commitIndex: lastIndex, servers, electionTimerMs: 1_000 };
    return { serverId: id(n), clusterId, log };
  }

  set(n: number, change: Partial<Member>): this {
    this.members[n - 1] = { ...this.members[n - 1]!, ...change };
    return this;
  }

  log(n: number, change: Partial<LoadedLog>): this {
    const { file } = this.members[n - 1]!;
    return file?.log === undefined ? this : this.set(n, { file: { ...file, log: { ...file.log, ...change } } });
  }

  /** These members are a cluster of their own. */
  cluster(clusterId: string, of: readonly number[], lastIndex = 3): this {
    for (const n of of) this.set(n, { file: this.#file(n, clusterId, of, lastIndex) });
    return this;
  }

  with(fault: Fault, ...members: readonly number[]): this {
    for (const n of members) FAULTS[fault](this, n);
    return this;
  }
}

export const FAULTS: Record<Fault, (state: State, n: number) => unknown> = {
  dead: (state, n) => state.set(n, { process: "stopped" }),
  hung: (state, n) => state.set(n, { process: "frozen" }),
  unreachable: (state, n) => state.set(n, { process: "stopped", isUnreachable: true }),
  wiped: (state, n) => state.set(n, { process: "stopped", file: undefined }),
  deleted: (state, n) => state.set(n, { afterStop: { file: undefined } }),
  old: (state, n) =>
    state.set(n, { process: "stopped" }).log(n, { term: 6, lastTerm: 6, lastIndex: LAST - 30, commitIndex: LAST - 30 }),
  torn: (state, n) => state.set(n, { process: "stopped", isTorn: true }),
  damaged: (state, n) => {
    const { file } = state.members[n - 1]!;
    state.set(n, { process: "stopped", file: file && { ...file, isRefused: true } });
  },
  isolated: (state, n) => state.set(n, { cutFrom: state.members.map(({ name }) => name).toSpliced(n - 1, 1) }),
  cut: (state, n) => state.set(n, { cutFrom: [`m${(n % state.members.length) + 1}`] }),
  rejoined: (state, n) => state.set(n, { file: { serverId: idOf(20 + n), clusterId: CLUSTER, log: undefined } }),
  bootstrap: (state, n) => state.cluster(idOf(200 + n), [n]),
  full: (state, n) => state.set(n, { isDiskFull: true }),
  leaving: (state, n) => state.set(n, { isLeaving: true }),
  "power cut": (state) => upTo(state.members.length).map((n) => state.set(n, { process: "stopped" })),
};

export type Fault =
  | "dead"
  | "hung"
  | "unreachable"
  | "wiped"
  | "deleted"
  | "old"
  | "torn"
  | "damaged"
  | "isolated"
  | "cut"
  | "rejoined"
  | "bootstrap"
  | "full"
  | "leaving"
  | "power cut";

/** Observes the databases 20 s after their faults. */
export function observed(...states: readonly State[]): Observation {
  let atMs = 0;
  const databases = states.map(({ database, members }) => {
    const world = new LoadedWorld(
      database,
      members.map((member) =>
        member.process === "stopped" && member.afterStop
          ? { ...member, ...member.afterStop, afterStop: undefined }
          : member,
      ),
      1,
    );
    world.run(20_000);
    atMs = world.nowMs;
    const times = { via: "test", atMs, tookMs: 0 };
    const timeout = { ok: false, error: { code: "TIMEOUT", message: "no answer" }, ...times } as const;
    const seen = world.machines.map((machine, index): MemberObservation => {
      const { name: member, isUnreachable, isTorn, version } = members[index]!;
      const asked = { remote: `tcp:10.0.0.${index + 1}:6641`, control: "/run/test.ctl" };
      if (isUnreachable === true) return { member, asked, server: timeout, status: timeout, disk: timeout };
      const own = {
        ...machine.observe(),
        asked,
        ...(machine.active && {
          version: { ok: true, value: `ovsdb-server (Open vSwitch) ${version}`, ...times } as const,
        }),
      };
      if (isTorn !== true || own.disk?.ok !== true || own.disk.value.file === undefined) return own;
      const file = { ...own.disk.value.file, damage: "the last record is incomplete", isTorn };
      return { ...own, disk: { ...own.disk, value: { ...own.disk.value, file } } };
    });
    return { database, members: seen };
  });
  return { startedMs: atMs, endedMs: atMs, databases };
}

const HOST_FILE = { sizeBytes: 1, modifiedMs: 0, mode: 0o640, owner: { user: "0", group: "0" } };

/** What a survey of the hosts finds at the time of an observation. */
export function hostsOf(site: Site, { databases, endedMs }: Observation): RestoreFacts {
  const keyOf = (database: string) => (database === NB ? "nb" : "sb");
  const factsOf = ({ disk, server, status }: MemberObservation): MemberDatabaseFacts => {
    const row = server?.ok === true ? server.value : undefined;
    const lines = status?.ok === true && status.value.type === "status" ? status.value.status.servers : undefined;
    return {
      file: disk?.ok === true && disk.value.file !== undefined ? HOST_FILE : undefined,
      ...{ folder: "writable", freeBytes: 2 ** 40, schemaVersion: undefined },
      fileSid: disk?.ok === true ? disk.value.file?.serverId : undefined,
      lock: disk?.ok === true && disk.value.process === "running" ? "held" : "free",
      server: row && { cid: undefined, sid: undefined, index: undefined, ...row },
      configured: (lines ?? []).map(({ short, address, isSelf }) => ({ shortId: short, address, self: isSelf })),
    };
  };
  return {
    ...{ id: "0123abcd", atMs: endedMs, workFolder: "/work", sources: [], workFreeBytes: 2 ** 40 },
    uuids: upTo(20).map((n) => idOf(300 + n)),
    databases: databases.map(({ database }) => keyOf(database)),
    members: site.members.map(({ name }, index) =>
      databases[0]?.members[index]?.disk?.ok === false
        ? { name, where: name, reachable: false, reason: "no answer" }
        : {
            name,
            where: name,
            reachable: true,
            missingTools: [],
            databases: Object.fromEntries(
              databases.map(({ database, members }) => [keyOf(database), factsOf(members[index]!)]),
            ),
          },
    ),
  };
}

/** Returns the harm as `CODE DATABASE MEMBER`, `passed`, or `stuck` if the plan never reached its last effect. No clock limits it. */
export async function outcomeOf(
  plan: Plan,
  site: Site,
  seen: Observation,
  options: RehearsePlanOptions = {},
): Promise<string> {
  const { blockers, rehearsal } = await rehearsePlan(plan, site, seen, {
    budgetMs: Infinity,
    variationsMax: 12,
    ...options,
  });
  const [{ code = "", harm = undefined } = {}] = blockers;
  if (harm !== undefined) return `${harm.code} ${harm.database} ${harm.member ?? ""}`.trim();
  return code || (rehearsal?.variations === 0 ? "stuck" : "passed");
}
