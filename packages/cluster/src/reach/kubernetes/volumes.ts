/**
 * The volumes of a StatefulSet's pods. A pod of ovnha mounts one only if it belongs to a single node. A volume that can move would
 * stay attached to the node of that pod, and a database pod that the scheduler puts elsewhere could not start.
 */
import { z } from "zod";
import { DATABASE_KEYS, type DatabaseKey } from "../../site/profile.ts";
import type { SiteMember } from "../../site/site.ts";
import { mainContainer } from "./own-pods.ts";
import type { Workload, Workloads } from "./workloads.ts";

export function podNameOf({ name, tools }: SiteMember): string {
  return (tools.kind === "pod" ? tools.pod : undefined) ?? name;
}

/** Returns the name of the claim that a pod has at `folder`. */
export function claimOf(set: Workload, pod: string, folder: string): string | undefined {
  const mount = mainContainer(set).volumeMounts?.find(({ mountPath }) => mountPath.replace(/\/+$/, "") === folder);
  return mount !== undefined && set.claims?.includes(mount.name) === true ? `${mount.name}-${pod}` : undefined;
}

const claim = z.object({ metadata: z.object({ name: z.string() }), spec: z.object({ volumeName: z.string().min(1) }) });

/** Returns the names of the volumes by the names of their claims. A claim without a volume is left out. */
export function boundVolumes(claims: readonly unknown[]): Map<string, string> {
  const bound = claims.flatMap((each) => claim.safeParse(each).data ?? []);
  return new Map(bound.map(({ metadata, spec }) => [metadata.name, spec.volumeName]));
}

const oneOf = z.object({ key: z.string(), operator: z.literal("In"), values: z.array(z.string()) });
const term = z.strictObject({ matchExpressions: z.array(oneOf).min(1) });
const localVolume = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({
    // Two pods cannot have a volume with ReadWriteOncePod, and the source of a rebuild is read while its server runs.
    accessModes: z.array(z.string()).refine((modes) => !modes.includes("ReadWriteOncePod")),
    nodeAffinity: z.object({ required: z.object({ nodeSelectorTerms: z.tuple([term]) }) }),
  }),
});

/** Returns the selectors of the nodes that can have each volume, by its name. A volume that any node can have is left out. */
export function nodeSelectors(volumes: readonly unknown[]): Map<string, string> {
  return new Map(
    volumes
      .flatMap((each) => localVolume.safeParse(each).data ?? [])
      .map(({ metadata, spec }) => {
        const [{ matchExpressions }] = spec.nodeAffinity.required.nodeSelectorTerms;
        return [metadata.name, matchExpressions.map(({ key, values }) => `${key} in (${values.join(",")})`).join(",")];
      }),
  );
}

/** Returns why ovnha must not stop the pods of a StatefulSet. `nodes` has the node of each member's volume. */
export function whyNoStop(set: Workload, nodes: readonly (string | undefined)[]): string | undefined {
  if (mainContainer(set).lifecycle?.preStop !== undefined)
    return `the pods of ${set.name} run a preStop hook, which may remove their files`;
  if (nodes.includes(undefined)) return `a pod of ${set.name} has no node-local volume`;
  return new Set(nodes).size < nodes.length ? `two volumes of ${set.name} are on the same node` : undefined;
}

/** Returns the domain of the cluster from the text of a pod's /etc/resolv.conf. */
export function domainOf(resolvConf: string): string | undefined {
  return /^search\s(?:.*\s)?svc\.([\w.-]*\w)/m.exec(resolvConf)?.[1];
}

/** Adds the Raft addresses that the site file lacks. The start script adds the domain to a name of `NODE_IPS` that ends in `.svc`. */
export function withRaftAddresses(
  member: SiteMember,
  { addresses, ports, tls }: Workloads,
  domain: string,
): SiteMember {
  const listed = addresses.find((address) => address.startsWith(`${podNameOf(member)}.`));
  if (listed === undefined) return member;
  const host = listed.endsWith(".svc") ? `${listed}.${domain}` : listed;
  const addressOf = (key: DatabaseKey): string => `${tls === undefined ? "tcp" : "ssl"}:${host}:${ports[key].raft}`;
  const usual = Object.fromEntries(DATABASE_KEYS.map((key) => [key, addressOf(key)]));
  return { ...member, addresses: { ...usual, ...member.addresses } };
}
