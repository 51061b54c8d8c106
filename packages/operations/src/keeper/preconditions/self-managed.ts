/** Keeps the keeper from competing with a Kube-OVN that repairs itself. */
import { SELF_MANAGED } from "../../plan/obstacles.ts";
import type { Precondition } from "./precondition.ts";

export const notSelfManaged: Precondition<unknown> = {
  code: "not-self-managed",
  rule: "Kube-OVN does not manage its own membership (`DYNAMIC_PEERS`). If it does, the keeper only examines and alerts, whatever `keeper.may` allows.",
  violations({ site, facts, recovery }, candidate) {
    // Only a round that surveys the hosts has `platform`.
    const isSelfManaged = site.platform?.isSelfManaged ?? facts.notices?.some(({ code }) => code === "self-managed");
    // The keeper also asks without a candidate, and must stay idle on a healthy site.
    const needsAction = candidate !== undefined || recovery.some(({ report }) => report.problems.length > 0);
    return isSelfManaged === true && needsAction ? [SELF_MANAGED.text] : [];
  },
};
