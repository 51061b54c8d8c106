/** What one member of one database needs. */
import { type Finding, FINDINGS } from "@ovnha/cluster/core";
import type { PlanCode } from "../../plan/plan.ts";
import type { Question } from "../../steps/decision.ts";
import type { Server } from "../../survey/server.ts";

export interface MemberRepair {
  readonly server: Server;
  /** `start` also stands for a restart. `renew`: a new file and a new id. `wait`: it is joining. */
  readonly kind: "nothing" | "start" | "renew" | "wait" | "person";
  /** In a few words. */
  readonly problem?: string;
  readonly question?: Question;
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
  const question = { code, ...aboutMembers([server.name], detail), remedy, ...(flags && { flags }) };
  return { server, kind: "person", problem, question };
}

/** Returns the text of a question, such as `m1, m2: disk full`, and its parts if it is about one member. */
export function aboutMembers(members: readonly string[], cause: string): Pick<Question, "text" | "subject"> {
  const [member, ...others] = members;
  if (member === undefined) return { text: cause };
  return { text: `${members.join(", ")}: ${cause}`, ...(others.length === 0 && { subject: { member, cause } }) };
}

/** Removes the sentences that name the command `ovnha recover`, so that a recovery does not recommend itself. */
export function withoutRecover(remedy: string): string {
  return remedy
    .split(/(?<=\.) /)
    .filter((sentence) => !sentence.includes("ovnha recover"))
    .join(" ");
}

/** Returns what an operator can do about a finding that the recovery has not repaired. */
export function manualRemedy({ code, remedy }: Pick<Finding, "code" | "remedy">): string {
  const rest = withoutRecover(remedy.text);
  const { text, untilConfirmed, manualAction } = FINDINGS[code].remedy;
  // A finding can override the remedy of its definition, and `manualAction` does not describe that text.
  const described = manualAction === "always" ? [text, untilConfirmed] : [untilConfirmed];
  if (rest === remedy.text || (manualAction !== undefined && described.includes(remedy.text))) return rest;
  return `ovnha cannot repair this automatically, so it needs manual action. ${rest || `See ${code} in docs/reference/findings.md, and the server's log.`}`;
}
