/**
 * Two owners and an operator with ovn-nbctl work on one network, and a judge checks each call of an owner.
 *
 * Each party filters a TCP port of its own, so a verdict of ovn-trace for that port is that party's also between the
 * machines of an owner. The judge reads rows with plain JSON-RPC, and takes from a plan only the uuids of its effects.
 */
import fc from "fast-check";
import { expect } from "vitest";
import { type DesiredState, DesiredStateError, openNorthbound, type OtherParties } from "../../src/index.ts";
import { addVms, type Ovn, type Probe, vm } from "./ovn.ts";
import {
  clearRows,
  mapOf,
  ownerOf,
  type RawRow,
  type RawRows,
  readRows,
  rowsIn,
  textOf,
  uuidsOf,
  withoutMarks,
} from "./raw.ts";

type Owner = "red" | "blue";
type Step = { readonly hand: string } | { readonly owner: Owner; readonly states: readonly DesiredState[] };

const TCP_PORTS = { operator: 22, red: 1001, blue: 1002 } as const;
/** Each of these machines has the next one as its partner. */
const FIRST_VMS = { left: 1, right: 3, visitor: 5, red: 11, blue: 21 } as const;
const SWITCHES = ["left", "right", "red-a", "red-b", "blue-a", "blue-b"];

const one = <const T>(...values: T[]): fc.Arbitrary<T> => fc.constantFrom(...values);
const often = one(true, true, true, false);
const rarely = one(false, false, false, true);

function stateOf(owner: Owner): fc.Arbitrary<DesiredState> {
  const [other, first] = [owner === "red" ? "blue" : "red", FIRST_VMS[owner]];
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
  const wishes = fc.record({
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
    hasDhcp: fc.boolean(),
    hasZone: often,
    usesZone: fc.boolean(),
  });
  return wishes.map(({ name, renames, $exclusive, acls, visit, set, group, hasDhcp, hasZone, usesZone }) => {
    const former = renames ? { $renamedFrom: name === `${owner}-a` ? `${owner}-b` : `${owner}-a` } : {};
    const more = { ...former, ...($exclusive ? { $exclusive } : {}), dns_records: usesZone ? ["zone"] : [] };
    const home = name === undefined ? undefined : { name, ports: [vm(first), vm(first + 1)], acls, ...more };
    const ports = group?.ports.filter((port) => home !== undefined || port === "vm2");
    return {
      owner,
      Logical_Switch: [home, visit].filter(Boolean).map((row) => ({ ...row })),
      Address_Set: set === undefined ? [] : [{ name: `${owner}_set`, addresses: set }],
      Port_Group: group === undefined ? [] : [{ name: `${owner}_group`, acls: group.acls, ports }],
      DHCP_Options: hasDhcp ? [{ $key: "dhcp", $adopt: true, cidr: `10.${first}.0.0/24` }] : [],
      DNS: hasZone ? [{ $key: "zone", records: { [owner]: "192.0.2.1" } }] : [],
    } as unknown as DesiredState;
  });
}

/** `@SWITCH` stands for the first ACL of that switch, and `@vm4` for the uuid of that port. */
const handWork = fc
  .tuple(one(...SWITCHES), one(...SWITCHES), one("red", "blue"))
  .chain(([name, second, owner]) =>
    one(
      `acl-add ${name} to-lport 2100 tcp.dst==22 drop`,
      `acl-add ${name} to-lport 2200 ip4.src==$${owner}_set&&tcp.dst==22 drop`,
      addVms(name, 5, 6).join(" "),
      `add Logical_Switch ${name} acls @${second}`,
      `add Port_Group ${owner}_group ports @vm4`,
      `add Address_Set ${owner}_set addresses 192.0.2.3`,
      `set Logical_Switch ${name} other_config:operator=1`,
    ),
  );

const callsOf = (owner: Owner) =>
  fc.record({
    owner: fc.constant(owner),
    states: fc.oneof(fc.tuple(stateOf(owner)), fc.tuple(stateOf(owner)), fc.tuple(stateOf(owner), stateOf(owner))),
  });

export const histories: fc.Arbitrary<Step[]> = fc.array(
  fc.oneof(callsOf("red"), callsOf("blue"), fc.record({ hand: handWork })),
  { minLength: 12, maxLength: 12 },
);

