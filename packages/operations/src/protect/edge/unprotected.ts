/** What is not protected yet, as far as this machine can know. It is information, and no part of the health. */
import { resolve } from "node:path";
import { findRamFileSystem, IDENTITY_PATH } from "@ovnha/backup/internal";
import { hostRunners, kubectlGet, parseChartDeployment } from "@ovnha/cluster/internal";
import { databasesOf, runnerAt, type Site } from "@ovnha/cluster/internal/core";
import { expectsContinuousBackup } from "../../examine/edge/backups.ts";
import { storageWarnings } from "../../memory/edge/ram.ts";
import { SiteMemory } from "../../memory/edge/site-memory.ts";
import { mayDo } from "../../keeper/limits.ts";
import type { ChartSurvey } from "../check/edge/on-kubernetes.ts";
import { cannotRead } from "../check/edge/service-files.ts";
import { type HostSurvey, isUnarmed, runs, unitStatus } from "../check/systemd.ts";
import { hasRuntime } from "../host-scripts.ts";
import type { ProtectedHost } from "../plan.ts";
import { isFirstInstallation } from "../scope.ts";
import type { Unprotected } from "../types.ts";
import { BACKUP, CONTINUOUS_BACKUP, KEEPER, siteLine, type UnitSet } from "../units.ts";
import { isForPractice, readHosts } from "./hosts.ts";

export type UnprotectedOptions = {
  /** Default: the memory that `ovnha` has of this site. */
  readonly memory?: SiteMemory | undefined;
  readonly signal?: AbortSignal | undefined;
};

export const INSTALL_CHART = "helm install ovnha deploy/chart --set image=IMAGE";
const PROTECT = "ovnha protect";
const NO_CONTINUOUS_BACKUP = {
  code: "no-continuous-backup",
  text: "There is no continuous backup. If all members lose their disks, every write since the last backup is lost.",
} as const;
const ASK_MS = 10_000;

/** Returns what is known to lack protection. A host that does not answer is left out. */
export async function findUnprotected(site: Site, options: UnprotectedOptions = {}): Promise<Unprotected[]> {
  const { memory = new SiteMemory(site), signal } = options;
  return listUnprotected(site, await surveySetup(site, memory, signal), memory, signal);
}

/** What is installed. `hasDecided`: a keeper has run on this machine. `chart` is set if the servers run in pods. */
export type Setup = HostSurvey & { readonly hasDecided: boolean; readonly chart?: ChartSurvey };

/** Asks systemd or Kubernetes what is installed. */
export async function surveySetup(site: Site, memory: SiteMemory, signal: AbortSignal | undefined): Promise<Setup> {
  const hasDecided = (await memory.lastDecision()) !== undefined;
  const withoutHosts = { hasDecided, hosts: [], failures: [], identitiesInRam: [] };
  const pod = site.members.map(({ tools }) => tools).find((tools) => tools.kind === "pod");
  if (pod !== undefined) {
    const { kind, namespace, context, kubeconfig, kubectl } = pod;
    const at = { kind, namespace, context, kubeconfig, kubectl };
    const asked = kubectlGet(at, ["deployment/ovnha", "--ignore-not-found"], signal);
    return { ...withoutHosts, chart: { at, deployments: await asked.catch(cannotRead("the ovnha Deployment")) } };
  }
  if (!canHaveUnits(site)) return withoutHosts;
  const { hosts, failures } = await readHosts(site, { timeoutMs: ASK_MS, signal });
  const identitiesInRam = (await Promise.all(hosts.map((host) => findIdentityInRam(site, host)))).flat();
  return { hasDecided, hosts, failures, identitiesInRam };
}

/** Like {@link findUnprotected}, for a setup that was already read. */
export async function listUnprotected(
  site: Site,
  setup: Setup,
  memory: SiteMemory,
  signal: AbortSignal | undefined,
): Promise<Unprotected[]> {
  const inRam = await storageWarnings(site.backups, setup.hasDecided ? memory.folder : undefined, signal);
  return [...[...inRam, ...setup.identitiesInRam].map(asInRam), ...(await findMissing(site, setup, signal))];
}

function canHaveUnits(site: Site): site is Site & { readonly path: string } {
  return site.path !== undefined && !isForPractice(site) && databasesOf(site).length > 0;
}

function asInRam(warning: string): Unprotected {
  return { code: "in-ram", text: `${warning}.`, command: "" };
}

async function findIdentityInRam(site: Site, { name, member, identity }: ProtectedHost): Promise<string[]> {
  if (member === undefined || identity.length === 0) return [];
  const path = site.identity ?? IDENTITY_PATH;
  const found = await findRamFileSystem(path, runnerAt(hostRunners(site), name));
  if (found === undefined) return [];
  const text = `${path} on ${name} is in RAM (${found}), so after a reboot the disk guard cannot detect a wipe. Set "identity" in the site file to a path on a disk`;
  return [text];
}

