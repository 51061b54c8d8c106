/** What the gate needs to know beyond the databases of the site: other servers on the hosts, and pods. */
import { isDeepStrictEqual } from "node:util";
import type { ObserveOptions } from "@ovnha/cluster";
import type { Observation } from "@ovnha/cluster/core";
import {
  baseName,
  DATABASE_KEYS,
  DATABASE_NAMES,
  type DatabaseKey,
  folderOf,
  HERE,
  type Site,
  type SiteMember,
} from "@ovnha/cluster/internal/core";
import {
  askServer,
  centralPodRejection,
  REJECTION_REMEDY,
  earlyConversion,
  endedByConversion,
  kubectlGet,
} from "@ovnha/cluster/internal";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { EARLY_CONVERSION } from "../../../survey/accepted-warnings.ts";
import type { Places } from "../../../survey/edge/places.ts";
import { readStarts } from "../../lock/edge/starts.ts";
import type { GateReason } from "../gate.ts";
import { type PodDanger, whyNotDeleted } from "../pod-deletion.ts";
import { listPods, whyNotReady } from "../../../survey/edge/pods.ts";
import { storesDatabase } from "../../../survey/relays.ts";

/** What an observation must contain for all checks of the gate. */
export const GATE_EXTRAS: ObserveOptions["extras"] = ["storage", "memory", "disk", "log", "version"];

/** After this time, in ms, a pod that is not ready is no longer taken for a consequence of the restart. */
const RECENT_MS = 3_600_000;
const QUESTION_MS = 5_000;

/** Returns the reasons against taking a member down that no observation of the databases shows. */
export async function reasonsAtHosts(
  site: Site,
  places: Places,
  observation: Observation,
  member: string | undefined,
): Promise<GateReason[]> {
  if (site.profile.pods?.onlyRestarts === true)
    return (await podDangers(site)).map((danger) => ({ ...danger, database: "" }));
  const going = site.members.filter(({ name }) => member === undefined || name === member);
  const selectNodes = askUnreadyNodes(places, member);
  const found = [
    selectNodes(observation).then((nodes) =>
      nodes.flatMap(({ texts }) => texts.map((text): GateReason => ({ code: "PODS_NOT_READY", database: "", text }))),
    ),
    ...DATABASE_KEYS.map((key) => conversionAtStart(places, observation, key, member)),
    ...going.map((each) => unlistedServers(each, going, places)),
  ];
  return (await Promise.all(found)).flat();
}

/** Returns what in the specs of the pods keeps the gate shut for every member, as blockers for a plan that restarts one. */
export async function podDangers(site: Site): Promise<{ code: "CANNOT_COME_BACK"; text: string }[]> {
  const rejection = await centralPodRejection(site);
  if (rejection !== undefined) {
    const text = `a deleted ovn-central pod would not be recreated, because the API server rejects new ones: ${rejection}`;
    return [{ code: "CANNOT_COME_BACK", text: withRemedy({ text, remedy: REJECTION_REMEDY }) }];
  }
  const dangers = await dangersOfPods(site).catch((error: Error) => [{ text: error.message }]);
  return dangers.map(({ text }) => ({ code: "CANNOT_COME_BACK", text }));
}

/** Returns what deleting a pod would endanger, on a platform whose pods can only be restarted. @throws if the pods cannot be listed */
export async function dangersOfPods({ members, profile }: Site, signal?: AbortSignal): Promise<PodDanger[]> {
  if (profile.pods?.onlyRestarts !== true) return [];
  const [at = {}] = members.flatMap(({ tools }) => (tools.kind === "pod" ? [tools] : []));
  return whyNotDeleted(members, await kubectlGet(at, ["pods", `--selector=${profile.pods.selector}`], signal));
}

async function conversionAtStart(
  { site, tools }: Places,
  observation: Observation,
  key: DatabaseKey,
  starting: string | undefined,
): Promise<GateReason[]> {
  const database = DATABASE_NAMES[key];
  const seen = observation.databases.find((each) => each.database === database);
  if (seen === undefined || endedByConversion(seen.members).length === 0) return [];
  const asked = site.members
    .filter((one) => storesDatabase(one, key) && seen.members.some(({ member }) => member === one.name))
    .map(({ name: member, databases }) => {
      const { controlSocket: control, toolPrefix } = databases[key];
      const { runner, signal = new AbortController().signal } = tools(member);
      const target = { member, database, control, toolPrefix, runner };
      return askServer({ site, signal, timeoutMs: QUESTION_MS }, key, target);
    });
  const early = earlyConversion(seen, await Promise.all(asked), starting);
  if (early === undefined) return [];
  return [{ code: "EARLY_CONVERSION", database, text: withRemedy(early), accept: EARLY_CONVERSION }];
}

/** `texts` say why the pods on a member's node are not ready. `isUnread`: they could not be listed. */
export type UnreadyNode = { readonly name: string; readonly texts: readonly string[]; readonly isUnread: boolean };

/**
 * Begins to list the pods on the members' nodes. The returned function selects the node that restarted last, if it has not
 * recovered yet. It ignores the node of `going`, because a second restart of the same node may be what its pods need.
 */
export function askUnreadyNodes(places: Places, going?: string): (observation: Observation) => Promise<UnreadyNode[]> {
  const { site } = places;
  // The pods of a StatefulSet with volumes belong to no node.
  if (site.profile.pods === undefined || site.profile.pods.statefulSets !== undefined) return async () => [];
  const readNode = async ({ name, tools }: SiteMember): Promise<UnreadyNode> => {
    const which = { node: (tools.kind === "pod" && tools.node) || name };
    const pods = await listPods(site, places.host(HERE), which);
    return { name, texts: whyNotReady(pods, which), isUnread: typeof pods === "string" };
  };
  const asked = Promise.all(site.members.filter(({ name }) => name !== going).map(readNode));
  return async (observation) => {
    const unready = (await asked).filter(({ texts }) => texts.length > 0);
    if (unready.length === 0) return [];
    const [last] = (await readStarts(places, observation)).sort((a, b) => a.ageMs - b.ageMs);
    // If no start is known, any node may be the last one.
    return unready.filter(({ name }) => last === undefined || (name === last.member && last.ageMs < RECENT_MS));
  };
}

/**
 * A server that the site leaves out goes down with its host too, and nothing shows whether its cluster can spare it. It may also
 * belong to another of the `checked` members, as when a relay runs on a member's host.
 */
export async function unlistedServers(
  { name, serves, databases, tools: place }: SiteMember,
  checked: readonly SiteMember[],
  { tools }: Places,
): Promise<GateReason[]> {
  const [listed] = serves;
  const other = DATABASE_KEYS.find((key) => !serves.includes(key));
  if (listed === undefined || other === undefined) return [];
  const { controlSocket, toolPrefix } = databases[other];
  const socket = `${folderOf(databases[listed].controlSocket)}/${baseName(controlSocket)}`;
  const owners = checked.filter((each) => each.serves.includes(other) && isDeepStrictEqual(each.tools, place));
  if (owners.some((each) => each.databases[other].controlSocket === socket)) return [];
  const result = await tools(name)
    .run([...toolPrefix, "test", "-S", socket])
    .catch(() => undefined);
  if (result?.exitCode !== 0) return [];
  const text = `${name} also has a server for this database (control socket ${socket}), which was not checked. Add that server to the site file`;
  return [{ code: "NOT_ASKED", database: DATABASE_NAMES[other], text }];
}
