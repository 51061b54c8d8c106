/** The checks of the reconciler, for programs that write rules and address sets with `transact`. */
import { ValueError } from "@ovnha/client";
import { RESERVED_SET, widthOfReservedSet } from "../reconcile/mentions.ts";
import { addressFault, widthOfAddresses } from "./addresses.ts";
import type { Scope } from "./parser.ts";
import { RULE_TABLES, ruleFault } from "./rules.ts";

/** What {@link checkMatch} knows about the rule and the site. */
export type CheckMatchOptions = {
  /** The table of the rule. Default: `"ACL"`. */
  readonly table?: "ACL" | "Logical_Router_Policy" | "QoS" | "NAT" | undefined;
  /** `nb.server.schema.version`. Without it, the fields of all known OVN versions are accepted. */
  readonly schemaVersion?: string | undefined;
  /** All address sets, as names or rows. Without them, any name is accepted. */
  readonly addressSets?:
    | Iterable<string | { readonly name: string; readonly addresses?: Iterable<string> }>
    | undefined;
  /** All port groups, as names or rows. Without them, any name is accepted. */
  readonly portGroups?: Iterable<string | { readonly name: string }> | undefined;
};

const OPTIONS = ["table", "schemaVersion", "addressSets", "portGroups"];

/**
 * Checks that OVN can parse the `match` of a rule, and returns the match. OVN stores any text, and ignores a rule that
 * it cannot parse.
 *
 * @throws ValueError with the place of the fault and the likely correction.
 */
export function checkMatch(match: string, options: CheckMatchOptions = {}): string {
  const unknown = Object.keys(options).find((name) => !OPTIONS.includes(name));
  if (unknown !== undefined) refuseArgument(`checkMatch has no option "${unknown}"; use ${OPTIONS.join(", ")}`);
  const { table = "ACL" } = options;
  if (!RULE_TABLES.includes(table)) refuseArgument(`table is "${table}"; give one of ${RULE_TABLES.join(", ")}`);
  const fault = typeof match === "string" ? ruleFault({ table, match }, scopeOf(options)) : "must be a string";
  if (fault !== undefined) throw new ValueError(table, "match", fault);
  return match;
}

/**
 * Checks that OVN can read an element of an address set, and returns the element.
 *
 * @throws ValueError
 */
export function checkAddress(address: string): string {
  const fault = typeof address === "string" ? addressFault(address) : "an address must be a string";
  if (fault !== undefined) throw new ValueError("Address_Set", "addresses", fault);
  return address;
}

function refuseArgument(reason: string): never {
  throw new ValueError(undefined, undefined, reason);
}

function scopeOf({ schemaVersion, addressSets, portGroups }: CheckMatchOptions): Scope {
  const known = new Map<string, Iterable<string> | undefined>();
  for (const set of addressSets ?? [])
    known.set(`$${nameOf(set)}`, typeof set === "string" ? undefined : set.addresses);
  for (const name of Array.from(portGroups ?? [], nameOf))
    for (const reference of [`@${name}`, `$${name}_ip4`, `$${name}_ip6`]) known.getOrInsert(reference, undefined);
  return {
    version: schemaVersion,
    has(reference) {
      if (known.has(reference)) return true;
      if (reference.startsWith("@")) return portGroups === undefined;
      const mayBeOfGroup = portGroups === undefined && /_ip[46]$/.test(reference);
      return addressSets === undefined || mayBeOfGroup || RESERVED_SET.test(reference.slice(1));
    },
    references: () => [...known.keys()],
    addressesOf: (reference) => known.get(reference) ?? [],
    widthOf(reference) {
      const addresses = known.get(reference);
      return addresses === undefined ? widthOfReservedSet(reference.slice(1)) : widthOfAddresses(addresses);
    },
  };
}

function nameOf(row: string | { readonly name: string }): string {
  const name = typeof row === "string" ? row : row?.name;
  return typeof name === "string"
    ? name
    : refuseArgument("give each address set and port group as a name, or as a row with its name");
}
