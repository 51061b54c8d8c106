/** The form of the rules that an action must pass. */
import type { KeeperContext } from "../context.ts";
import type { Candidate, Refusal } from "../types.ts";

/** `Subject` is `unknown` for a precondition that depends only on the state of the site. */
export interface Precondition<Subject = Candidate> {
  /** Appears in the keeper's events and in the manual. */
  readonly code: string;
  /** For the manual: what must be true, and why. */
  readonly rule: string;
  /** Returns one sentence for each violation. */
  readonly violations: (context: KeeperContext, subject: Subject) => readonly string[];
}

/** Checks preconditions in order, and returns the first violation. */
export function firstViolation<Subject>(
  preconditions: readonly Precondition<Subject>[],
  context: KeeperContext,
  subject: Subject,
): Refusal | undefined {
  for (const { code, violations } of preconditions) {
    const [text] = violations(context, subject);
    if (text !== undefined) return { code, text };
  }
  return undefined;
}

/** Returns one sentence about these members, or none if the list is empty. */
export function aboutMembers(
  members: readonly { readonly name: string }[],
  sentence: (names: string) => string,
): string[] {
  const names = [...new Set(members.map(({ name }) => name))];
  return names.length === 0 ? [] : [sentence(names.join(", "))];
}
