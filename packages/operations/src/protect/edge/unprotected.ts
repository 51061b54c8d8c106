/** What is not protected yet, as far as this machine can know. It is information, and no part of the health. */
import { databasesOf, type Site } from "@ovnha/cluster/core";
import { KEEPER_RIGHTS, kubectlGet } from "@ovnha/cluster/internal";
import { SiteMemory } from "../../memory/edge/site-memory.ts";
import { CONTAIN } from "../../keeper/contain.ts";
import { mayDo } from "../../keeper/proposal.ts";
import { REBUILD } from "../../keeper/rebuild.ts";
import { hasNode } from "../host-scripts.ts";
import type { ProtectedHost } from "../plan.ts";
import { GUARD_OF_BOTH, guardOf, KEEPER } from "../units.ts";
import { isForPractice, readHosts } from "./hosts.ts";

export type Unprotected = {
  /** Stable; safe to switch on. */
  readonly code: "keeper-rights" | "no-guard" | "no-backups" | "no-keeper" | "no-chart";
  readonly text: string;
  /** The command that adds the protection. Empty if the text says what to do. */
  readonly command: string;
};

export type UnprotectedOptions = {
  /** Default: the memory that `ovnha` has of this site. */
  readonly memory?: SiteMemory | undefined;
  readonly signal?: AbortSignal | undefined;
};

export const INSTALL_CHART = "helm install ovnha deploy/chart --set image=IMAGE";
const PROTECT = "ovnha protect";
const ASK_MS = 10_000;

/** Returns what is known to lack protection. A host that does not answer is left out. It sends one command to each member. */
export async function findUnprotected(site: Site, options: UnprotectedOptions = {}): Promise<Unprotected[]> {
  const { memory = new SiteMemory(site), signal } = options;
  const hasDecided = (await memory.lastDecision()) !== undefined;
  const pod = site.members.map(({ tools }) => tools).find((tools) => tools.kind === "pod");
  if (pod !== undefined) {
    if (site.profile.name !== "kube-ovn") return [];
    const namespace = `--namespace ${pod.namespace ?? "kube-system"}`;
    // Only the keeper's own pod has the site file of the chart.
    const allow = `helm upgrade ovnha deploy/chart ${namespace} --reuse-values --set 'keeper.may={${KEEPER_RIGHTS}}'`;
    if (hasDecided) return missingRights(site, "", allow);
    const asked = kubectlGet(pod, ["deployment/ovnha", "--ignore-not-found"], signal);
    // Without the right to ask, nothing is known.
    if ((await asked.catch(() => undefined))?.length !== 0) return [];
    const text = "There is no Deployment ovnha. The chart in the package adds the keeper, backups and the exporter.";
    return [{ code: "no-chart", text, command: `${INSTALL_CHART} ${namespace}` }];
  }
  if (site.path === undefined || isForPractice(site) || databasesOf(site).length === 0) return [];

  const { hosts } = await readHosts(site, ASK_MS, signal);
  const unarmed = hosts.filter((host) => isUnarmed(site, host)).map(({ name }) => name);
  const hasKeeper = hasDecided || hosts.some(({ active }) => KEEPER.units.some((unit) => active.includes(unit)));
  const canProtect = hosts.some(({ member, machine }) => member !== undefined && machine !== undefined);
  const found: Unprotected[] = [];
  const add = (code: Unprotected["code"], text: string, without: string): unknown =>
    found.push({ code, text, command: canProtect ? PROTECT : without });
  if (unarmed.length > 0)
    add("no-guard", `No disk guard is armed on ${unarmed.join(", ")}. An empty disk can start a second cluster.`, "");
  if (site.backups === undefined) add("no-backups", "The site file names no folder in backups.", "");
  if (!hasKeeper) add("no-keeper", "No keeper was found on this machine or on a member.", "ovnha keep");
  const line = `keeper: { may: [${KEEPER_RIGHTS.join(", ")}] }`;
  return [...found, ...missingRights(site, ` To give it all rights, set this key in ${site.path}:\n${line}`, "")];
}

/** Only root can read the identity, and sees the Node.js that systemd finds. */
function isUnarmed(site: Site, host: ProtectedHost): boolean {
  const { member, active, enabled, identity, isRoot, own, program } = host;
  const guard = member && guardOf(site, member, active);
  if (member === undefined || guard === undefined) return false;
  const isEnabled = [guard, GUARD_OF_BOTH].some(({ units }) => units.every((unit) => enabled.includes(unit)));
  const isRemembered = member.serves.every((key) => identity.includes(member.databases[key].file));
  // A guard that cannot run lets its server start unchecked.
  const isSkipped = guard.files.some((name) => name in own) && (program === undefined || !hasNode(host));
  return !isEnabled || (isRoot && (!isRemembered || isSkipped));
}

function missingRights(site: Site, remedy: string, command: string): Unprotected[] {
  if (mayDo(site, CONTAIN) && mayDo(site, REBUILD)) return [];
  const text = `Without the rights contain and rebuild, the keeper heals no lost quorum.${remedy}`;
  return [{ code: "keeper-rights", text, command }];
}
