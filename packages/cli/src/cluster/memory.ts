/** What this machine remembers about a site without being asked: the id and the size of the cluster of each database. */
import { createHash } from "node:crypto";
import { lstat, mkdir } from "node:fs/promises";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import { observe } from "@ovnha/cluster";
import {
  databaseName,
  EMPTY_DATABASE,
  type History,
  type KnownCluster,
  type Observation,
  type Site,
  track,
} from "@ovnha/cluster/core";
import { followClusters } from "@ovnha/operations/site";
import { z } from "zod";
import { readText } from "../terminal/read.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { knownSchema, replaceFile } from "./history.ts";

type Environment = Terminal["environment"];

/**
 * Returns the folder for what this user keeps about a site; it may not exist yet. A site file is identified by its path, so
 * that it stays the same site when its members change.
 */
export function stateFolder(site: Site, { XDG_STATE_HOME: state, HOME: home }: Environment): string {
  const remotes = site.members.flatMap((member) => Object.values(member.remotes)).sort();
  const name =
    site.path ??
    site.workloadUid ??
    (site.text === undefined ? [site.source, ...remotes].join(" ") : resolve(site.source));
  const base = state?.startsWith("/") ? state : join(home || homedir(), ".local", "state");
  return join(base, "ovnha", createHash("sha256").update(name).digest("hex").slice(0, 12));
}

/**
 * Returns the path of a JSON file in a state folder.
 * @throws if the folder is missing, or another user could write to it: a planted id would make the real cluster foreign.
 */
export async function fileIn(folder: string, name: string): Promise<string> {
  const found = await lstat(folder);
  if (!found.isDirectory() || found.uid !== process.getuid?.() || (found.mode & 0o022) !== 0)
    throw new Error(`${folder} is not a private folder of this user`);
  return join(folder, `${encodeURIComponent(name)}.json`);
}

async function read(site: Site, environment: Environment, database: string): Promise<KnownCluster | undefined> {
  try {
    const path = await fileIn(stateFolder(site, environment), databaseName(database));
    const text = await readText(path, { bytesMax: 4_096, remedy: "" });
    return knownSchema.parse(JSON.parse(text ?? ""));
  } catch {
    // Every command also works without a memory.
    return undefined;
  }
}

async function write(site: Site, environment: Environment, database: string, known: KnownCluster): Promise<boolean> {
  try {
    const folder = stateFolder(site, environment);
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await replaceFile(await fileIn(folder, databaseName(database)), textOf(known));
    return true;
  } catch {
    return false;
  }
}

function textOf({ clusterId, content }: KnownCluster = {}): string {
  return `${JSON.stringify({ clusterId, content })}\n`;
}

/** Returns a history that has only what this machine remembers of these databases. */
export async function recall(site: Site, environment: Environment, databases: readonly string[]): Promise<History> {
  const known = databases.map(async (name) => [name, { ...EMPTY_DATABASE, ...(await read(site, environment, name)) }]);
  return { version: 1, databases: Object.fromEntries(await Promise.all(known)) };
}

/** Records the id of a cluster that was created on purpose; undefined forgets the id. Returns false if it cannot be stored. */
export function recordClusterId(
  site: Site,
  environment: Environment,
  database: string,
  clusterId: string | undefined,
): Promise<boolean> {
  return write(site, environment, database, { clusterId });
}

/** A machine also learns the id of an accidental cluster if that is the first that it sees. These ids a person has confirmed. */
const ACCEPTED = "accepted-clusters";
const ACCEPTED_MAX = 20;

/** Returns the ids of the clusters of which an operator has said on this machine that they are meant to be as they are. */
export async function acceptedClusters(site: Site, environment: Environment): Promise<string[]> {
  try {
    const path = await fileIn(stateFolder(site, environment), ACCEPTED);
    return z.array(z.string()).parse(JSON.parse((await readText(path, { bytesMax: 4_096, remedy: "" })) ?? ""));
  } catch {
    return [];
  }
}

/** Records the clusters that run now as the valid ones. Returns one message for each database where that failed. */
export async function acceptClusters(
  site: Site,
  { environment, signal }: Pick<Terminal, "environment" | "signal">,
  databases: readonly string[] | undefined,
): Promise<string[]> {
  const { history } = track(undefined, await observe(site, { databases, extras: ["memory"], signal }));
  const failures: string[] = [];
  for (const [database, known] of Object.entries(history.databases)) {
    if (known.clusterId === undefined)
      failures.push(`${database}: not all members answer from one cluster; start or remove the others first`);
    else if (!(await write(site, environment, database, known)))
      failures.push(`${database}: ${stateFolder(site, environment)} cannot be written; set XDG_STATE_HOME`);
  }
  const ids = Object.values(history.databases).flatMap(({ clusterId }) => clusterId ?? []);
  const accepted = [...new Set([...ids, ...(await acceptedClusters(site, environment))])].slice(0, ACCEPTED_MAX);
  if (ids.length > 0 && failures.length === 0)
    await replaceFile(await fileIn(stateFolder(site, environment), ACCEPTED), `${JSON.stringify(accepted)}\n`);
  return failures;
}

/**
 * Like `track`, with the memory of this machine. `before` is the history that the verdict used. The memory is read for each
 * observation, because another command may have recorded a new id.
 */
export async function trackSite(
  site: Site,
  environment: Environment,
  history: History | undefined,
  observation: Observation,
): Promise<ReturnType<typeof track> & { readonly before: History }> {
  const databases = { ...history?.databases };
  const stored = new Map<string, string>();
  for (const { database } of observation.databases) {
    const known = await read(site, environment, database);
    stored.set(database, textOf(known));
    if (known === undefined) continue;
    const { clusterId, content } = known;
    databases[database] = { ...(databases[database] ?? EMPTY_DATABASE), clusterId, content };
  }
  // Another operator may have rebuilt the cluster.
  const before = await followClusters(site, { version: 1, databases }, observation);
  const tracked = track(before, observation, { expected: site.expected });
  for (const [database, text] of stored) {
    const known = tracked.history.databases[database] ?? {};
    if (textOf(known) !== text) await write(site, environment, database, known);
  }
  return { ...tracked, before };
}
