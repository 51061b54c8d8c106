/** Finds the services of the Helm chart, from outside the cluster or from the keeper's own container. It creates no pod. */
import {
  DISK_GUARD_OBJECTS,
  KEEPER_PATHS,
  kubectlGet,
  type PodSpec,
  parseChartDeployment,
  readDiskGuard,
  runnerOf,
} from "@ovnha/cluster/internal";
import { localRunner } from "@ovnha/runner";
import { mayDo } from "../../../keeper/limits.ts";
import { type FoundServices, type Installation, type Status, servicesNotFound, unknown } from "../facts.ts";
import { containerStatus, gateStatus, nodeFault, type Pod, parsePods } from "../kubernetes.ts";
import { scheduleStatus } from "../kubernetes.ts";
import { mayBeInstalling, podGuardStatus } from "../pod-guard.ts";
import { readThisMachine, type Search } from "./on-hosts.ts";
import { cannotRead, DEFAULT_SITE_FILE, READ_MS, readServiceFiles } from "./service-files.ts";
import { findStorageInRam, type ServiceHost, scrapeExporter, servicePaths } from "./service-files.ts";

const OBJECTS = ["cronjob/ovnha-backup", "deployment/ovnha-gate", "poddisruptionbudget/ovnha-gate"];

/** `deployments` has the ovnha Deployment, if it exists. */
export type ChartSurvey = { readonly at: PodSpec; readonly deployments: readonly unknown[] | Error };

/** Searches the namespace of the database pods, and this machine. */
export async function findOnKubernetes(search: Search, survey: ChartSurvey): Promise<FoundServices> {
  const { site, hasDecided, signal } = search;
  const { at, deployments } = survey;
  const isAbsent = !(deployments instanceof Error) && deployments.length === 0;
  const local = async (isHere: boolean): Promise<Installation[]> => (isHere ? [await readThisMachine(search)] : []);
  if (isAbsent) return { installations: await local(hasDecided || site.backups !== undefined), others: {} };

  const [listed, objects, configMaps] = await Promise.all([
    kubectlGet(at, ["pods", "--selector=app in (ovnha,ovnha-gate,ovn-central)"], signal).catch(cannotRead("the pods")),
    kubectlGet(at, [...OBJECTS, "--ignore-not-found"], signal).catch(cannotRead("the backup schedule and the gate")),
    kubectlGet(at, [...DISK_GUARD_OBJECTS, "--ignore-not-found"], signal).catch(
      cannotRead("the disk guard's ConfigMaps"),
    ),
  ]);
  const notFound = async ({ message }: Error): Promise<FoundServices> => {
    const others = servicesNotFound(message);
    return {
      installations: await local(hasDecided),
      others: { ...others, gate: others.keeper, "disk-guards": others.keeper },
    };
  };
  if (listed instanceof Error) return notFound(listed);
  const pods = parsePods(listed);
  const pod = pods.find(({ app }) => app === "ovnha");
  // The service account of an older chart may list pods, but not read its own Deployment.
  if (pod === undefined && deployments instanceof Error) return notFound(deployments);
  const chart = await readChart(search, survey, pod, scheduleStatus(objects));
  const members = site.members.length;
  const guard = configMaps instanceof Error ? configMaps : await readDiskGuard(at, configMaps, listed, signal);
  const guards = podGuardStatus(pods, guard, members);
  const isEarly = search.isQuick && guards?.state === "failing" && mayBeInstalling(configMaps, Date.now());
  return {
    installations: [chart, ...(await local(hasDecided && !isInPod(search)))],
    others: { gate: gateStatus(objects, pods, members), "disk-guards": isEarly ? unknown(guards.text) : guards },
  };
}

/** The chart's service account may not run commands in its own pod. */
function isInPod({ memory, hasDecided }: Search): boolean {
  return hasDecided && "KUBERNETES_SERVICE_HOST" in process.env && memory.folder.startsWith(KEEPER_PATHS.state);
}

async function readChart(
  search: Search,
  { at, deployments }: ChartSurvey,
  pod: Pod | undefined,
  schedule: Status,
): Promise<Installation> {
  const { site, isQuick, signal } = search;
  const chart = deployments instanceof Error ? undefined : parseChartDeployment(deployments[0]);
  const pinned = chart?.node;
  const node = pod?.node ?? pinned;
  const host = node ?? "its node";
  const statusOf = (container: string): Status => containerStatus("ovnha", pod, container);
  const specOf = (container: string): Pod["containers"][number] | undefined =>
    pod?.containers.find(({ name }) => name === container);

  // Both containers mount the saved state and the backups.
  const container = ["keeper", "exporter"].find((name) => statusOf(name).state === "working");
  const remote = pod && container !== undefined ? runnerOf({ ...at, pod: pod.name, container }) : undefined;
  const runner = isInPod(search) ? localRunner() : remote;
  const inside = runner && { host, runner, signal };
  const paths = servicePaths(site, DEFAULT_SITE_FILE, KEEPER_PATHS.state);
  const files = inside ? await readServiceFiles(inside, paths, site) : new Error(statusOf("keeper").text);

  // A pod that has answered and is ready needs no further request.
  const isSuspect = node !== undefined && (files instanceof Error || pod?.isReady !== true);
  const fault = isSuspect ? await findNodeFault(at, node, node === pinned, signal) : undefined;
  const isProbed = !isQuick && inside !== undefined && !(files instanceof Error);
  const isScraped = !isQuick && inside !== undefined && fault === undefined && statusOf("exporter").state === "working";
  const hasStream = chart?.hasContinuousBackup ?? specOf("continuous-backup") !== undefined;
  const services = {
    keeper: fault ?? statusOf("keeper"),
    backups: fault ?? schedule,
    "continuous-backup": hasStream ? (fault ?? statusOf("continuous-backup")) : undefined,
    offsite: chart?.offsite === undefined ? undefined : fault,
    exporter: isScraped
      ? await scrapeExporter(inside, specOf("exporter")?.args.join(" ") ?? "")
      : (fault ?? statusOf("exporter")),
  };
  return {
    host,
    isOnMember: site.members.some(({ tools }) => tools.kind === "pod" && tools.node === host),
    services,
    files: fault === undefined ? files : new Error(fault.text),
    backupAdvice: `To take one now, run:\nkubectl exec -n ${at.namespace ?? "kube-system"} deployment/ovnha -- ovnha backup take --gzip`,
    inRam: isProbed ? await findStorageInRam(inside, files) : undefined,
    denial: isProbed && mayDo(files.site, "rebuild", "restore") ? await findDenial(inside) : undefined,
  };
}

async function findNodeFault(
  at: PodSpec,
  node: string,
  isPinned: boolean,
  signal: AbortSignal | undefined,
): Promise<Status | undefined> {
  const nodes = await kubectlGet(at, ["nodes", `--field-selector=metadata.name=${node}`], signal).catch(
    () => undefined,
  );
  return nodes && nodeFault(node, nodes, isPinned);
}

/** A site file from a ConfigMap can allow repairs for which the chart has created no Role. */
async function findDenial({ runner, signal }: ServiceHost): Promise<Installation["denial"]> {
  const asked = runner.run("kubectl", ["auth", "can-i", "create", "jobs"], { timeoutMs: READ_MS, signal });
  const answer = (await asked.catch(() => undefined))?.stdout ?? "";
  if (answer.startsWith("yes")) return undefined;
  return answer.startsWith("no")
    ? "its service account may not create Jobs (set the chart's keeper.may)"
    : new Error("its Kubernetes permissions could not be read");
}
