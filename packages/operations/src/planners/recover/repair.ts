/** What one member of one database needs. */
import type { Finding } from "@ovnha/cluster/core";
import { FINDINGS } from "@ovnha/cluster/internal/core";
import { adviceWithout, advised, recommends, type Sentences } from "@ovnha/cluster/internal";
import type { PlanCode } from "../../plan/plan.ts";
import type { Question } from "../../steps/decision.ts";
import type { Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";

export type MemberRepair = {
  readonly server: Server;
  /** Set if the member has another cluster than the site's, which is discarded. `superseded`: a rebuild has carried over all its rows. */
  readonly discards?: "other" | "superseded" | undefined;
  /** What is lost with the member's present file. */
  readonly loss?: string | undefined;
} & (
  | { readonly kind: "healthy" }
  /** The server is started or restarted with its own file. */
  | { readonly kind: "start"; readonly problem: string }
  /** The member gets a new file, and joins under a new server ID. */
  | { readonly kind: "rejoin"; readonly problem: string }
  /** The server is joining by itself. */
  | { readonly kind: "wait"; readonly problem: string }
  | { readonly kind: "needs-operator"; readonly problem: string; readonly question: Question }
);

export type ManualRepair = Extract<MemberRepair, { readonly kind: "needs-operator" }>;

export function questionsOf(repairs: readonly MemberRepair[]): Question[] {
  return repairs.flatMap((repair) => (repair.kind === "needs-operator" ? repair.question : []));
}

export function isBlockedBy(repair: MemberRepair, code: PlanCode): boolean {
  return repair.kind === "needs-operator" && repair.question.code === code;
}

export function serversOf(repairs: readonly MemberRepair[], kind: MemberRepair["kind"]): Server[] {
  return repairs.filter((repair) => repair.kind === kind).map(({ server }) => server);
}

/** Leaves the member to the operator. `flags` let the next run continue, if the operator agrees. */
export function ask(
  server: Server,
  problem: string,
  code: PlanCode,
  remedy: Sentences,
  detail: string = problem,
  flags?: readonly string[],
): ManualRepair {
  const question = { code, ...aboutMembers([server.name], detail), ...advised(remedy), ...(flags && { flags }) };
  return { server, kind: "needs-operator", problem, question };
}

/** Marks a question as one about the site's data. `rival` is the ID of the side that the repair would lose. */
export function withRival(repair: ManualRepair, rival: string): ManualRepair {
  return { ...repair, question: { ...repair.question, rivals: [rival] } };
}

/** Returns whether the operator has agreed to lose a rival: with its flag, or by choosing other data over it. */
export function isAccepted({ key, options }: Situation, code: "SECOND_CLUSTER" | "NEWER_FILE", rival: string): boolean {
  const kept = options.kept?.[key];
  return (kept !== undefined && kept.unshown?.includes(rival) !== true) || options.accept?.includes(code) === true;
}

/** Returns the text of a question, such as `m1, m2: disk full`, and its parts if it is about one member. */
export function aboutMembers(members: readonly string[], cause: string): Pick<Question, "text" | "subject"> {
  const [member, ...others] = members;
  if (member === undefined) return { text: cause };
  return { text: `${members.join(", ")}: ${cause}`, ...(others.length === 0 && { subject: { member, cause } }) };
}

/** Returns what an operator can do about a finding that the recovery has not repaired. */
export function manualRemedy({ code, remedy }: Pick<Finding, "code" | "remedy">): Sentences {
  const rest = adviceWithout({ remedy }, "recover");
  const { text, untilConfirmed, manualAction } = FINDINGS[code].remedy;
  // A finding can override the remedy of its definition, and `manualAction` does not describe that text.
  const described = manualAction === "always" ? [text, untilConfirmed] : [untilConfirmed];
  if (!recommends({ remedy }, "recover") || (manualAction !== undefined && described.includes(remedy.text)))
    return rest;
  return [
    "ovnha cannot repair this automatically, so it needs manual action.",
    rest.length > 0 ? rest : `See ${code} in docs/reference/findings.md, and the server's log.`,
  ];
}
