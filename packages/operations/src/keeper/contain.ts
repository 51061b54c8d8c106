/** The first steps of a recovery, which cannot wait for evidence: from an accidental cluster, ovn-northd erases the real network. */
import { northdFolder, type Site } from "@ovnha/cluster/core";
import { NO_NORTHD_NEEDS, northdNeeds } from "../planners/recover/northd.ts";
import { pictureOf } from "../planners/recover/picture.ts";
import { type RecoveryFacts, stepsOf } from "../planners/recover/plan.ts";
import type { Decision } from "../steps/decision.ts";
import { isByHand } from "../plan/step.ts";
import { resumeSteps } from "../steps/northd.ts";
import { namesOf, type Server } from "../survey/server.ts";
import { planOf, type Proposal } from "./proposal.ts";
import { isAccidental, unseen } from "./wanted.ts";

export const CONTAIN = "contain";
export const RESUME = "resume ovn-northd";

/** Proposes to stop the accidental clusters that a recovery would give up, or else to end a pause that is no longer needed. */
export function proposeContainment(
  site: Site,
  facts: RecoveryFacts,
  decisions: readonly Decision[],
  hasContained: boolean,
): Proposal[] {
  if (decisions.some((decision) => unseen(decision) !== undefined)) return [];
  if (decisions.some((decision) => running(decision).length > 0)) return proposeStop(site, facts, decisions);
  return hasContained ? proposeResume(site, facts, decisions) : [];
}

/** A person who reads the plan of a recovery may overrule what this machine remembers. A keeper may not. */
export function doubtAboutAccident({ database, accidental }: Decision, { history }: RecoveryFacts): string | undefined {
  const remembered = accidental?.find((id) => id === history?.databases[database]?.clusterId);
  return remembered && `this keeper knows cluster ${remembered.slice(0, 8)} as the site's own`;
}

function running({ givenUp = [] }: Decision): Server[] {
  return givenUp.filter(({ state }) => state !== "stopped");
}

function proposeStop(site: Site, { observation, hosts }: RecoveryFacts, whole: readonly Decision[]): Proposal[] {
  const decisions = whole.map((decision): Decision => {
    const { repair: _repair, rebuild: _rebuild, proved: _proved, ...rest } = decision;
    // No file is moved, so rows that clients write meanwhile are no reason to stop.
    const empty = (rest.empty ?? []).filter(({ clusterId = "" }) => !rest.accidental?.includes(clusterId));
    return { ...rest, empty, givenUp: running(decision).filter((server) => isAccidental(decision, server)) };
  });
  const picture = pictureOf(site, { ...hosts, records: [] }, decisions, { northd: NO_NORTHD_NEEDS });
  const north = whole.find(({ key }) => key === "nb");
  const stopped = picture.accidental.map(({ server }) => server);
  if (stopped.length === 0 || (north && running(north).some((server) => !stopped.includes(server)))) return [];
  const resumes = north?.works === true;
  // Nothing would show later that such an instance was stopped by us.
  if (!resumes && picture.pause.some((member) => northdFolder(site, member) === undefined)) return [];
  const steps = stepsOf(picture).filter(({ id }) => resumes || id !== "resume");
  if (steps.some(isByHand)) return [];
  const names = namesOf([...new Set(stopped.map(({ member }) => member))]);
  const title = `${picture.pause.length > 0 ? "pause ovn-northd; " : ""}stop the accidental cluster on ${names}`;
  const plan = { ...planOf(observation, decisions, title, steps), id: hosts.id, workFolder: hosts.workFolder };
  return [{ right: CONTAIN, key: `${CONTAIN} ${names}`, plan }];
}

/** The real cluster may come back without a rebuild, as when a slow member has booted. */
function proposeResume(site: Site, facts: RecoveryFacts, decisions: readonly Decision[]): Proposal[] {
  const { observation, hosts } = facts;
  const { paused } = northdNeeds(site, facts, decisions);
  if (paused.length === 0 || !decisions.some(({ key, works }) => key === "nb" && works)) return [];
  const { context } = pictureOf(site, hosts, decisions, { northd: NO_NORTHD_NEEDS });
  const title = `resume ovn-northd on ${namesOf(paused)}`;
  const plan = { ...planOf(observation, decisions, title, resumeSteps(context, paused)), id: hosts.id };
  return [{ right: CONTAIN, key: RESUME, plan }];
}
