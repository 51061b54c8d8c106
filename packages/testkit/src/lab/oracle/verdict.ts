/** Decides whether a network is worse than before, or not as good as it could be. */
import type { Key } from "../server.ts";
import type { Bindings } from "./bindings.ts";
import { hasGap, lostSince, type PathState } from "./packets.ts";

export type DatabaseState = {
  readonly key: Key;
  /** The members that have received a new write, and have stored it. None: the database does not work. */
  readonly serving: readonly string[];
  /** The members whose server answers with the site's content, with or without a quorum. */
  readonly answering: readonly string[];
  /** The members with a file that has the site's content, in place or set aside. */
  readonly copies: readonly string[];
  /** Rows of the healthy site that a serving member lacks. */
  readonly missingRows: readonly string[];
  /** The number of clusters that have a leader and the site's content. */
  readonly clusters: number;
  /** The Raft addresses in the leader's configuration, and those that the members' hosts have. Both are sorted. */
  readonly configured: readonly string[];
  readonly addresses: readonly string[];
};

export type NetworkState = {
  readonly databases: readonly DatabaseState[];
  /** The writes that a cluster with the site's content has acknowledged. */
  readonly acknowledged: readonly string[];
  /** Those of them that all serving members return. If Northbound does not work: those in any file or backup. */
  readonly kept: readonly string[];
  /** Undefined if Southbound does not work. */
  readonly bindings?: Bindings | undefined;
  /** The members on which ovn-northd runs and is not paused. */
  readonly northds: readonly string[];
  readonly isTranslating: boolean;
  readonly isFollowing: boolean;
  readonly wasReset: boolean;
  /** The number of OpenFlow flows on all hypervisors. */
  readonly flows: number;
  /** The paths between the guests. */
  readonly paths: readonly PathState[];
  /** For each server of another site: its process, file and members, as text. */
  readonly strangers: readonly string[];
};

/** Full health, or the databases that must accept writes. */
export type Demand = "healthy" | readonly Key[];

export type Verdict = {
  /** What is worse than doing nothing. */
  readonly worse: readonly string[];
  /** What is not worse, but falls short of the demand. */
  readonly short: readonly string[];
};

export const NO_COMPLAINT: Verdict = { worse: [], short: [] };

/** `before` is what doing nothing would have left. */
export function verdictOf(before: NetworkState, after: NetworkState, demand: Demand): Verdict {
  const each = (check: (now: DatabaseState, index: number) => Iterable<string>): string[] =>
    after.databases.flatMap((now, index) => [...check(now, index)].map((text) => `${now.key}: ${text}`));
  return {
    worse: [...networkHarm(before, after), ...each((now, index) => databaseHarm(before.databases[index] ?? now, now))],
    short: [
      ...each((now) => databaseShortfall(now, demand)),
      ...(demand === "healthy" ? networkShortfall(before, after) : []),
    ],
  };
}

/** Names each path that has lost a packet since the site was healthy, whether to the damage or to the command. */
export function packetLosses(healthy: readonly PathState[], now: readonly PathState[]): string[] {
  return now
    .filter((path) => !path.isAlive || lostSince(healthy, path).length > 0)
    .map(({ name }) => `the guests' path "${name}" has lost packets`);
}

export function without(all: readonly string[], others: Iterable<string>): string[] {
  const set = new Set(others);
  return all.filter((each) => !set.has(each));
}

function* networkHarm(was: NetworkState, now: NetworkState): Generator<string> {
  const lost = without([...was.kept, ...without(now.acknowledged, was.acknowledged)], now.kept);
  if (lost.length > 0) yield `${lost.length} acknowledged writes are lost, from ${lost[0]} to ${lost.at(-1)}`;
  if (was.isTranslating && !now.isTranslating) yield "ovn-northd no longer translates";
  if (was.isFollowing && !now.isFollowing) yield "ovn-controller no longer follows";
  if (now.northds.length < was.northds.length) yield `ovn-northd runs on [${now.northds}], before on [${was.northds}]`;
  if (now.flows < was.flows) yield `the hypervisors have ${now.flows} flows, before ${was.flows}`;
  for (const path of now.paths) {
    if (!wasAlive(was, path)) continue;
    if (!path.isAlive) yield `the guests' path "${path.name}" has died`;
    else if (hasGap(lostSince(was.paths, path))) yield `the guests' path "${path.name}" was dead for a second or more`;
  }
  for (const [index, text] of was.strangers.entries())
    if (now.strangers[index] !== text)
      yield `a server of another site was changed from ${text} to ${now.strangers[index]}`;
}

function wasAlive({ paths }: NetworkState, { name }: PathState): boolean {
  return paths.some((path) => path.name === name && path.isAlive);
}

function* databaseHarm(was: DatabaseState, now: DatabaseState): Generator<string> {
  const missing = without(now.missingRows, was.missingRows);
  if (missing.length > 0) yield `${missing.length} rows are lost, such as ${missing[0]}`;
  if (now.serving.length < was.serving.length) yield `fewer members serve: [${now.serving}], before [${was.serving}]`;
  if (now.clusters > Math.max(1, was.clusters)) yield `${now.clusters} clusters accept writes`;
  if (now.serving.length > 0) return;
  if (now.answering.length < was.answering.length)
    yield `fewer members answer: [${now.answering}], before [${was.answering}]`;
  if (now.copies.length < was.copies.length) yield `fewer members have a file: [${now.copies}], before [${was.copies}]`;
}

function* databaseShortfall(now: DatabaseState, demand: Demand): Generator<string> {
  if (now.serving.length === 0) {
    if (demand === "healthy" || demand.includes(now.key)) yield "the site's content accepts no writes";
  } else if (demand === "healthy") {
    if (now.serving.length < now.addresses.length)
      yield `only [${now.serving}] of ${now.addresses.length} members serve`;
    if (`${now.configured}` !== `${now.addresses}`)
      yield `the configuration is [${now.configured}], not [${now.addresses}]`;
  }
}

function* networkShortfall(was: NetworkState, now: NetworkState): Generator<string> {
  if (!was.isTranslating && !now.isTranslating) yield "ovn-northd does not translate";
  if (!was.isFollowing && !now.isFollowing) yield "ovn-controller does not follow";
  for (const path of now.paths)
    if (!wasAlive(was, path) && !path.isAlive) yield `the guests' path "${path.name}" is dead`;
  if (now.wasReset) yield "ovn-controller was reset";
}