/** Returns the missing services and permissions. */
async function findMissing(site: Site, setup: Setup, signal: AbortSignal | undefined): Promise<Unprotected[]> {
  const { hasDecided, hosts, failures, chart } = setup;
  if (chart !== undefined) {
    const { at, deployments } = chart;
    if (site.profile.name !== "kube-ovn") return [];
    const namespace = `--namespace ${at.namespace ?? "kube-system"}`;
    const upgrade = `helm upgrade ovnha deploy/chart ${namespace} --reuse-values`;
    const noStream = {
      ...NO_CONTINUOUS_BACKUP,
      text: `${NO_CONTINUOUS_BACKUP.text} Build IMAGE from this version of ovnha, because older images cannot run one.`,
      command: `${upgrade} --set image=IMAGE --set backups.continuous=true`,
    };
    // Only the keeper's own pod has the site file of the chart.
    const allow = `${upgrade} --set 'keeper.may={${withHealing(site).join()}}'`;
    if (hasDecided)
      return [...((await expectsContinuousBackup(site, signal)) ? [] : [noStream]), ...missingRights(site, "", allow)];
    // Without the right to ask, nothing is known.
    if (deployments instanceof Error) return [];
    if (deployments.length > 0)
      return parseChartDeployment(deployments[0])?.hasContinuousBackup === false ? [noStream] : [];
    const text =
      "The ovnha Deployment was not found. Install the bundled Helm chart for automatic recovery, backups and metrics.";
    return [{ code: "no-chart", text, command: `${INSTALL_CHART} ${namespace}` }];
  }
  if (!canHaveUnits(site)) return [];

  const unarmed = hosts.filter((host) => isUnarmed(site, host));
  const keepers = hosts.filter((host) => runs(host, KEEPER));
  const backsUpElsewhere = hosts.some((host) => !host.isHere && runs(host, BACKUP));
  const stoppedKeeper = findStopped(hosts, KEEPER, "no-keeper");
  const canProtect = hosts.some(({ member, machine }) => member !== undefined && machine !== undefined);
  const isFirst = canProtect && isFirstInstallation(hosts);
  // A host that has not answered may run the services.
  const isComplete = failures.length === 0;
  const found: Unprotected[] = [];
  const add = (code: Unprotected["code"], text: string, without: string): unknown =>
    found.push({ code, text, command: canProtect ? PROTECT : without });
  if (unarmed.length > 0) add("no-guard", unarmedText(unarmed), "");
  if (site.backups === undefined && !backsUpElsewhere && isComplete)
    add("no-backups", 'No backup directory is configured (the "backups" key in the site file).', "");
  else found.push(...findStopped(hosts, BACKUP, "no-backups"));
  const stoppedStream = findStopped(hosts, CONTINUOUS_BACKUP, NO_CONTINUOUS_BACKUP.code);
  const hasStreamUnit = stoppedStream.length > 0 || hosts.some((host) => runs(host, CONTINUOUS_BACKUP));
  if (!hasStreamUnit && isComplete && !(await expectsContinuousBackup(site, signal))) {
    const byHand = site.backups === undefined ? "" : "ovnha backup take --follow";
    const protect = isFirst ? PROTECT : `${PROTECT} --continuous`;
    found.push({ ...NO_CONTINUOUS_BACKUP, command: canProtect ? protect : byHand });
  }
  found.push(...stoppedStream, ...stoppedKeeper);
  if (!hasDecided && isComplete && keepers.length + stoppedKeeper.length === 0)
    add(
      "no-keeper",
      "No keeper (the automatic recovery service) was found on this machine or on any member.",
      "ovnha keep",
    );
  // This file says nothing about the rights of a keeper that reads another one.
  const path = resolve(site.path);
  if (keepers.length > 0 && !keepers.some((host) => keeperReads(host, path))) return found;
  // The first run of protect sets the key.
  if (isFirst && keepers.length === 0 && site.keeper?.may === undefined) return found;
  const line = `keeper: { may: [${withHealing(site).join(", ")}] }`;
  return [...found, ...missingRights(site, ` Set this key in ${site.path}:\n${line}`, "")];
}

function unarmedText(hosts: readonly ProtectedHost[]): string {
  const namesOf = (some: readonly ProtectedHost[]): string => some.map(({ name }) => name).join(", ");
  const text = `The disk guard is not active on ${namesOf(hosts)}. A server that starts on an empty disk can bootstrap a second cluster (split brain).`;
  const withoutNode = hosts.filter((host) => host.isRoot && !hasRuntime(host));
  return withoutNode.length === 0
    ? text
    : `${text} Unless you use the single executable of ovnha, first install Node.js 26.15 or newer on ${namesOf(withoutNode)}.`;
}

/** Names a unit that `protect` has installed, if it runs on no host. */
function findStopped(hosts: readonly ProtectedHost[], set: UnitSet, code: Unprotected["code"]): Unprotected[] {
  const host = hosts.find(({ own }) => set.files.every((name) => name in own));
  if (host === undefined || hosts.some((each) => runs(each, set))) return [];
  return [{ code, text: unitStatus(host, set)?.text ?? "", command: "" }];
}

/** A unit that the operator wrote on this machine is taken to read the same file. */
function keeperReads({ isHere, own }: ProtectedHost, path: string): boolean {
  return isHere && KEEPER.files.every((name) => own[name]?.includes(siteLine(path)) ?? true);
}

function missingRights(site: Site, remedy: string, command: string): Unprotected[] {
  if (mayDo(site, "rebuild") && mayDo(site, "restore")) return [];
  const text = `The keeper may not repair every wipe. With heal in keeper.may, it makes every repair that discards nothing.${remedy}`;
  return [{ code: "keeper-rights", text, command }];
}

/** Returns the allowed actions with `heal`. The others stay, because an action that is named may discard data. */
function withHealing({ keeper }: Site): string[] {
  return ["heal", ...(keeper?.may ?? [])];
}
