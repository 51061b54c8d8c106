/** Finds the members where they are the pods of StatefulSets. The Raft address of each begins with the name of its pod. */
import { hostOf } from "../../address.ts";
import { unixctlThrough } from "../../control/edge/through-runner.ts";
import { ClusterError } from "../../error.ts";
import {
  baseName,
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  databasesOfPod,
  type PodLayout,
} from "../../site/profile.ts";
import { runnerOfPod } from "../../site/runner-spec.ts";
import type { MemberFile, SiteFile } from "../../site/site-file.ts";
import type { FoundPods } from "./pods.ts";
import { runnerOf } from "./runners.ts";

/** Limit for each question, in ms. */
const ASK_MS = 10_000;

/**
 * Returns the content of a site file. A member is a pod that exists, or one that a cluster lists.
 * @throws ClusterError if a database has pods, and none of them answers.
 */
export async function describeStatefulSets(
  found: FoundPods,
  layout: PodLayout,
  signal: AbortSignal | undefined,
): Promise<SiteFile> {
  const { profile, names, own, values } = found;
  const members = new Map<string, MemberFile>();
  const sizes: Record<string, number> = {};
  const files: Partial<Record<DatabaseKey, { readonly file: string }>> = {};
  for (const key of DATABASE_KEYS) {
    const isOwn = (pod: string): boolean => databasesOfPod(layout, pod).includes(key);
    const pods = names.filter(isOwn);
    for (const name of pods) members.set(name, members.get(name) ?? { name, ...own });
    for (const address of await raftAddresses(found, pods, key, signal)) {
      const [name = ""] = hostOf(address)?.split(".") ?? [];
      if (isOwn(name)) members.set(name, { name, ...own, ...members.get(name), [key]: { address } });
    }
    const file = await movedFile(found, pods, key, signal);
    if (file !== undefined) files[key] = { file };
    const size = [...members.keys()].filter(isOwn).length;
    if (size > 0) sizes[key] = size;
  }
  return {
    profile: profile.name,
    ...(values === undefined ? {} : { values }),
    ...files,
    members: [...members.values()].sort((a, b) => a.name.localeCompare(b.name, "en", { numeric: true })),
    expected: { members: sizes },
  };
}

/**
 * Returns the database file if it is on a data volume at another path than the profile's, as with Atmosphere. The file must exist,
 * because a volume at the wrong path would otherwise hide that a deleted pod loses its database.
 */
async function movedFile(
  { profile, spec, own, dataMounts }: FoundPods,
  pods: readonly string[],
  key: DatabaseKey,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  for (const pod of pods) {
    const directory = dataMounts.get(pod);
    if (directory === undefined || directory === profile.pods?.databaseFolder) continue;
    const file = `${directory}/${baseName(profile.databases[key].file)}`;
    const runner = runnerOf(runnerOfPod(own.pod, pod, profile.pods, spec.namespace));
    const result = await runner.run("test", ["-f", file], { timeoutMs: ASK_MS, signal }).catch(() => undefined);
    signal?.throwIfAborted();
    if (result?.exitCode === 0) return file;
  }
  return undefined;
}

/** Asks one pod after the other, until a server lists the members of its cluster. */
async function raftAddresses(
  { profile, spec, own }: FoundPods,
  pods: readonly string[],
  key: DatabaseKey,
  signal: AbortSignal | undefined,
): Promise<string[]> {
  const errors: ClusterError[] = [];
  for (const pod of pods) {
    const runner = runnerOf(runnerOfPod(own.pod, pod, profile.pods, spec.namespace));
    const control = unixctlThrough(runner, profile.databases[key].controlSocket, { timeoutMs: ASK_MS, signal });
    try {
      const answer = await control.status(DATABASE_NAMES[key]);
      const servers = answer.type === "status" ? (answer.status.servers ?? []) : [];
      if (servers.length > 0) return servers.map(({ address }) => address);
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code === "ABORTED") throw error;
      errors.push(error);
    }
  }
  const [first] = errors;
  if (first !== undefined && errors.length === pods.length) throw first;
  return [];
}
