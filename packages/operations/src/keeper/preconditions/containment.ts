/** Preconditions for stopping a newly bootstrapped cluster, and for resuming ovn-northd afterwards. */
import { DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import { pausingRecords, unfinishedRecords } from "../../plan/record.ts";
import { instancesOf } from "../../northd/state.ts";
import { runningDiscarded } from "../containment.ts";
import { serverEffects } from "./common.ts";
import { aboutMembers, type Precondition } from "./precondition.ts";

export const noInterruptedRebuild: Precondition<unknown> = {
  code: "no-interrupted-rebuild",
  rule: "No rebuild is unfinished. A rebuild stops the other cluster and resumes ovn-northd by itself.",
  violations: ({ interruptedRebuilds }) =>
    interruptedRebuilds.map((id) => `the interrupted rebuild ${id} must be finished first`),
};

export const noUnfinishedPlan: Precondition<unknown> = {
  code: "no-unfinished-plan",
  rule: "No operator's recovery or restore is unfinished. It may have stopped the members itself, and set their files aside.",
  violations: ({ facts }) =>
    unfinishedRecords(facts.hosts.records ?? [])
      .filter(({ kind }) => kind !== "keeper")
      .map(({ plan }) => `operation ${plan} is unfinished`),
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
  rule: "If an operation has paused ovn-northd, every instance responds and is no longer paused. Until then, that operation is the only record that ovn-northd must be resumed.",
  violations({ site, facts: { hosts } }) {
    if (pausingRecords(hosts.records ?? []).length === 0) return [];
    return aboutMembers(
      instancesOf(site, hosts).filter(
        ({ state, folder }) => state === "paused" || (folder !== undefined && ["silent", "unknown"].includes(state)),
      ),
      (names) => `ovn-northd on ${names} may still be paused`,
    );
  },
};
