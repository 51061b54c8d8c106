/** What is not protected yet, as far as this machine can know. It is information, and no part of the health. */
import { resolve } from "node:path";
import { findRamFileSystem } from "@ovnha/backup/internal";
import { hostRunners } from "@ovnha/cluster";
import { databasesOf, HERE, runnerAt, type Site } from "@ovnha/cluster/core";
import { KEEPER_RIGHTS, kubectlGet, parseChartDeployment } from "@ovnha/cluster/internal";
import { expectsContinuousBackup } from "../../examine/edge/backups.ts";
import { storageWarnings } from "../../memory/edge/ram.ts";
import { SiteMemory } from "../../memory/edge/site-memory.ts";
import { mayDo } from "../../keeper/limits.ts";
import { IDENTITY_PATH } from "../../survey/facts.ts";
import { hasNode } from "../host-scripts.ts";
import type { ProtectedHost } from "../plan.ts";
import { BACKUP, CONTINUOUS_BACKUP, GUARD_OF_BOTH, guardOf, KEEPER, siteLine, type UnitSet } from "../units.ts";
import { isForPractice, readHosts } from "./hosts.ts";

export type Unprotected = {
  /** Stable; safe to switch on. */
  readonly code:
    | "keeper-rights"
    | "no-guard"
    | "no-backups"
    | "no-continuous-backup"
    | "no-keeper"
    | "no-chart"
    | "in-ram";
  readonly text: string;
  /** The command that adds the protection. Empty if the text says what to do. */
  readonly command: string;
};

export type UnprotectedOptions = {
  /** Default: the memory that `ovnha` has of this site. */
  readonly memory?: SiteMemory | undefined;
  readonly signal?: AbortSignal | undefined;
};

export const INSTALL_CHART = "helm install ovnha deploy/chart --set image=IMAGE --set backups.continuous=true";
const PROTECT = "ovnha protect";
const NO_CONTINUOUS_BACKUP = {
  code: "no-continuous-backup",
  text: "There is no continuous backup. If all members lose their disks, every write since the last backup is lost.",
} as const;
const ASK_MS = 10_000;

/** Returns what is known to lack protection. A host that does not answer is left out. */
export async function findUnprotected(site: Site, options: UnprotectedOptions = {}): Promise<Unprotected[]> {
  const { memory = new SiteMemory(site), signal } = options;
  const hasDecided = (await memory.lastDecision()) !== undefined;
  const inRam = await storageWarnings(site.backups, hasDecided ? memory.folder : undefined, signal);
  return [...inRam.map(asInRam), ...(await findMissing(site, hasDecided, signal))];
}

function asInRam(warning: string): Unprotected {
  return { code: "in-ram", text: `${warning}.`, command: "" };
}

async function findIdentityInRam(site: Site, { name, member, identity }: ProtectedHost): Promise<Unprotected[]> {
  if (member === undefined || identity.length === 0) return [];
  const path = site.identity ?? IDENTITY_PATH;
  const found = await findRamFileSystem(path, runnerAt(hostRunners(site), name));
  if (found === undefined) return [];
  const text = `${path} on ${name} is in RAM (${found}), so after a reboot the disk guard cannot detect a wipe. Set "identity" in the site file to a path on a disk`;
  return [asInRam(text)];
}

