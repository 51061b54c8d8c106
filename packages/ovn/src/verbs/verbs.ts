/** The verbs of `change`. They only write down a part of a desired state, which the reconciler then applies. */
import { ValueError } from "@ovnha/client";
import { Amendment } from "../reconcile/compare.ts";
import type { DesiredColumns, DesiredRow, RootTable } from "../reconcile/desired.ts";
import { DERIVED, isRecord, MODE, type Mode, NOT_PLAIN } from "../reconcile/match.ts";

/** The verbs for one row. Until `ensure` is called, the row must exist, and it can belong to any owner. */
export interface RowVerbs<Columns> {
  /** Creates the row if it is missing, and sets these columns. `undefined` resets a column; the others stay. */
  ensure(columns?: Columns): this;
  /** Deletes the row and its children, and both ports of each `connect` of it. It must be the owner's, and no other owner may depend on it. */
  remove(options?: { readonly ifExists?: boolean | undefined }): void;
}

interface DatapathVerbs<Columns> extends RowVerbs<Columns> {
  /** Adds a load balancer to those that the switch or router has. */
  attach(loadBalancer: string): this;
  detach(loadBalancer: string): this;
}

type Named<T extends RootTable | "Logical_Switch_Port" | "Logical_Router_Port"> = Omit<DesiredColumns<T>, "name">;
type KeyOf<T extends RootTable> = Pick<DesiredRow<T>, ("name" | "cidr" | "$key") & keyof DesiredRow<T>>;
type AclKey = Required<Pick<DesiredColumns<"ACL">, "direction" | "priority" | "match">> &
  Pick<DesiredColumns<"ACL">, "tier">;
type NatKey = Pick<DesiredColumns<"NAT">, "gateway_port" | "match"> &
  (
    | { readonly type: "snat"; readonly logical_ip: string }
    | { readonly type: "dnat" | "dnat_and_snat"; readonly external_ip: string }
  );

export interface SwitchVerbs extends DatapathVerbs<Named<"Logical_Switch">> {
  port(name: string): RowVerbs<Named<"Logical_Switch_Port">>;
  acl(key: AclKey): RowVerbs<Omit<DesiredColumns<"ACL">, keyof AclKey>>;
}

export interface RouterVerbs extends DatapathVerbs<Named<"Logical_Router">> {
  port(name: string): RowVerbs<Named<"Logical_Router_Port">>;
  nat(key: NatKey): RowVerbs<Omit<DesiredColumns<"NAT">, "type" | "gateway_port" | "match">>;
  /** Ensures the router port `ROUTER-SWITCH` with these columns, and its peer, the switch port `SWITCH-ROUTER`. */
  connect(switchName: string, port: Named<"Logical_Router_Port"> & { mac: string; networks: readonly string[] }): this;
  /** Removes both ports of {@link connect}. */
  disconnect(switchName: string): this;
}

interface SetVerbs<Columns> extends RowVerbs<Columns> {
  /** Adds ports to a group, or addresses to a set. The others stay. */
  add(...names: string[]): this;
  /** Takes out ports or addresses that the owner has added. */
  delete(...names: string[]): this;
}

/** What the function of `change` receives. Its calls describe one result, so for each row the last verb counts. */
export interface OvnVerbs {
  switch(name: string): SwitchVerbs;
  router(name: string): RouterVerbs;
  loadBalancer(name: string): RowVerbs<Named<"Load_Balancer">>;
  portGroup(name: string): SetVerbs<Named<"Port_Group">> & Pick<SwitchVerbs, "acl">;
  addressSet(name: string): SetVerbs<Named<"Address_Set">>;
  /** Any other row without a parent, such as `row("DHCP_Options", { cidr })` or `row("DNS", { $key })`. */
  row<T extends RootTable>(table: T, key: KeyOf<T>): RowVerbs<Named<T>>;
}

type Row = Record<string, unknown> & { [MODE]?: Mode; [DERIVED]?: true };

class Verbs implements SwitchVerbs, RouterVerbs {
  readonly #row: Row;
  readonly #root: Verbs;
  readonly #children = new Map<string, Verbs>();
  /** The column that `add` and `delete` change. */
  readonly #members: string;

  constructor(row: Row, root?: Verbs, table?: string) {
    this.#members = table === "Address_Set" ? "addresses" : "ports";
    this.#row = row;
    this.#root = root ?? this;
  }

