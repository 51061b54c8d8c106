/** Random histories of two owners and an operator with ovn-nbctl, which parties.ts plays and judges. */
import * as fc from "fast-check";
import type { DesiredState } from "../../src/index.ts";
import { addVms, vm } from "./ovn.ts";
import { named, ownerOf, type RawRows, rowsIn } from "./raw.ts";

export type Owner = "red" | "blue";
export type Step =
  | { readonly hand: string }
  | { readonly exporter: Owner; readonly only: string | undefined }
  | { readonly owner: Owner; readonly wishes: readonly Wishes[] };
type Wishes = ReturnType<typeof wishesOf> extends fc.Arbitrary<infer T> ? T : never;

export const TCP_PORTS = { operator: 22, red: 1001, blue: 1002 } as const;
/** Each of these machines has the next one as its partner. */
export const FIRST_VMS = { left: 1, right: 3, visitor: 5, red: 11, blue: 21 } as const;
const SWITCHES = ["left", "right", "red-a", "red-b", "blue-a", "blue-b"];

const one = <const T>(...values: T[]): fc.Arbitrary<T> => fc.constantFrom(...values);
const often = one(true, true, true, false);
const rarely = one(false, false, false, true);

const otherThan = (owner: Owner): Owner => (owner === "red" ? "blue" : "red");

function wishesOf(owner: Owner) {
  const [other, first] = [otherThan(owner), FIRST_VMS[owner]];
  const rule = (match: string, action = "drop") => ({ direction: "to-lport", priority: 2000, match, action });
  const own = `tcp.dst == ${TCP_PORTS[owner]}`;
  const rules = one(
    [],
    [rule(own)],
    [rule(`ip4.src == $${other}_set && ${own}`)],
    [rule(`ip4.src == $${other}_group_ip4 && ${own}`)],
    [rule(`ip4.src == $${owner}_set && ${own}`)],
  );
  const adopted = one([], [rule("tcp.dst==22")], [rule("tcp.dst==22")], [rule("tcp.dst==22", "allow")]);
  return fc.record({
    name: one(`${owner}-a`, `${owner}-a`, `${owner}-b`, `${owner}-b`, undefined),
    renames: fc.boolean(),
    $exclusive: rarely,
    acls: rules,
    visit: fc.oneof(
      fc.constant(undefined),
      fc.record({ name: one("left", "right"), $adopt: one(true), acls: adopted }),
      fc.record({ name: one("left", `${other}-a`, `${other}-a`, `${other}-b`), $existing: one(true), acls: rules }),
    ),
    set: one(undefined, [], ["192.0.2.0/24"], ["192.0.2.0/24"]),
    group: fc.option(fc.record({ ports: fc.subarray(["vm2", `vm${first}`]), acls: rules }), {
      nil: undefined,
      freq: 2,
    }),
    // The first of these stops the packets of vm1, and the second one does not.
    security: one(undefined, undefined, "02:00:00:00:00:01 192.0.2.99", vm(1).addresses[0]),
    joinsGroup: fc.boolean(),
    takesMac: rarely,
    balancer: one(undefined, "a", "a", "b", "b"),
    usesBalancer: fc.boolean(),
    hasDhcp: fc.boolean(),
    hasZone: often,
    usesZone: fc.boolean(),
  });
}

/** Leaves out most wishes that need an absent row of another party, so that few calls are refused. */
export function stateOf(owner: Owner, wishes: Wishes, rows: RawRows): DesiredState {
  const { name, renames, $exclusive, acls, visit, set, group, security, balancer } = wishes;
  const [other, first] = [otherThan(owner), FIRST_VMS[owner]];
  const isForeign = (key: string): boolean => named(rows, key) !== undefined && ownerOf(named(rows, key)) !== owner;
  const theirs = rowsIn(rows, "Load_Balancer").filter((row) => ownerOf(row) === other);
  const twin = { name: `${owner}-twin`, addresses: [vm(6).addresses[0].split(" ")[0]] };
  const home = name && {
    name,
    ...(renames ? { $renamedFrom: name === `${owner}-a` ? `${owner}-b` : `${owner}-a` } : {}),
    ...($exclusive ? { $exclusive } : {}),
    ports: [vm(first), vm(first + 1), ...(wishes.takesMac ? [twin] : [])],
    acls,
    dns_records: wishes.usesZone && wishes.hasZone ? ["zone"] : [],
    load_balancer: wishes.usesBalancer
      ? theirs
          .map(({ columns }) => columns["name"])
          .sort()
          .slice(0, 1)
      : [],
  };
  const secured = security &&
    isForeign("vm1") && { ports: [{ name: "vm1", $existing: true, port_security: [security] }] };
  const visits = [visit && ("$adopt" in visit || isForeign(visit.name)) && { ...visit }];
  if (secured && visit?.name !== "left") visits.push({ name: "left", $existing: true, acls: [] });
  const members = group?.ports.filter((port) => (port === "vm2" ? isForeign(port) : home));
  const joins = home && wishes.joinsGroup && isForeign(`${other}_group`);
  return {
    owner,
    Logical_Switch: [home, ...visits.map((row) => (row && row.name === "left" ? { ...row, ...secured } : row))].filter(
      Boolean,
    ),
    Address_Set: set === undefined ? [] : [{ name: `${owner}_set`, addresses: set }],
    Port_Group: [
      group && { name: `${owner}_group`, acls: group.acls, ports: members },
      joins && { name: `${other}_group`, $existing: true, ports: [`vm${first}`] },
    ].filter(Boolean),
    Load_Balancer: balancer
      ? [{ name: `${owner}-lb-${balancer}`, $renamedFrom: `${owner}-lb-${balancer === "a" ? "b" : "a"}` }]
      : [],
    DHCP_Options: wishes.hasDhcp ? [{ $key: "dhcp", $adopt: true, cidr: `10.${first}.0.0/24` }] : [],
    DNS: wishes.hasZone ? [{ $key: "zone", records: { [owner]: "192.0.2.1" } }] : [],
  } as unknown as DesiredState;
}

/** `@SWITCH` stands for the first ACL of that switch, and `@vm4` for the uuid of that port. */
const handWork = fc
  .tuple(one(...SWITCHES), one(...SWITCHES), one("red", "blue"))
  .chain(([name, second, owner]) =>
    one(
      `acl-add ${name} to-lport 2100 tcp.dst==22 drop`,
      `acl-add ${name} to-lport 2200 ip4.src==$${owner}_set&&tcp.dst==22 drop`,
      addVms(name, 5, 6).join(" "),
      addVms(`${owner}-a`, 5, 6).join(" "),
      `add Logical_Switch ${name} acls @${second}`,
      `add Port_Group ${owner}_group ports @vm4`,
      `add Address_Set ${owner}_set addresses 192.0.2.3`,
      `set Logical_Switch ${name} other_config:operator=1`,
    ),
  );

const callsOf = (owner: Owner) =>
  fc.record({
    owner: fc.constant(owner),
    wishes: fc.oneof(fc.tuple(wishesOf(owner)), fc.tuple(wishesOf(owner)), fc.tuple(wishesOf(owner), wishesOf(owner))),
  });

export const histories: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(
    { weight: 4, arbitrary: callsOf("red") },
    { weight: 4, arbitrary: callsOf("blue") },
    { weight: 4, arbitrary: fc.record({ hand: handWork }) },
    { weight: 1, arbitrary: fc.record({ exporter: one("red", "blue"), only: one("left", "right", undefined) }) },
  ),
  { minLength: 14, maxLength: 14 },
);