/** Returns the missing services and permissions. `hasDecided`: a keeper has run on this machine. */
async function findMissing(site: Site, hasDecided: boolean, signal: AbortSignal | undefined): Promise<Unprotected[]> {
  const pod = site.members.map(({ tools }) => tools).find((tools) => tools.kind === "pod");
  if (pod !== undefined) {
    if (site.profile.name !== "kube-ovn") return [];
    const namespace = `--namespace ${pod.namespace ?? "kube-system"}`;
    const upgrade = `helm upgrade ovnha deploy/chart ${namespace} --reuse-values`;
    const noStream = {
      ...NO_CONTINUOUS_BACKUP,
      text: `${NO_CONTINUOUS_BACKUP.text} Build IMAGE from this version of ovnha, because older images cannot run one.`,
      command: `${upgrade} --set image=IMAGE --set backups.continuous=true`,
    };
    // Only the keeper's own pod has the site file of the chart.
    const allow = `${upgrade} --set 'keeper.may={${KEEPER_RIGHTS}}'`;
    if (hasDecided)
      return [...((await expectsContinuousBackup(site, signal)) ? [] : [noStream]), ...missingRights(site, "", allow)];
    const asked = kubectlGet(pod, ["deployment/ovnha", "--ignore-not-found"], signal);
    // Without the right to ask, nothing is known.
    const deployments = await asked.catch(() => undefined);
    if (deployments === undefined) return [];
    if (deployments.length > 0)
      return parseChartDeployment(deployments[0])?.hasContinuousBackup === false ? [noStream] : [];
    const text =
      "The ovnha Deployment was not found. Install the bundled Helm chart for automatic recovery, backups and metrics.";
    return [{ code: "no-chart", text, command: `${INSTALL_CHART} ${namespace}` }];
  }
  if (site.path === undefined || isForPractice(site) || databasesOf(site).length === 0) return [];

  const { hosts } = await readHosts(site, ASK_MS, signal);
  const unarmed = hosts.filter((host) => isUnarmed(site, host));
  const keepers = hosts.filter((host) => runs(host, KEEPER));
  const backsUpElsewhere = hosts.some((host) => !host.isHere && runs(host, BACKUP));
  const stoppedKeeper = findStopped(hosts, KEEPER, "no-keeper");
  const canProtect = hosts.some(({ member, machine }) => member !== undefined && machine !== undefined);
  const found = (await Promise.all(hosts.map((host) => findIdentityInRam(site, host)))).flat();
  const add = (code: Unprotected["code"], text: string, without: string): unknown =>
    found.push({ code, text, command: canProtect ? PROTECT : without });
  if (unarmed.length > 0) add("no-guard", unarmedText(unarmed), "");
  if (site.backups === undefined && !backsUpElsewhere)
    add("no-backups", 'No backup directory is configured (the "backups" key in the site file).', "");
  else found.push(...findStopped(hosts, BACKUP, "no-backups"));
  const stoppedStream = findStopped(hosts, CONTINUOUS_BACKUP, NO_CONTINUOUS_BACKUP.code);
  const hasStreamUnit = stoppedStream.length > 0 || hosts.some((host) => runs(host, CONTINUOUS_BACKUP));
  // A single member may be a standalone server, which cannot be followed.
  if (!hasStreamUnit && site.members.length > 1 && !(await expectsContinuousBackup(site, signal))) {
    const byHand = site.backups === undefined ? "" : "ovnha backup take --follow";
    found.push({ ...NO_CONTINUOUS_BACKUP, command: canProtect ? `${PROTECT} --continuous` : byHand });
  }
  found.push(...stoppedStream, ...stoppedKeeper);
  if (!hasDecided && keepers.length + stoppedKeeper.length === 0)
    add(
      "no-keeper",
      "No keeper (the automatic recovery service) was found on this machine or on any member.",
      "ovnha keep",
    );
  // This file says nothing about the rights of a keeper that reads another one.
  const path = resolve(site.path);
  if (keepers.length > 0 && !keepers.some((host) => keeperReads(host, path))) return found;
  // A keeper of an older version rejects a site file that lists restore. It has no continuous backup either.
  const rights = KEEPER_RIGHTS.filter(
    (right) => right !== "restore" || hasStreamUnit || site.keeper?.may?.includes(right),
  );
  const line = `keeper: { may: [${rights.join(", ")}] }`;
  return [...found, ...missingRights(site, ` To allow all actions, set this key in ${site.path}:\n${line}`, "")];
}

function unarmedText(hosts: readonly ProtectedHost[]): string {
  const namesOf = (some: readonly ProtectedHost[]): string => some.map(({ name }) => name).join(", ");
  const text = `The disk guard is not active on ${namesOf(hosts)}. A server that starts on an empty disk can bootstrap a second cluster (split brain).`;
  const withoutNode = hosts.filter((host) => host.isRoot && !hasNode(host));
  return withoutNode.length === 0 ? text : `${text} First install Node.js 20.19 or newer on ${namesOf(withoutNode)}.`;
}

function runs({ active }: ProtectedHost, { units }: UnitSet): boolean {
  return units.every((unit) => active.includes(unit));
}

/** Names a unit that `protect` has installed, if it runs on no host. */
function findStopped(hosts: readonly ProtectedHost[], set: UnitSet, code: Unprotected["code"]): Unprotected[] {
  const host = hosts.find(({ own }) => set.files.every((name) => name in own));
  if (host === undefined || hosts.some((each) => runs(each, set))) return [];
  const units = set.units.join(" ");
  const place = host.name === HERE ? "this machine" : host.name;
  const text = `${units} is not running on ${place}. To start it, run as root on that host:\nsystemctl enable --now ${units}`;
  return [{ code, text, command: "" }];
}

/** A unit that the operator wrote on this machine is taken to read the same file. */
function keeperReads({ isHere, own }: ProtectedHost, path: string): boolean {
  return isHere && KEEPER.files.every((name) => own[name]?.includes(siteLine(path)) ?? true);
}

/** Only root can read the identity, and sees the Node.js that systemd finds. */
function isUnarmed(site: Site, host: ProtectedHost): boolean {
  const { member, active, enabled, identity, isRoot, own, program } = host;
  const guard = member && guardOf(site, member, active);
  if (member === undefined || guard === undefined) return false;
  const isEnabled = [guard, GUARD_OF_BOTH].some(({ units }) => units.every((unit) => enabled.includes(unit)));
  const isRemembered = member.serves.every((key) => identity.includes(member.databases[key].file));
  // A guard that cannot run neither compares identities nor learns new ones.
  const isSkipped = guard.files.some((name) => name in own) && (program === undefined || !hasNode(host));
  return !isEnabled || (isRoot && (!isRemembered || isSkipped));
}

function missingRights(site: Site, remedy: string, command: string): Unprotected[] {
  if (mayDo(site, "contain") && mayDo(site, "rebuild")) return [];
  const text = `Automatic recovery cannot restore a lost quorum unless keeper.may allows both contain and rebuild.${remedy}`;
  return [{ code: "keeper-rights", text, command }];
}
