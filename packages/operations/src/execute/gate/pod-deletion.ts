/** Whether the pods of openstack-helm keep their files and their votes when one of them is deleted. Its values can change both. */
import type { SiteMember } from "@ovnha/cluster/internal/core";
import { z } from "zod";

const container = z.object({
  name: z.string(),
  lifecycle: z.object({ preStop: z.unknown().optional() }).optional(),
  volumeMounts: z.array(z.object({ name: z.string(), mountPath: z.string() })).default([]),
});
const pod = z.object({
  metadata: z.object({ name: z.string() }),
  spec: z.object({
    nodeName: z.string().optional(),
    containers: z.array(container),
    volumes: z.array(z.looseObject({ name: z.string() })).default([]),
  }),
});
type Pod = z.infer<typeof pod>;

/** The hook of the charts from before 2025, which only stops the server. Newer ones have none. */
const HARMLESS_HOOK = JSON.stringify({ exec: { command: ["/tmp/ovsdb-server.sh", "stop"] } });

export type PodDanger = { readonly danger: Danger; readonly text: string };

/** Returns each danger with a sentence. `listed`: the pods, as `kubectl get` prints them. */
export function whyNotDeleted(members: readonly SiteMember[], listed: readonly unknown[]): PodDanger[] {
  const pods = listed.flatMap((each) => pod.safeParse(each).data ?? []);
  const podOf = ({ tools }: SiteMember): Pod | undefined =>
    pods.find(({ metadata }) => tools.kind === "pod" && metadata.name === tools.pod);
  const dangersOf = (member: SiteMember): Danger[] => {
    const [own, [key = "nb"]] = [podOf(member), member.serves];
    if (own === undefined) return ["missing"];
    const { file, controlSocket } = member.databases[key];
    const hooks = own.spec.containers.flatMap(({ lifecycle }) => lifecycle?.preStop ?? []);
    const isBeside = (other: SiteMember): boolean =>
      other !== member && other.serves.includes(key) && podOf(other)?.spec.nodeName === own.spec.nodeName;
    const dangers: Danger[] = [];
    if (!isOn("persistentVolumeClaim", file, own, member)) dangers.push("volume");
    if (hooks.some((hook) => JSON.stringify(hook) !== HARMLESS_HOOK)) dangers.push("hook");
    if (isOn("hostPath", controlSocket, own, member) && members.some(isBeside)) dangers.push("node");
    return dangers;
  };
  return (Object.keys(DANGERS) as Danger[]).flatMap((danger) => {
    const names = members.filter((member) => dangersOf(member).includes(danger)).map(({ name }) => name);
    return names.length === 0 ? [] : [{ danger, text: `${names.join(", ")}: ${DANGERS[danger]}` }];
  });
}

const DANGERS = {
  missing: "no pod with this name has the Helm chart's labels. Check the pod name in the site file",
  volume:
    "the database file is not on a PersistentVolumeClaim, so a new pod would start without it. Take a backup, then configure a volume for the data directory in the Helm chart",
  hook: "the pod has an unknown preStop hook, which may leave the cluster or delete the database file. Review the hook, then restart the pod manually",
  node: "these pods share a node and its control socket, so a terminating pod can stop the other pod's server. Set the Helm chart's pod anti-affinity to required",
} as const;
type Danger = keyof typeof DANGERS;

/** Whether the container of the member's server has a path on a volume of this kind. The innermost mount decides. */
function isOn(kind: "persistentVolumeClaim" | "hostPath", path: string, { spec }: Pod, { tools }: SiteMember): boolean {
  const main = spec.containers.find(({ name }) => tools.kind === "pod" && name === tools.container);
  const [mount] = (main?.volumeMounts ?? [])
    .filter(({ mountPath }) => path.startsWith(mountPath.replace(/\/*$/, "/")))
    .sort((one, other) => other.mountPath.length - one.mountPath.length);
  return spec.volumes.some((volume) => volume.name === mount?.name && kind in volume);
}
