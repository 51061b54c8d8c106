/** What one member of one database needs. */
import type { PlanCode, PlanFinding } from "../../plan/plan.ts";
import type { Server } from "../../survey/server.ts";

export interface MemberRepair {
  readonly server: Server;
  /** `start` also stands for a restart. `renew`: a new file and a new id. `wait`: it is joining. */
  readonly kind: "nothing" | "start" | "renew" | "wait" | "person";
  /** In a few words. */
  readonly problem?: string;
  readonly question?: PlanFinding;
  readonly loss?: string | undefined;
  /** It has another cluster than the site's own, and that cluster is given up. */
  readonly isGivenUp?: boolean | undefined;
  /** That cluster is given up because a rebuild has taken over all its rows. */
  readonly isSuperseded?: boolean | undefined;
}

/** Leaves the member to a person. `flags` let the next run go on, if the person agrees. */
export function ask(
  server: Server,
  problem: string,
  code: PlanCode,
  remedy: string,
  detail: string = problem,
  flags?: readonly string[],
): MemberRepair {
  const question = { code, text: `${server.name}: ${detail}`, remedy, ...(flags && { flags }) };
  return { server, kind: "person", problem, question };
}

/** Returns the remedy of a finding that the recovery has not repaired, without the sentences that lead back to the recovery. */
export function withoutRecover(remedy: string): string {
  const sentences = remedy.split(/(?<=\.) /);
  const others = sentences.filter((sentence) => !sentence.includes("ovnha recover"));
  if (others.length === sentences.length || /a person must decide/i.test(others.join(" "))) return others.join(" ");
  return ["The recovery has no repair for this, so a person must decide.", ...others].join(" ");
}
