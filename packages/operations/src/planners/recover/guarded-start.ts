/** Keeps a recovery from starting a server that the disk guard would block. */
import { blockingGuardOf, joinSentences, ovnha } from "@ovnha/cluster/internal";
import { hostFacts } from "../../survey/facts.ts";
import { type GuardRefusal, guardRefusal } from "../../survey/guard.ts";
import { namesOf, type Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { ask, type MemberRepair } from "./repair.ts";

/** Returns whether a stopped server's guard knows its file to be an older copy. A rejoin resets the guard. */
export function isOutdatedForGuard(situation: Situation, server: Server): boolean {
  return server.state === "stopped" && refusalOf(situation, server)?.isOutdated === true;
}

/** Turns the start of a server into a question if its guard remembers another cluster, which only an operator may overrule. */
export function requireGuard(situation: Situation, repair: MemberRepair): MemberRepair {
  const { server, kind } = repair;
  // The operator's answer is stored as an acceptance before the plan runs, which updates the guard.
  const isAnswered = situation.options.kept?.[situation.key] !== undefined;
  const refusal = kind === "start" && !isAnswered ? refusalOf(situation, server) : undefined;
  if (refusal === undefined || refusal.isOutdated) return repair;
  const accept = {
    text: "if this cluster has the right data, update the guard with {command}",
    command: ovnha("accept", situation.clusterId?.slice(0, 8) ?? "CLUSTER"),
  };
  const restore = { text: "Otherwise, run {command}", command: ovnha("restore", "BACKUP") };
  const remedy = situation.leader === undefined ? joinSentences(accept, restore) : accept;
  const detail = `the disk guard blocks the start: ${refusal.message}`;
  return ask(server, "blocked by the disk guard", "CANNOT_START", remedy, detail);
}

/** Returns one line about the servers that their guards have blocked. It quotes one guard, because the others usually say the same. */
export function describeBlocked({ servers }: Situation): string[] {
  const blocked = servers.filter(({ view }) => blockingGuardOf(view) !== undefined);
  // A plain wipe is the least surprising reason.
  const quoted = blocked.find(({ disk }) => disk?.guard?.verdict === "refused") ?? blocked[0];
  if (quoted === undefined) return [];
  const where = blocked.length > 1 ? ` on ${quoted.name}` : "";
  return [`${namesOf(blocked)}: blocked by the disk guard, which says${where}: "${quoted.disk?.guard?.message}"`];
}

/** Returns whether a guard would keep a member without a file from bootstrapping this database. */
export function isGuarded({ key, options, servers }: Situation): boolean {
  return servers.some(({ name, disk }) => (disk?.guard ?? hostFacts(options.hosts, name, key)?.guarded) !== undefined);
}

function refusalOf({ key, options, servers }: Situation, server: Server): GuardRefusal | undefined {
  const others = servers.filter((other) => other !== server && (other.disk === undefined || other.file !== undefined));
  const files = others.map(({ file }) => file);
  return guardRefusal(hostFacts(options.hosts, server.name, key)?.guarded, server.file, files);
}