type View = {
  readonly rows: RawRows;
  readonly verdicts: ReadonlyMap<string, Probe & { readonly isDelivered: boolean }>;
};

const named = (rows: RawRows, name: string): RawRow | undefined =>
  [...rows.values()].find(({ columns }) => columns["name"] === name);
const switchOf = (rows: RawRows, port: RawRow | undefined): RawRow | undefined =>
  rowsIn(rows, "Logical_Switch").find((row) => uuidsOf(row, "ports").includes(port?.uuid ?? ""));

async function look(ovn: Ovn): Promise<View> {
  await ovn.nbctl("--wait=sb", "sync");
  const rows = await readRows(ovn.remote);
  const probes = Object.values(FIRST_VMS).flatMap((from) => {
    const datapath = switchOf(rows, named(rows, `vm${from}`))?.uuid;
    return datapath === undefined
      ? []
      : Object.values(TCP_PORTS).map((port) => ({ datapath, from, to: from + 1, port }));
  });
  const results = await ovn.trace(probes);
  const entries = probes.map(
    (probe, n) => [`vm${probe.from} port ${probe.port}`, { ...probe, isDelivered: results[n] === true }] as const,
  );
  return { rows, verdicts: new Map(entries) };
}

/** Returns the rows that decide about a packet: its ports, its switch, the groups there, and the ACLs of both. */
function pathOf(rows: RawRows, { from, to }: Probe): RawRow[] {
  const ports = [from, to].map((n) => named(rows, `vm${n}`));
  const home = switchOf(rows, ports[0]);
  const groups = rowsIn(rows, "Port_Group").filter((row) =>
    uuidsOf(row, "ports").some((uuid) => uuidsOf(home, "ports").includes(uuid)),
  );
  const acls = [home, ...groups].flatMap((row) => uuidsOf(row, "acls")).map((uuid) => rows.get(uuid));
  return [...ports, home, ...groups, ...acls].filter((row) => row !== undefined);
}

/** Returns what an owner has done to others without naming it. */
function judge(owner: Owner, before: View, after: View, plans: readonly OtherParties[]): string[] {
  const effects = plans.flatMap((plan) => plan.effects);
  const isNamed = (uuid: string, ...kinds: string[]): boolean =>
    effects.some((effect) => effect.uuid === uuid && kinds.includes(effect.kind));
  const faults: string[] = [];
  for (const row of before.rows.values()) {
    const now = after.rows.get(row.uuid);
    if (ownerOf(row) === owner) {
      const hasLost = mapOf(row, "other_config").has("operator") && !mapOf(now, "other_config").has("operator");
      if (hasLost && !isNamed(row.uuid, "remove")) faults.push(`a key of the operator is lost: ${row.table}`);
    } else if (textOf(row, `ovnha:wrote:${owner}:`) !== textOf(now, `ovnha:wrote:${owner}:`)) {
      // No state asks for a row with another owner's $key, so naming that would be no excuse.
      const isPrivate = ownerOf(row) !== undefined && mapOf(row, "external_ids").has("ovnha:key");
      if (isPrivate || !isNamed(row.uuid, "adopt", "change", "delete")) faults.push(`a row has changed: ${row.table}`);
    }
  }
  for (const row of rowsIn(after.rows, "Logical_Switch"))
    if (
      uuidsOf(row, "dns_records").some(
        (uuid) => ownerOf(after.rows.get(uuid)) !== String(row.columns["name"]).split("-")[0],
      )
    )
      faults.push(`${row.columns["name"]} has the DNS records of another owner`);
  for (const [name, probe] of before.verdicts) {
    if ((after.verdicts.get(name) ?? probe).isDelivered === probe.isDelivered) continue;
    const path = [...pathOf(before.rows, probe), ...pathOf(after.rows, probe)];
    const isOfPort = (row: RawRow): boolean => String(row.columns["match"]).endsWith(`${probe.port}`);
    // The owner decides about its own machines with its own rules.
    if (probe.from === FIRST_VMS[owner] && path.some((row) => ownerOf(row) === owner && isOfPort(row))) continue;
    const relevant = path.filter((row) => row.table !== "ACL" || isOfPort(row));
    if (!relevant.some(({ uuid }) => isNamed(uuid, "change", "delete", "indirect")))
      faults.push(`a verdict has changed: ${name}`);
  }
  return faults;
}

