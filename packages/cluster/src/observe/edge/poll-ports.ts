/** The cheapest observation of a site: it uses only the client ports, and runs no command on any member. */
import { accessesOf, tlsOf } from "../../reach/edge/access.ts";
import type { Site } from "../../site/site.ts";
import { remotesHere, type Target, targetsOf } from "../../site/targets.ts";
import type { MemberObservation, Observation } from "../types.ts";
import { askServer } from "./ask.ts";
import { askedOf } from "./observe.ts";

export interface PollOptions {
  /** Schema names, or "nb" and "sb". */
  readonly databases: readonly string[];
  readonly timeoutMs: number;
  readonly signal?: AbortSignal | undefined;
}

/** Reads the `_Server` row of every server. Returns undefined if this machine has no address or no certificate for one of them. */
export async function pollClientPorts(site: Site, options: PollOptions): Promise<Observation | undefined> {
  const targets = [...targetsOf(accessesOf(site), options.databases)];
  const portsOf = (target: Target): string[] =>
    remotesHere(target).filter((remote) => !remote.startsWith("ssl:") || site.tls?.certificate !== undefined);
  if (targets.some(([, servers]) => servers.some((target) => portsOf(target).length === 0))) return undefined;

  const ask = { timeoutMs: options.timeoutMs, tls: tlsOf(site), signal: options.signal };
  const poll = async (target: Target): Promise<MemberObservation> => {
    const server = await askServer({ ...target, runner: undefined, remotes: portsOf(target) }, ask);
    return { member: target.member, asked: askedOf(target), server };
  };
  const startedMs = Date.now();
  const databases = await Promise.all(
    targets.map(async ([database, servers]) => ({ database, members: await Promise.all(servers.map(poll)) })),
  );
  return { startedMs, endedMs: Date.now(), databases };
}
