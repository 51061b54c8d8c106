/** Preconditions for stopping a newly bootstrapped cluster, and for resuming ovn-northd afterwards. */
import { DATABASE_NAMES, northdFolder } from "@ovnha/cluster/core";
import { northdNeeds } from "../../planners/recover/northd.ts";
import { runningDiscarded } from "../containment.ts";
import { isUnresponsive } from "../northd.ts";
import { serverEffects } from "./common.ts";
import { aboutMembers, type Precondition } from "./precondition.ts";

export const noInterruptedRebuild: Precondition<unknown> = {
  code: "no-interrupted-rebuild",
  rule: "No rebuild is unfinished. A rebuild stops the other cluster and resumes ovn-northd by itself.",
  violations: ({ interruptedRebuilds }) =>
    interruptedRebuilds.map((id) => `the interrupted rebuild ${id} must be finished first`),
};

export const stopsOtherNorthbound: Precondition = {
  code: "stops-other-northbound",
  rule: "The plan stops every server of the newly bootstrapped Northbound cluster. Otherwise ovn-northd could copy that cluster's content to the original Southbound database.",
  violations({ containment }, { plan }) {
    const stopped = serverEffects(plan).filter(({ database }) => database === DATABASE_NAMES.nb);
    const running = containment.filter(({ key }) => key === "nb").flatMap(runningDiscarded);
    return aboutMembers(
      running.filter(({ name }) => !stopped.some(({ member }) => member === name)),
      (names) => `the keeper cannot stop the second Northbound cluster on ${names} (split brain)`,
    );
  },
};

export const northdNotPaused: Precondition<unknown> = {
  code: "northd-not-paused",
  rule: "Every running ovn-northd responds and is not paused. Until then, the unfinished operation is the only record that ovn-northd must be resumed.",
  violations: (context) =>
    aboutMembers(
      [
        ...context.site.members.filter(({ name }) => isUnresponsive(context, name)),
        ...northdNeeds(context.site, context.facts, context.recovery).paused,
      ],
      (names) => `ovn-northd on ${names} may still be paused`,
    ),
};

export const pauseIsVisible: Precondition = {
  code: "pause-is-visible",
  rule: "An ovn-northd that stays paused after the plan has a control socket. Without one, nothing would show later that it must be resumed.",
  violations({ site }, { plan: { steps } }) {
    if (steps.some(({ id }) => id === "resume")) return [];
    const paused = steps.find(({ id }) => id === "pause")?.effects?.map(({ member }) => member) ?? [];
    return aboutMembers(
      site.members.filter((member) => paused.includes(member.name) && northdFolder(site, member) === undefined),
      (names) =>
        `the keeper will not pause ovn-northd on ${names}, because it knows no control socket to resume it through`,
    );
  },
};