/** Plays a history on a new network. Returns how many verdicts the owners have changed. */
export async function play(ovn: Ovn, steps: readonly Step[]): Promise<number> {
  await clearRows(ovn.remote);
  const shared = "--id=@a create ACL direction=to-lport priority=2000 action=drop match=tcp.dst==22";
  const start = `ls-add left -- ls-add right -- ${shared} -- add Logical_Switch left acls @a -- add Logical_Switch right acls @a`;
  const dhcp = "-- dhcp-options-create 10.11.0.0/24 -- dhcp-options-create 10.21.0.0/24";
  await ovn.nbctl(
    ...`${start} ${dhcp}`.replace("tcp.dst==22", '"tcp.dst==22"').split(" "),
    ...addVms("left", 1, 2),
    ...addVms("right", 3, 4),
  );
  let view: View | undefined;
  let changed = 0;
  for (const step of steps) {
    if ("hand" in step) {
      const rows = await readRows(ovn.remote);
      const uuidOf = (name: string): string =>
        (name === "vm4"
          ? named(rows, name)?.uuid
          : uuidsOf(named(rows, name), "acls").sort((a, b) =>
              textOf(rows.get(a), "")
                .replace(a, "")
                .localeCompare(textOf(rows.get(b), "").replace(b, "")),
            )[0]) ?? "none";
      // ovn-nbctl refuses the work if its row does not exist at present.
      await ovn.nbctl(...step.hand.replace(/@(\S+)/, (_all, name) => uuidOf(name)).split(" ")).catch(() => {});
      view = undefined;
      continue;
    }
    const before: View = view ?? (await look(ovn));
    const results = await Promise.allSettled(step.states.map((state) => ovn.nb.apply(state)));
    for (const result of results)
      if (result.status === "rejected") expect(result.reason).toBeInstanceOf(DesiredStateError);
    const plans = results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
    const after = await look(ovn);
    view = after;
    expect(judge(step.owner, before, after, plans), plans.join("\n\n")).toEqual([]);
    changed += [...before.verdicts].filter(
      ([name, { isDelivered }]) => after.verdicts.get(name)?.isDelivered === !isDelivered,
    ).length;
    const last = step.states[results.findLastIndex(({ status }) => status === "fulfilled")];
    if (last === undefined) expect(withoutMarks(after.rows)).toEqual(withoutMarks(before.rows));
    else await expectEnd(ovn, after.rows, last);
  }
  await expectExport(ovn, "red");
  return changed;
}

/** The last call decides, and a client that has followed all changes sees what a new one sees. */
async function expectEnd(ovn: Ovn, rows: RawRows, state: DesiredState): Promise<void> {
  const home = state.Logical_Switch?.find(({ ports }) => ports !== undefined)?.name;
  const port = named(rows, `vm${FIRST_VMS[state.owner as Owner]}`);
  expect(switchOf(rows, port)?.columns["name"], "the switch of the last call").toBe(home);
  expect(named(rows, `${state.owner}_set`) !== undefined, "the set of the last call").toBe(
    state.Address_Set?.length === 1,
  );
  await using fresh = await openNorthbound({ remote: ovn.remote });
  const plan = await ovn.nb.plan(state);
  expect(plan.isEmpty, String(plan)).toBe(true);
  expect({ ...plan }).toEqual({ ...(await fresh.plan(state)) });
}

/** An export, after a trip through JSON, changes only marks and is then at rest. */
export async function expectExport(ovn: Ovn, owner: string): Promise<DesiredState> {
  const before = withoutMarks(await readRows(ovn.remote));
  const state = JSON.parse(JSON.stringify(await ovn.nb.export(owner))) as DesiredState;
  const done = await ovn.nb.apply(state);
  expect(withoutMarks(await readRows(ovn.remote)), String(done)).toEqual(before);
  expect((await ovn.nb.plan(state)).isEmpty).toBe(true);
  return state;
}