  child(column: string, key: object): Verbs {
    const entries = Object.entries(key ?? {}).filter(([, value]) => value !== undefined);
    const text = JSON.stringify([column, ...entries.map((entry) => entry.map(String)).sort()]);
    let child = this.#children.get(text);
    if (child === undefined) {
      const row: Row = { ...key, [MODE]: "find" };
      this.#row[column] ??= [];
      (this.#row[column] as Row[]).push(row);
      child = new Verbs(row, this.#root, column);
      this.#children.set(text, child);
    }
    return child;
  }

  ensure(columns: object = {}, extra?: never): this {
    rejectExtra(extra);
    if (!isRecord(columns)) throw new ValueError(undefined, undefined, `the argument with the columns ${NOT_PLAIN}`);
    for (const [name, value] of Object.entries(columns)) {
      const before = this.#row[name];
      // Nested rows join those that other verbs have named.
      const isNested = Array.isArray(value) && Array.isArray(before) && typeof before[0] === "object";
      this.#row[name] = isNested ? [...before, ...value] : Array.isArray(value) ? [...value] : value;
    }
    this.#row[MODE] = "own";
    return this;
  }

  remove(options: { readonly ifExists?: boolean | undefined } = {}): void {
    if (!isRecord(options) || Object.keys(options).some((name) => name !== "ifExists")) {
      const remedy = "to take out a member, write delete(name), or port(name).remove()";
      throw new ValueError(
        undefined,
        undefined,
        `remove deletes the whole row, and has only the option ifExists; ${remedy}`,
      );
    }
    this.#row[MODE] = options.ifExists ? "remove if exists" : "remove";
  }

  port(name: string, extra?: never): Verbs {
    rejectExtra(extra);
    return this.child("ports", { name });
  }

  acl(key: AclKey, extra?: never): Verbs {
    rejectExtra(extra);
    return this.child("acls", key);
  }

  nat(key: NatKey, extra?: never): Verbs {
    rejectExtra(extra);
    return this.child("nat", key);
  }

  attach(...names: string[]): this {
    return this.#amend("load_balancer", names, true);
  }

  detach(...names: string[]): this {
    return this.#amend("load_balancer", names, false);
  }

  add(...names: string[]): this {
    return this.#amend(this.#members, names, true);
  }

  delete(...names: string[]): this {
    return this.#amend(this.#members, names, false);
  }

  connect(switchName: string, port: object): this {
    const [near, far] = this.#peers(switchName);
    for (const end of [near, far]) end.#row[DERIVED] = true;
    near.ensure(port);
    const peer: Omit<DesiredRow<"Logical_Switch_Port">, "name"> = {
      type: "router",
      addresses: ["router"],
      options: { "router-port": String(near.#row["name"]) },
    };
    far.ensure(peer);
    return this;
  }

  disconnect(switchName: string): this {
    for (const port of this.#peers(switchName)) port.remove();
    return this;
  }

  #peers(name: string): [Verbs, Verbs] {
    const router = this.#row["name"];
    return [this.port(`${router}-${name}`), this.#root.child("Logical_Switch", { name }).port(`${name}-${router}`)];
  }

  #amend(column: string, names: readonly string[], isThere: boolean): this {
    this.#row[column] ??= new Amendment();
    const before = this.#row[column];
    if (before instanceof Amendment) for (const name of names) before.set(name, isThere);
    else if (Array.isArray(before) || before instanceof Set)
      this.#row[column] = [...[...before].filter((other) => !names.includes(other)), ...(isThere ? names : [])];
    return this;
  }
}

function rejectExtra(extra: unknown): void {
  if (extra !== undefined)
    throw new ValueError(
      undefined,
      undefined,
      "there is an argument too many; give the columns as one object to ensure",
    );
}

/** Calls `write`, and returns the partial desired state that its verbs describe. */
export function recordVerbs(owner: string, write: (ovn: OvnVerbs) => unknown): unknown {
  const state: Row = { owner };
  const root = new Verbs(state);
  const row = (table: string, key: object, extra?: never): Verbs => {
    rejectExtra(extra);
    return root.child(table, key);
  };
  const named =
    (table: string) =>
    // As the callback of `map`, a verb also gets an index and the array.
    (name: string, extra?: never, array?: unknown): Verbs =>
      row(table, { name }, Array.isArray(array) ? undefined : extra);
  const result = write({
    switch: named("Logical_Switch"),
    router: named("Logical_Router"),
    loadBalancer: named("Load_Balancer"),
    portGroup: named("Port_Group"),
    addressSet: named("Address_Set"),
    row,
  });
  if (result instanceof Promise)
    throw new ValueError(
      undefined,
      undefined,
      "the function given to change must not be async; await what you need before calling change",
    );
  return state;
}
