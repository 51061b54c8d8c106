/**
 * Two owners and an operator with ovn-nbctl work on one network, and a judge checks each call of an owner.
 *
 * Each party filters a TCP port of its own, so a verdict of ovn-trace for that port is that party's also between the
 * machines of an owner. The judge reads rows with plain JSON-RPC, and takes from a plan only its effects.
 */
import { ValueError } from "@ovnha/client";
import { expect } from "vitest";
import { type DesiredState, DesiredStateError, openNorthbound, type OtherParties } from "../../src/index.ts";
import { FIRST_VMS, type Owner, type Step, stateOf, TCP_PORTS } from "./histories.ts";
import { addVms, type Ovn, type Probe, vm } from "./ovn.ts";
import {
  clearRows,
  elementsIn,
  mapOf,
  named,
  ownerOf,
  type RawRow,
  type RawRows,
  readRows,
  rowsIn,
  textOf,
  uuidsOf,
  withoutMarks,
} from "./raw.ts";

/** The columns into which several parties write. */
const SHARED: Readonly<Record<string, readonly string[]>> = {
  Logical_Switch: ["other_config"],
  Logical_Switch_Port: ["port_security"],
  Address_Set: ["addresses"],
  Port_Group: ["ports"],
};

/** "contested": two ports have the MAC address of the receiver, and chance decides which one ovn-trace chooses. */
type Verdict = "delivered" | "dropped" | "contested";
type View = {
  readonly rows: RawRows;
  readonly verdicts: ReadonlyMap<string, Probe & { readonly verdict: Verdict }>;
};

const switchOf = (rows: RawRows, port: RawRow | undefined): RawRow | undefined =>
  rowsIn(rows, "Logical_Switch").find((row) => uuidsOf(row, "ports").includes(port?.uuid ?? ""));

async function look(ovn: Ovn): Promise<View> {
  await ovn.nbctl("--wait=sb", "sync");
  const rows = await readRows(ovn.remote);
  const probes = Object.values(FIRST_VMS).flatMap((from) => {
    const [sender, receiver] = [from, from + 1].map((n) => named(rows, `vm${n}`));
    const datapath = switchOf(rows, sender)?.uuid;
    return datapath === undefined || receiver === undefined || ownerOf(sender) !== ownerOf(receiver)
      ? []
      : Object.values(TCP_PORTS).map((port) => ({ datapath, from, to: from + 1, port }));
  });
  const results = await ovn.trace(probes);
  const verdictOf = ({ datapath, to }: Probe, isDelivered: boolean | undefined): Verdict => {
    const mac = vm(to).addresses[0].slice(0, 17);
    const addresses = uuidsOf(rows.get(datapath), "ports").flatMap((uuid) => elementsIn(rows.get(uuid), "addresses"));
    if (addresses.filter((text) => text.startsWith(mac)).length > 1) return "contested";
    return isDelivered ? "delivered" : "dropped";
  };
  const entries = probes.map(
    (probe, n) => [`vm${probe.from} port ${probe.port}`, { ...probe, verdict: verdictOf(probe, results[n]) }] as const,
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
  const isNamed = (uuid: string, kinds: string[], party?: string | null): boolean =>
    effects.some(
      (effect) =>
        effect.uuid === uuid && kinds.includes(effect.kind) && (party === undefined || effect.owner === party),
    );
  const faults: string[] = [];
  for (const row of before.rows.values()) {
    const now = after.rows.get(row.uuid);
    for (const column of SHARED[row.table] ?? []) {
      for (const element of elementsIn(row, column)) {
        // A port that is deleted leaves its groups, and is judged as a row.
        if (elementsIn(now, column).includes(element) || (column === "ports" && !after.rows.has(element))) continue;
        for (const party of writersOf(before.rows, row, column, element))
          if (party !== owner && !isNamed(row.uuid, ["remove", "change", "delete"], party))
            faults.push(`${party ?? "the operator"} has lost ${column} in ${row.columns["name"]}`);
      }
    }
    if (ownerOf(row) !== owner && textOf(row, `ovnha:wrote:${owner}:`) !== textOf(now, `ovnha:wrote:${owner}:`)) {
      // No state asks for a row with another owner's $key, so naming that would be no excuse.
      const isPrivate = ownerOf(row) !== undefined && mapOf(row, "external_ids").has("ovnha:key");
      if (isPrivate || !isNamed(row.uuid, ["adopt", "change", "delete"], ownerOf(row) ?? null))
        faults.push(`a row has changed: ${row.table}`);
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
    if ((after.verdicts.get(name) ?? probe).verdict === probe.verdict) continue;
    const path = [...pathOf(before.rows, probe), ...pathOf(after.rows, probe)];
    const isOfPort = (row: RawRow): boolean => String(row.columns["match"]).endsWith(`${probe.port}`);
    const party = ownerOf(named(before.rows, `vm${probe.from}`)) ?? null;
    // The owner decides about its own machines with its own rules. Otherwise the verdict is that of the rule's party.
    if (party === owner && path.some((row) => ownerOf(row) === owner && isOfPort(row))) continue;
    const relevant = path.filter((row) => row.table !== "ACL" || isOfPort(row));
    if (
      !relevant.some(({ uuid }) => isNamed(uuid, ["change", "delete", "indirect"], party === owner ? undefined : party))
    )
      faults.push(`a verdict has changed: ${name}`);
  }
  return faults;
}

/** Returns the parties that have put an element into a column, by the records. Without one, it is the operator. */
function writersOf(rows: RawRows, row: RawRow, column: string, element: string): (string | null)[] {
  const name = rows.get(element)?.columns["name"] ?? element;
  const writers = ["red", "blue"].filter((owner) =>
    JSON.parse(mapOf(row, "external_ids").get(`ovnha:wrote:${owner}:${column}`) ?? "[]").includes(name),
  );
  return writers.length === 0 ? [null] : writers;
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
      // A MAC address and its IP address are one word.
      const words = step.hand.replace(/@(\S+)/, (_all, name) => uuidOf(name)).split(/(?<!:\d\d) /);
      // ovn-nbctl refuses the work if its row does not exist at present.
      await ovn.nbctl(...words).catch(() => {});
      view = undefined;
      continue;
    }
    if ("exporter" in step) {
      await tryExport(ovn, step.exporter, step.only);
      view = undefined;
      continue;
    }
    const before: View = view ?? (await look(ovn));
    const states = step.wishes.map((wishes) => stateOf(step.owner, wishes, before.rows));
    const results = await Promise.allSettled(states.map((state) => ovn.nb.apply(state)));
    for (const result of results)
      if (result.status === "rejected") expect(result.reason).toBeInstanceOf(DesiredStateError);
    const plans = results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
    const after = await look(ovn);
    view = after;
    expect(judge(step.owner, before, after, plans), plans.join("\n\n")).toEqual([]);
    changed += [...before.verdicts].filter(
      ([name, { verdict }]) => (after.verdicts.get(name)?.verdict ?? verdict) !== verdict,
    ).length;
    const last = states[results.findLastIndex(({ status }) => status === "fulfilled")];
    if (last === undefined) expect(withoutMarks(after.rows)).toEqual(withoutMarks(before.rows));
    else await expectEnd(ovn, after.rows, last);
  }
  await tryExport(ovn, "red", undefined);
  return changed;
}

