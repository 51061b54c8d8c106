/** Attributes a missing answer to this machine if it lacks a program, such as ssh or kubectl. */
import type { MemberObservation } from "../observe/types.ts";
import { advice, type Subject } from "./definition.ts";

/** Replaces the title and the remedy of a finding that would blame a member. */
export const MISSING_TOOL: Pick<Subject, "title" | "remedy"> = {
  title: "this machine lacks a program that ovnha needs to check the members",
  remedy: advice("inspect", "Install the program named in the error, or add it to PATH. The servers may be healthy."),
};

export function isToolMissing({ status }: MemberObservation): boolean {
  return status?.ok === false && status.error.isToolMissing === true;
}
