/**
 * A backup lacks the ports that were made since, and the chassis drop their flows as soon as Southbound says so. So a restore can
 * have two stages: Northbound with a paused ovn-northd, and then, once the operator has had the ports written again, Southbound.
 */
import { type DatabaseKey, databasesOf, northdFolder, type Site } from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import type { PlanFinding } from "../plan/plan.ts";
import { isAwaited, type PlanRecord } from "../plan/record.ts";
import { type Step, step } from "../plan/step.ts";
import { serving } from "../steps/context.ts";
import { type RestoreFacts, stoppedWith } from "../survey/facts.ts";

export interface StageOptions {
  /** Restores only Northbound, and leaves ovn-northd paused, so that the chassis keep their flows. */
  readonly northboundFirst?: boolean | undefined;
  /** The operator confirms that the ports are in Northbound again, so the plan may end that wait. */
  readonly resynchronized?: boolean | undefined;
}

/** What the plan would be about without the operator's stage. */
type Scope = {
  readonly databases?: readonly DatabaseKey[] | undefined;
  readonly restoresNorthbound: boolean;
  /** The site has Southbound relays, and a newly bootstrapped Southbound is running. */
  readonly relaysEmptySouthbound: boolean;
  /** A database is restored as standalone. */
  readonly isStandalone: boolean;
};

/** Returns why the stage that the operator asks for is not possible. */
export function stageBlockers(
  site: Site,
  records: readonly PlanRecord[] | undefined,
  options: StageOptions,
  { databases, restoresNorthbound, relaysEmptySouthbound, isStandalone }: Scope,
): PlanFinding[] {
  if (options.northboundFirst === true && isStandalone) return refusal("the databases are standalone");
  if (options.northboundFirst === true && relaysEmptySouthbound && !isAwaited(records)) return [BEHIND_RELAYS];
  if (options.northboundFirst === true)
    return databases?.includes("nb") === false && !isAwaited(records) ? [WITHOUT_NORTHBOUND] : stageRefusals(site);
  if (options.resynchronized !== true || isAwaited(records)) return [];
  const text = "--resynchronized does not apply, because no --northbound-first restore is waiting to be finished";
  if (!restoresNorthbound || isStandalone || stageRefusals(site).length > 0)
    return [{ code: "NOT_FOUND", text, remedy: "run the command without --resynchronized" }];
  // An operator who has mixed up the order wants to keep the newer ports, which a plan without either flag would cut off.
  const remedy =
    "run the command with --northbound-first instead. " +
    "Use --resynchronized only afterwards, once Northbound is resynchronized";
  return [{ code: "NOT_FOUND", text, remedy, flags: ["--northbound-first"] }];
}

/** The first stage relies on the chassis to reject that Southbound as stale, which they cannot do through a new relay. */
const BEHIND_RELAYS: PlanFinding = {
  code: "SECOND_CLUSTER",
  text: "--northbound-first would leave an empty Southbound running, and chassis accept it from a newly started relay",
  remedy:
    "run the command without --northbound-first. " +
    "If your guests still have connectivity, you can instead stop the empty Southbound servers and try again",
};

const WITHOUT_NORTHBOUND: PlanFinding = {
  code: "SOURCE_MISMATCH",
  text: "--northbound-first restores only Northbound, but --db selects only Southbound",
  remedy: "run the command without --db",
};

function refusal(text: string): PlanFinding[] {
  return [
    {
      code: "NO_COMMANDS",
      text: `Northbound cannot be restored first, because ${text}`,
      remedy:
        "run the command without --northbound-first, " +
        "and be ready to resynchronize Northbound from Neutron or Kubernetes right afterwards",
    },
  ];
}

/** Returns whether a plan can keep a new Northbound from ovn-northd. The only member of a site may be standalone. */
export function hasTwoStages(site: Site): boolean {
  return stageRefusals(site).length === 0 && serving(site, "nb").length > 1;
}

/** Returns why this site cannot keep a restored Northbound from its chassis. */
function stageRefusals(site: Site): PlanFinding[] {
  const { profile, members } = site;
  if (!databasesOf(site).includes("sb")) return refusal("the site file has no Southbound");
  if (profile.control !== "each" || profile.pods !== undefined || stoppedWith(members, ["nb"]).length > 0)
    return refusal("this platform starts Northbound, Southbound and ovn-northd together");
  if (profile.form !== "cluster")
    return refusal("this platform's start script creates a cluster that requires all clients to be reset");
  const canPause = members.some((member) => (northdFolder(site, member) ?? member.northd) !== undefined);
  return canPause ? [] : refusal("ovnha has no way to pause ovn-northd on this site");
}

/** What a plan from a backup of Northbound costs the guests, and how to avoid it. */
export function newerPortsLoss(site: Site, needsOneStage: boolean): string {
  const isRefused = needsOneStage || stageRefusals(site).length > 0;
  const offer = isRefused ? "" : ". To keep them online meanwhile, add --northbound-first";
  return `connectivity of newer ports, until Neutron or Kubernetes has recreated them${offer}`;
}

export const UNTRANSLATED_PORTS = "connectivity of newer ports, until ovn-northd has written them to Southbound";

type BoundPorts = RestoreFacts["boundPorts"];

/** Returns what the second stage costs: ovn-northd deletes the binding of each port that Northbound lacks. */
export function missingPortsLoss(ports: BoundPorts): string[] {
  if (typeof ports !== "object")
    return ["connectivity of any ports that are not back in Northbound yet; ovnha could not count them"];
  const { missing, total } = ports;
  return missing === 0 ? [] : [`connectivity of ${missing} of ${plural(total, "port")}, which Northbound still lacks`];
}

/** Returns why the second stage needs the operator's consent. */
export function missingPortsRisk(ports: BoundPorts): { readonly text: string; readonly remedy: string } | undefined {
  if (ports === "unreadable")
    return {
      text: "ovnha could not read the ports of both databases, and ovn-northd would cut off any that Northbound lacks",
      remedy: "try again once both databases respond",
    };
  if (ports === undefined || ports.missing <= ports.total / 2) return undefined;
  return {
    text:
      `Northbound still lacks ${ports.missing} of the ${plural(ports.total, "port")} in Southbound. ` +
      "ovn-northd would delete their bindings, and their traffic would stop",
    remedy: "wait until Neutron or Kubernetes has written its ports to Northbound again",
  };
}

export const AWAITED: PlanFinding = {
  code: "NOT_RESYNCHRONIZED",
  text:
    "Northbound still needs to be resynchronized. Until then, Southbound is unchanged and ovn-northd is paused, " +
    "so that the chassis keep their flows",
  remedy:
    "have Neutron or Kubernetes write its ports to Northbound again, " +
    "without restarting any ovn-controller, relay or ovn-northd",
  flags: ["--resynchronized"],
};

/** The members' record of a plan with this step stays open. */
export const AWAIT_STEP: Step = step({
  id: "await",
  phase: "after",
  title: "Keep Southbound unchanged and ovn-northd paused until Northbound is resynchronized",
  acts: false,
});
