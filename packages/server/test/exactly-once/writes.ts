/** The kinds of writes. All clients use the same few rows, so they undo each other's work, and no row shows who wrote it. */
import type { Lock } from "@ovnha/client";
import { type Counter, type Model, type NorthboundDatabase, SHARED_SET } from "./model.ts";
import type { Random } from "./random.ts";

export function replicate(db: NorthboundDatabase) {
  return db.replicate({ Logical_Switch: true, Mirror: true });
}

export type Context = {
  readonly db: NorthboundDatabase;
  readonly replica: Awaited<ReturnType<typeof replicate>>;
  /** The client may have lost it. */
  readonly lock: Lock;
  readonly random: Random;
  /** The comment is unique, and identifies the call in the Raft log. */
  readonly options: { readonly comment: string };
};

/** A call that has started. */
export type Write = {
  readonly result: Promise<unknown>;
  /** Whether the rows are such that the write may commit. */
  readonly requires?: (model: Model) => boolean;
  /** Does to the model what a commit does to the database. */
  readonly apply: (model: Model) => unknown;
  /** The error codes with which another client can make it fail. */
  readonly mayFailWith?: readonly string[];
};

const ADDRESSES = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
const UPSERTED_SETS = ["first", "second"];

/** Each function starts one call. It returns undefined if there is nothing to do. */
export const WRITES: Readonly<Record<string, (context: Context) => Write | undefined>> = {
  "insert rows": ({ db, options }) => {
    const names = [`${options.comment}a`, `${options.comment}b`];
    return {
      result: db.transact((tx) => names.map((name) => tx.insert("Logical_Switch", { name })), options),
      apply: (model) => model.switches.push(...names),
    };
  },

  "delete rows": ({ db, options }) => ({
    result: db.transact((tx) => tx.where("Logical_Switch", true).delete(), options),
    apply: (model) => model.switches.splice(0),
  }),

  "claim by delete": ({ db, replica, options }) => {
    const [row] = [...replica.Logical_Switch].sort((a, b) => a.name.localeCompare(b.name));
    if (row === undefined) return undefined;
    const { _uuid, name } = row;
    return {
      result: db.transact((tx) => tx.row("Logical_Switch", _uuid).delete().expect({ min: 1 }), options),
      requires: (model) => model.switches.includes(name),
      apply: (model) => (model.switches = model.switches.filter((other) => other !== name)),
      mayFailWith: ["EXPECTATION"],
    };
  },

  "add to a set": (context) => changeSet(context, "insert"),
  "remove from a set": (context) => changeSet(context, "delete"),

  "add to a counter": ({ db, random, options }) => {
    const amount = random.pick([1, -1]);
    return {
      result: db.transact((tx) => tx.where("Mirror", { name: "sum" }).mutate((row) => row.index.add(amount)), options),
      apply: (model) => (model.counters.sum += amount),
    };
  },

  "compare and set": ({ db, replica, options }) => {
    const seen = [...replica.Mirror].find(({ name }) => name === "swapped")?.index ?? 0;
    const [where, index] = [{ name: "swapped", index: seen }, 1 - seen];
    return {
      result: db.transact((tx) => tx.where("Mirror", where).update({ index }).expect({ min: 1 }), options),
      requires: (model) => model.counters.swapped === seen,
      apply: (model) => (model.counters.swapped = index),
      mayFailWith: ["EXPECTATION"],
    };
  },

  "edit a counter": (context) => editCounter(context, "edited", (seen) => seen + 1),

  /** Half of these edits find the flag as they want it, and write nothing. */
  "edit a flag": (context) => {
    const wanted = context.random.between(0, 1);
    return editCounter(context, "flag", () => wanted);
  },

  upsert: ({ db, random, options }) => {
    const [name, address] = [random.pick(UPSERTED_SETS), random.pick(ADDRESSES)];
    return {
      result: db.upsert("Address_Set", { name, addresses: new Set([address]) }, options),
      apply: (model) => model.addressSets.set(name, new Set([address])),
    };
  },

  "undo an upsert": ({ db, random, options }) => {
    const name = random.pick(UPSERTED_SETS);
    return {
      result: db.transact((tx) => tx.where("Address_Set", { name }).delete(), options),
      apply: (model) => model.addressSets.delete(name),
    };
  },

  fenced: ({ db, lock, options }) => ({
    result: db.transact((tx) => tx.where("Mirror", { name: "fenced" }).mutate((row) => row.index.add(1)), {
      ...options,
      lock,
    }),
    apply: (model) => model.counters.fenced++,
    mayFailWith: ["NOT_OWNER"],
  }),
};

function changeSet({ db, random, options }: Context, change: "insert" | "delete"): Write {
  const address = random.pick(ADDRESSES);
  return {
    result: db.transact(
      (tx) => tx.where("Address_Set", { name: SHARED_SET }).mutate((row) => row.addresses[change](address)),
      options,
    ),
    apply: (model) => model.addressSets.get(SHARED_SET)?.[change === "insert" ? "add" : "delete"](address),
  };
}

function editCounter({ db, replica, options }: Context, name: Counter, next: (seen: number) => number): Write {
  /** What the last run of the edit has read. */
  let seen = Number.NaN;
  return {
    result: db.edit(
      replica,
      (tx) => {
        const [row] = tx.readWhere(replica.Mirror, { name });
        if (row === undefined) throw new Error(`the replica has no counter ${name}`);
        seen = row.index;
        tx.update(row, { index: next(seen) });
      },
      options,
    ),
    requires: (model) => model.counters[name] === seen,
    apply: (model) => (model.counters[name] = next(seen)),
  };
}
