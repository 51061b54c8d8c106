/** Refuses a plan that writes a rule that OVN would ignore, or that makes OVN ignore a rule that works. */
import { widthOfAddress, widthOfAddresses } from "../expressions/addresses.ts";
import { asLines } from "../expressions/hints.ts";
import { needsOneOf } from "../expressions/parser.ts";
import { describeFault, RULE_TABLES, type RuleTable, ruleFault } from "../expressions/rules.ts";
import { tokenize } from "../expressions/tokens.ts";
import type { Planning } from "./compare.ts";
import { type Draft, Drafts, isStored, type Target, targetOf } from "./drafts.ts";
import { elementsOf, type Stored } from "./inventory.ts";
import { MatchScope } from "./match-scope.ts";
import { namesOf } from "./mentions.ts";
import { type Column, quoted } from "./shape.ts";

/** Call it when all changes are drafted. @throws DesiredStateError */
export function validateMatches(planning: Planning): void {
  const { matching, drafts } = planning;
  const scope = new MatchScope(matching, drafts);
  for (const draft of drafts.all.values()) {
    const { target } = draft;
    if (isRule(target)) checkWritten(planning, scope, draft);
    else if (isStored(target) && (target.shape.name === "Address_Set" || target.shape.name === "Port_Group"))
      checkUsers(planning, scope, draft, target);
  }
}

function isRule({ shape }: Target): boolean {
  return RULE_TABLES.includes(shape.name as RuleTable);
}

function checkWritten({ matching, drafts }: Planning, scope: MatchScope, { target, scalars }: Draft): void {
  const wanted = isStored(target) ? matching.byStored.get(target) : target;
  // A row with an `original` is the copy of a stored rule.
  if (wanted?.parent === undefined || wanted.original !== undefined) return;
  if (isStored(target) && !("match" in scalars) && !("action" in scalars)) return;
  const parent = targetOf(wanted.parent);
  const match = String(drafts.valueAfter(target, "match") ?? "");
  const [table, action] = [target.shape.name as RuleTable, drafts.valueAfter(target, "action")];
  const isStateful = (): boolean => scope.isStateful(parent);
  const fault = ruleFault({ table, match, action, isStateful }, scope) ?? groupFault(scope, parent, match);
  if (fault !== undefined) matching.refuse(wanted, "match", fault);
}

/**
 * On a switch that has no port of a group, OVN does not know the group, and ignores every rule that names it. That is
 * harmless if the rule selects only ports of that group, as most rules do.
 */
function groupFault(scope: MatchScope, parent: Target, match: string): string | undefined {
  if (!match.includes("@") || !/[|{!]/.test(match)) return undefined;
  const groups = tokenize(match).filter(({ kind, text }) => kind === "group" && scope.has(text));
  if (groups.every(({ text }) => scope.rowOf(text) === parent || needsOneOf([text], match, scope))) return undefined;
  for (const place of scope.switchesOf(parent)) {
    const absent = groups.filter(({ text }) => !scope.switchesOf(scope.rowOf(text) as Target).has(place));
    const [token] = absent;
    const names = absent.map(({ text }) => text);
    if (token === undefined || needsOneOf(names, match, scope)) continue;
    const reason = `${token.text} has no port on the switch ${quoted(place.key)}; give each port group its own rule`;
    return describeFault(match, { token, reason });
  }
  return undefined;
}

/** Checks the stored rules that name a set or group which the plan deletes, renames or gives a wider address. */
function checkUsers({ matching, drafts }: Planning, scope: MatchScope, draft: Draft, stored: Stored): void {
  const { inventory, owner, byStored } = matching;
  const isGone = draft.action === "delete" || "name" in draft.scalars;
  if (!isGone && !widens(draft, stored)) return;
  const before = new MatchScope(matching, new Drafts(inventory, owner, undefined));
  for (const user of namesOf(stored.shape, stored.key).flatMap((name) => [...inventory.mentioning(name)])) {
    const { action, scalars = {} } = drafts.all.get(user) ?? {};
    if (!isRule(user) || action === "delete" || "match" in scalars) continue;
    // An owner can always give up its rows. The plan reports the effect on the rules that it does not want.
    if (isGone && (user.owner !== owner || action === "keep")) continue;
    const rule = { table: user.shape.name as RuleTable, match: String(user.row["match"]) };
    const fault = ruleFault(rule, scope);
    if (fault === undefined || ruleFault(rule, before) !== undefined) continue;
    const [wantedRule, cause] = [byStored.get(user), byStored.get(stored)];
    const loss = `this plan takes away the ${stored.shape.name} ${quoted(stored.key)}`;
    const remedy = asLines("OVN would ignore that rule; change or remove it too");
    const reason = isGone
      ? `${loss}.\nA stored rule uses it:\n  ${JSON.stringify(rule.match)}${remedy}`
      : `a stored rule uses this set.\nWith the new addresses, ${fault}`;
    if (isGone && wantedRule !== undefined) matching.refuse(wantedRule, "match", reason);
    if (cause !== undefined) matching.refuse(cause, isGone ? undefined : "addresses", reason);
  }
}

function widens({ edits }: Draft, { shape, row }: Stored): boolean {
  const added = edits.get(shape.columns.get("addresses") as Column)?.added;
  if (added === undefined || added.size === 0) return false;
  const width = widthOfAddresses(added.keys() as Iterable<string>);
  return !elementsOf(row["addresses"])
    .values()
    .some((address) => widthOfAddress(address) >= width);
}
