/** The address sets and port groups that a match can name, as they are before or after a plan. */
import { widthOfAddresses } from "../expressions/addresses.ts";
import type { Scope } from "../expressions/parser.ts";
import { ipsOfPortAddress } from "./addresses.ts";
import { type Drafts, isStored, type Target, targetOf } from "./drafts.ts";
import { parentsOf } from "./holders.ts";
import type { Matching } from "./match.ts";
import { namesOf, RESERVED_SET, widthOfReservedSet } from "./mentions.ts";
import type { Shape } from "./shape.ts";

/** A replica replaces a set when it changes, so a set has the same width as long as it exists. */
const WIDTHS = new WeakMap<object, number>();

export class MatchScope implements Scope {
  readonly version: string | undefined;
  readonly #matching: Matching;
  readonly #drafts: Drafts;
  readonly #sets: Shape;
  readonly #groups: Shape;
  /** The rows that the plan creates or renames, by the references that mean them. */
  readonly #arrivals = new Map<string, Target>();
  readonly #widths = new Map<string, number | undefined>();
  readonly #switches = new Map<Target, ReadonlySet<Target>>();
  readonly #stateful = new Map<Target, boolean>();

  /** With empty `drafts`, this is the state before the plan. */
  constructor(matching: Matching, drafts: Drafts) {
    const { served, shapes } = matching.inventory;
    this.version = served.version;
    this.#matching = matching;
    this.#drafts = drafts;
    this.#sets = shapes.get("Address_Set") as Shape;
    this.#groups = shapes.get("Port_Group") as Shape;
    for (const { target, scalars } of drafts.all.values()) {
      const { shape } = target;
      if ((shape !== this.#sets && shape !== this.#groups) || scalars["name"] === undefined) continue;
      for (const reference of namesOf(shape, String(scalars["name"]))) this.#arrivals.set(reference, target);
    }
  }

  has(reference: string): boolean {
    return this.rowOf(reference) !== undefined || (reference.startsWith("$") && RESERVED_SET.test(reference.slice(1)));
  }

  references(): string[] {
    const rows = [this.#sets, this.#groups].flatMap((shape) => this.#matching.inventory.rowsOf(shape));
    const stored = rows.flatMap(({ shape, key }) => namesOf(shape, key));
    return [...this.#arrivals.keys(), ...stored.filter((reference) => this.has(reference))];
  }

  widthOf(reference: string): number | undefined {
    return this.#widths.getOrInsertComputed(reference, () => {
      const row = this.rowOf(reference);
      if (row === undefined) return widthOfReservedSet(reference.slice(1));
      if (row.shape === this.#groups) return this.#widthOfGroup(row, reference.endsWith("6") ? 128 : 32);
      const measure = (): number => widthOfAddresses(this.#elements(row, "addresses"));
      const isUnchanged = isStored(row) && !this.#drafts.all.has(row);
      return isUnchanged ? WIDTHS.getOrInsertComputed(row.row["addresses"] as object, measure) : measure();
    });
  }

  addressesOf(reference: string): Iterable<string> {
    const row = this.rowOf(reference);
    return row?.shape === this.#sets ? this.#elements(row, "addresses") : [];
  }

  /** Returns the address set or port group that a reference means. */
  rowOf(reference: string): Target | undefined {
    const name = reference.slice(1);
    const stored = (shape: Shape, key: string): Target | undefined =>
      this.#matching.inventory
        .withKey(shape, key)
        .find((row) => this.#drafts.all.get(row)?.action !== "delete" && this.#drafts.valueAfter(row, "name") === key);
    const arrival = this.#arrivals.get(reference);
    if (arrival !== undefined) return arrival;
    if (reference.startsWith("@")) return stored(this.#groups, name);
    return stored(this.#sets, name) ?? (/_ip[46]$/.test(name) ? stored(this.#groups, name.slice(0, -4)) : undefined);
  }

  /** Returns the switches that have a port of a group. For a switch, returns the switch. */
  switchesOf(row: Target): ReadonlySet<Target> {
    return this.#switches.getOrInsertComputed(row, () => {
      if (row.shape !== this.#groups) return new Set([row]);
      return new Set(this.#drafts.rowsAfter(row, "ports").flatMap((port) => this.#switchOf(port) ?? []));
    });
  }

  /** Returns true if a switch or port group, or a switch of that group, has an ACL that tracks connections. */
  isStateful(row: Target): boolean {
    return this.#stateful.getOrInsertComputed(row, () => {
      const acls = this.#drafts.rowsAfter(row, "acls");
      if (acls.some((acl) => this.#drafts.valueAfter(acl, "action") === "allow-related")) return true;
      return row.shape === this.#groups && [...this.switchesOf(row)].some((parent) => this.isStateful(parent));
    });
  }

  #switchOf(port: Target): Target | undefined {
    const parent = (isStored(port) ? this.#matching.byStored.get(port) : port)?.parent;
    if (parent !== undefined) return targetOf(parent);
    return isStored(port) ? parentsOf(port)[0]?.from : undefined;
  }

  #elements(row: Target, column: string): Iterable<string> {
    return this.#drafts.entriesAfter(row, column).keys() as Iterable<string>;
  }

  /** Returns `bits` if a port of the group has an address of that family, or gets one from its switch, and otherwise 0. */
  #widthOfGroup(group: Target, bits: 32 | 128): number {
    const isOfFamily = (ip: string): boolean => ip.includes(":") === (bits === 128);
    const hasFamily = (port: Target, address: string): boolean => {
      if (!address.endsWith("dynamic"))
        return ipsOfPortAddress(address.replace("dynamic", "0:0:0:0:0:0")).some(isOfFamily);
      const parent = this.#switchOf(port);
      const range = bits === 128 ? "ipv6_prefix" : "subnet";
      return parent !== undefined && this.#drafts.entriesAfter(parent, "other_config").has(range);
    };
    for (const port of this.#drafts.rowsAfter(group, "ports"))
      for (const address of this.#elements(port, "addresses")) if (hasFamily(port, address)) return bits;
    return 0;
  }
}
