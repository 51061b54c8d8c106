/** Proposes the removal of a retired Kube-OVN master's voters, with the steps and checks of `ovnha kick`. */
import { hostOf } from "@ovnha/cluster/internal/core";
import { type KickPlan, planKick } from "../planners/kick.ts";
import { isWhole } from "../survey/server.ts";
import type { Situation } from "../survey/situation.ts";
import type { KeeperContext } from "./context.ts";
import { keeperPlan } from "./repair-plans.ts";
import type { Candidate } from "./types.ts";

/** Returns one candidate for each retired master that is down and has a successor. */
export function proposeRetiredRemovals(context: KeeperContext): Candidate[] {
  const { replacement } = context;
  if (replacement?.stage !== "remove") return [];
  return replacement.retiredVoters.map((host) => {
    const kicks = replacement.situations.flatMap((situation) => planKicks(context, situation, host));
    const steps = kicks.flatMap((kick) => kick.steps).filter(({ phase }) => phase === "remove");
    const decisions = context.repairs.filter(({ database }) => kicks.some((kick) => kick.databases.includes(database)));
    const title = `[${decisions.map(({ key }) => key).join(", ")}] remove the voter of the retired master ${host}`;
    const blockers = kicks.flatMap((kick) => kick.blockers);
    // The simulation allows only a plan of this kind to remove a member for good.
    const plan = { ...keeperPlan(context, decisions, title, { steps }), kind: "kick", blockers } as const;
    return { action: "remove-retired", key: `remove-retired ${host}`, plan, decisions };
  });
}

/** A host that was wiped earlier can have several server IDs. */
function planKicks({ site, facts }: KeeperContext, situation: Situation, host: string): KickPlan[] {
  const { database, listed, judged } = situation;
  const serverIds = Object.fromEntries(
    listed.filter(isWhole).map(({ id, address }) => [`${id.slice(0, 4)}@${address}`, id]),
  );
  return judged.verdict.quorum.voters
    .filter(({ address }) => hostOf(address) === host)
    .map(({ key }) => planKick(site, facts.observation, key, { database, history: facts.history, serverIds }));
}