/** The last call decides, and a client that has followed all changes sees what a new one sees. */
async function expectEnd(ovn: Ovn, rows: RawRows, state: DesiredState): Promise<void> {
  const home = state.Logical_Switch?.find(({ name }) => name.startsWith(state.owner));
  const port = named(rows, `vm${FIRST_VMS[state.owner as Owner]}`);
  expect(switchOf(rows, port)?.columns["name"], "the switch of the last call").toBe(home?.name);
  const balancers = uuidsOf(switchOf(rows, port), "load_balancer").map((uuid) => rows.get(uuid)?.columns["name"]);
  expect(balancers, "the load balancers of the last call").toEqual(home?.load_balancer ?? []);
  expect(named(rows, `${state.owner}_set`) !== undefined, "the set of the last call").toBe(
    state.Address_Set?.length === 1,
  );
  await using fresh = await openNorthbound({ remote: ovn.remote });
  const plan = await ovn.nb.plan(state);
  expect(plan.isEmpty, String(plan)).toBe(true);
  expect({ ...plan }).toEqual({ ...(await fresh.plan(state)) });
}

/** An export may be refused only for a row of the owner that is in two parents, or has a double in its parent. */
async function tryExport(ovn: Ovn, owner: Owner, only: string | undefined): Promise<void> {
  await expectExport(ovn, owner, only).catch(async (error: unknown) => {
    if (!(error instanceof ValueError) || error instanceof DesiredStateError) throw error;
    const rows = await readRows(ovn.remote);
    const acl = rowsIn(rows, "ACL").find((row) => ownerOf(row) === owner && error.message.includes(row.uuid));
    const lists = [...rows.values()]
      .map((row) => uuidsOf(row, "acls"))
      .filter((list) => list.includes(acl?.uuid ?? ""));
    const equals = lists.flat().filter((uuid) => rows.get(uuid)?.columns["match"] === acl?.columns["match"]);
    expect(equals.length, error.message).toBeGreaterThan(1);
  });
}

/** An export, after a trip through JSON, changes only marks, and nothing when it is applied again. */
export async function expectExport(ovn: Ovn, owner: string, only?: string): Promise<DesiredState> {
  const before = withoutMarks(await readRows(ovn.remote));
  const filter = (_table: string, name: string): boolean => only === undefined || name === only;
  const state = JSON.parse(JSON.stringify(await ovn.nb.export(owner, { filter }))) as DesiredState;
  const done = await ovn.nb.apply(state);
  expect(withoutMarks(await readRows(ovn.remote)), String(done)).toEqual(before);
  const again = await ovn.nb.apply(state);
  expect(again.isEmpty, String(again)).toBe(true);
  return state;
}
