/** Checks the match of a rule in the form in which ovn-northd passes it on, and shows the place of a fault. */
import { compareVersions } from "../schema/releases.ts";
import { asLines } from "./hints.ts";
import { type Fault, findFault, type Scope } from "./parser.ts";
import { type Token, tokenize } from "./tokens.ts";

/** The Northbound tables whose `match` is checked. */
export const RULE_TABLES = ["ACL", "Logical_Router_Policy", "QoS", "NAT"] as const;
export type RuleTable = (typeof RULE_TABLES)[number];

export type Rule = {
  readonly table: RuleTable;
  readonly match: string;
  readonly action?: unknown;
  /** Returns true if the rule is known to apply to a switch that tracks connections. */
  readonly isStateful?: () => boolean;
};

/** Up to this Northbound schema, that of OVN 23.03, ovn-northd copies the match of a stateless ACL as it is. */
const LAST_SCHEMA_WITH_BARE_ACLS = "7.0.0";
const EXCERPT_LENGTH = 72;

/** Returns why OVN would ignore the rule, with an excerpt that marks the place. */
export function ruleFault(rule: Rule, scope: Scope): string | undefined {
  const { table, match } = rule;
  if (table === "NAT" && match === "") return undefined;
  const fault = syntaxFault(rule, scope) ?? routerFault(rule);
  return fault && describeFault(match, fault);
}

/** What ovn-northd writes around a match can complete the match, or break it. */
function syntaxFault(rule: Rule, scope: Scope): Fault | undefined {
  const { match } = rule;
  const fault = findFault(match, scope);
  if (fault === undefined && !match.includes("//") && rule.action !== "reject") return undefined;
  const [before, after] = surroundings(rule, scope.version);
  const inFlow = findFault(before + match + after, scope);
  if (inFlow === undefined) return undefined;
  if (fault !== undefined) return fault;
  if (after === "") {
    const token = { ...inFlow.token, start: inFlow.token.start - before.length };
    return { token, reason: "this ovn-northd misreads a reject rule; put the whole match in parentheses" };
  }
  const last = tokenize(match).at(-2) as Token;
  const start = match.indexOf("//", last.start + last.text.length);
  if (start < 0) return undefined;
  const reason = 'this comment would hide the ")" that ovn-northd appends; write it as /* … */';
  return { token: { kind: "invalid", text: "//", start }, reason };
}

/** Returns the text before and after a match in its logical flows. `1` stands for the conditions of ovn-northd. */
function surroundings({ table, action, isStateful }: Rule, version: string | undefined): [string, string] {
  if (table === "NAT") return ["1 && (", ")"];
  if (table !== "ACL") return ["", ""];
  const isBare = version !== undefined && compareVersions(version, LAST_SCHEMA_WITH_BARE_ACLS) <= 0;
  if (action === "allow-stateless" || action === "pass" || !isStateful?.()) return isBare ? ["", ""] : ["(", ")"];
  return isBare && action === "reject" ? ["1 && ", ""] : ["1 && (", ")"];
}

function routerFault({ table, match }: Rule): Fault | undefined {
  if (table === "ACL" || table === "QoS" || !match.includes("@")) return undefined;
  const token = tokenize(match).find(({ kind }) => kind === "group");
  return token && { token, reason: `a router has no port groups; compare ip4.src with $${token.text.slice(1)}_ip4` };
}

export function describeFault(match: string, { token, reason }: Fault): string {
  const from = Math.max(0, Math.min(token.start - EXCERPT_LENGTH / 2, match.length - EXCERPT_LENGTH));
  const [before, after] = [from > 0 ? "…" : "", from + EXCERPT_LENGTH < match.length ? "…" : ""];
  const excerpt = match.slice(from, from + EXCERPT_LENGTH).replace(/[\s\p{Cc}]/gu, " ");
  const marks = "^".repeat(Math.max(1, Math.min(token.text.length, from + EXCERPT_LENGTH - token.start)));
  const indent = " ".repeat(before.length + token.start - from);
  return `OVN would ignore this rule:\n  ${before}${excerpt}${after}\n  ${indent}${marks}${asLines(reason)}`;
}
