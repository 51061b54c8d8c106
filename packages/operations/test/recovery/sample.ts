/** Recoveries of sample clusters, whose statuses a test writes line by line. */
import type { DiskFacts, FileFacts, Observation } from "@ovnha/cluster/core";
import { type Site, statusOf } from "@ovnha/cluster/internal/core";
import {
  addressOf,
  AT_MS,
  CLUSTER_ID,
  changeRow,
  idOf,
  type SampleCluster,
  shortOf,
} from "@ovnha/testkit/sample-cluster";
import type { Condition } from "../../src/plan/condition.ts";
import type { Plan } from "../../src/plan/plan.ts";
import { planRecovery, type RecoveryFacts, type RecoveryPlan } from "../../src/planners/recover/plan.ts";
import type { Evidence } from "../../src/survey/survey.ts";
import { hostsOf } from "../rehearse/states.ts";
import { SITE } from "../support/planned.ts";

const ROOM = { freeBytes: 2 ** 40 };
const WIPED: DiskFacts = { ...ROOM, process: "stopped" };

function fileOf(index: number, size: number, more: Partial<FileFacts> = {}): FileFacts {
  const servers = Object.fromEntries(Array.from({ length: size }, (_, at) => [idOf(at + 1), addressOf(at + 1)]));
  return {
    ...{ path: "/var/lib/ovn/ovnsb_db.db", format: "clustered", clusterId: CLUSTER_ID, servers },
    ...{ serverId: idOf(index), address: addressOf(index), term: 7, lastTerm: 7, lastIndex: 100, commitIndex: 100 },
    ...more,
  };
}

export function withFile(one: SampleCluster, index: number, more: Partial<FileFacts>): SampleCluster {
  const process = one.at(index).status?.ok === true ? "running" : "stopped";
  return one.disk(index, { ...ROOM, process, file: fileOf(index, one.members.length, more) });
}

export function wipe(one: SampleCluster, ...members: readonly number[]): SampleCluster {
  for (const index of members) one.kill(index).disk(index, WIPED);
  return one;
}

/** They have lost their leader, and ask for votes. */
export function leaderless(one: SampleCluster, ...members: readonly number[]): SampleCluster {
  const alive = members.map(shortOf);
  for (const index of members)
    changeRow(one, index, { leader: false })
      .at(index)
      .change(({ connections = [], servers = [] }) => ({
        role: "candidate",
        leader: "unknown",
        term: 8,
        connections: connections.map((link) => ({ ...link, isConnected: alive.includes(link.nickname) })),
        servers: servers.map((line) =>
          line.isSelf ? line : { ...line, lastMessageMs: alive.includes(line.short) ? 500 : 60_000 },
        ),
      }));
  return one;
}

/** Each member whose disk the test has not set gets a sound file that fits its status. */
export function withDisks(observation: Observation): Observation {
  const databases = observation.databases.map(({ database, members }) => ({
    database,
    members: members.map((seen, at) => {
      const status = statusOf(seen);
      const isRunning = seen.status?.ok === true || seen.status?.error.code === "TIMEOUT";
      const clusterId = typeof status?.clusterId === "object" ? status.clusterId.uuid : CLUSTER_ID;
      const serverId = status?.serverId?.uuid ?? idOf(at + 1);
      const lastIndex = (status?.log?.end ?? 101) - 1;
      const file: FileFacts =
        status?.state === "joining cluster"
          ? { path: "/db", format: "joining", serverId, address: addressOf(at + 1) }
          : fileOf(at + 1, members.length, { clusterId, serverId, lastIndex, commitIndex: lastIndex });
      const value: DiskFacts = { ...ROOM, process: isRunning ? "running" : "stopped", file };
      return { disk: { ok: true, value, via: "test", atMs: AT_MS, tookMs: 1 } as const, ...seen };
    }),
  }));
  return { ...observation, databases };
}

/** The site with just the observed members, and what a survey of it finds. */
export function surveyed(seen: Observation, whole: Site = SITE): [site: Site, facts: RecoveryFacts] {
  const members = whole.members
    .slice(0, seen.databases[0]?.members.length)
    .map((member, at) => ({ ...member, addresses: { nb: addressOf(at + 1), sb: addressOf(at + 1) } }));
  const site = { ...whole, members, expected: { ...whole.expected, members: members.length } };
  const observation = withDisks(seen);
  return [site, { observation, hosts: hostsOf(site, observation) }];
}

export type SampleOptions = Evidence & { readonly site?: Site };

export function recoveryOf(seen: Observation, options: SampleOptions = {}): RecoveryPlan {
  const [site, facts] = surveyed(seen, options.site);
  const { history, rows, expected } = options;
  return planRecovery({ ...site, ...(expected && { expected }) }, { ...facts, history, rows }, options);
}

/** The ids of the steps that change a server, a file in use or the membership. */
export const actsOf = ({ steps }: Plan): string[] =>
  steps.filter(({ effects = [] }) => effects.length > 0).map(({ id }) => id);
export const takenBy = ({ steps }: Plan): string[] =>
  steps.filter(({ isDestructive }) => isDestructive).map(({ id }) => id);
export const askedBy = ({ questions }: RecoveryPlan): string[] => [...new Set(questions.map(({ code }) => code))];

/** The ids that `cluster/kick` is called with. */
export function kickedBy({ steps }: Plan): string[] {
  const commands = steps.flatMap((step) => step.do).flatMap((one) => (one.kind === "run" ? [one.command] : []));
  return [...new Set(commands.flatMap((words) => (words.includes("cluster/kick") ? words.slice(-1) : [])))];
}

export function joinsOf({ steps }: Plan): { address: string; remotes: readonly string[]; cid: string }[] {
  return steps.flatMap((step) => step.do).filter((action) => action.kind === "join-cluster");
}

/** What must hold before the first step whose id begins with `id`. */
export function guardsOf({ steps }: Plan, id: string): Condition[] {
  const step = steps.find((one) => one.id.startsWith(id));
  if (step === undefined) throw new Error(`no step ${id} among ${steps.map((one) => one.id).join(", ")}`);
  return step.before.flatMap((check) => (check.kind === "observed" ? [check.condition] : []));
}
