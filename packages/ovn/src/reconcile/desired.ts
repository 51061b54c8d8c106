/** The type of a desired state. It follows from the schema and from {@link TABLES}. */
import { type Insert, ValueError } from "@ovnha/client";
import type { Northbound } from "../schema/northbound.ts";
import type { TABLES } from "./tables.ts";

type Entries = typeof TABLES;
type Table = Exclude<keyof Entries, "NB_Global">;
type Listed<Entry, Member extends string> = Entry extends { readonly [M in Member]: readonly (infer Name)[] }
  ? Name
  : never;
export type RootTable = { [T in Table]: Entries[T] extends { readonly parents: unknown } ? never : T }[Table];
type ColumnsOf<T extends Table> = Northbound["literal"]["tables"][T]["columns"];
type Written<T extends Table> = Required<Insert<Northbound, T>>;

/** `never` for a reference to a table that is not managed. */
type ValueOf<T extends Table, C extends keyof ColumnsOf<T>> = ColumnsOf<T>[C] extends {
  readonly type: { readonly key: { readonly refTable: infer Target } };
}
  ? Target extends Table
    ? `${T}.${C & string}` extends Listed<Entries[Target], "parents">
      ? readonly DesiredRow<Target>[]
      : ColumnsOf<T>[C] extends { readonly type: { readonly max: "unlimited" } }
        ? readonly string[]
        : string
    : never
  : Written<T>[C & keyof Written<T>];

/** The columns that a program may give for a row, all optional. */
export type DesiredColumns<T extends Table> = {
  readonly [C in Exclude<keyof ColumnsOf<T>, Listed<Entries[T], "northd">>]?:
    | ValueOf<T, C>
    | (ValueOf<T, C> extends readonly object[] ? never : undefined);
} & {
  /** Takes over the row and its nested rows, and the map keys that they name, if they are not the owner's. */
  readonly $adopt?: boolean | undefined;
  /** As `$adopt`, but only from this owner or from none. Only this takes a row with a `$key` from an owner. */
  readonly $adoptFrom?: string | undefined;
};

type Identity<T extends Table> = Entries[T]["key"] extends readonly ["name"]
  ? {
      readonly name: string;
      /** If the owner has a top-level row of this name and none of the new one, that row is renamed, with all that is in it. */
      readonly $renamedFrom?: string | undefined;
    }
  : Entries[T]["key"] extends readonly []
    ? { readonly $key: string }
    : {
        /** Identifies the row in place of its key columns, so that several rows can agree in them. */
        readonly $key?: string | undefined;
      };

type WithoutDefault<T extends Table> = {
  readonly [C in keyof Written<T> as undefined extends Insert<Northbound, T>[C] ? never : C]: Written<T>[C];
};

/** One desired row. Children are nested in it, and other references are names. */
export type DesiredRow<T extends Table> = DesiredColumns<T> &
  Identity<T> &
  (
    | (WithoutDefault<T> & {
        readonly $existing?: false | undefined;
        /** Removes from the row and its nested rows the children, keys and elements that no owner has recorded. */
        readonly $exclusive?: boolean | undefined;
      })
    | {
        /** The row exists and is not the owner's. Only the children, map keys and set elements in it are. */
        readonly $existing: true;
      }
  );

/** All that one owner wants in the Northbound database. What the owner has there and is not listed here is deleted. */
export type DesiredState = {
  /** The name of the program or tenant: at most 64 letters, digits and `_./-`. */
  readonly owner: string;
  /** Keys of the maps of the one global row. */
  readonly NB_Global?: Pick<Insert<Northbound, "NB_Global">, "options" | "external_ids"> & {
    readonly $adopt?: boolean | undefined;
  };
} & { readonly [T in RootTable]?: readonly DesiredRow<T>[] };

/** A desired state was refused, and nothing was sent. */
export class DesiredStateError extends ValueError {
  override readonly name: string = "DesiredStateError";
  /** The place in the desired state, such as `Logical_Switch[0].ports[2].addresses`. */
  readonly path: string;
  constructor(path: string, reason: string) {
    super(undefined, undefined, `${path}: ${reason}`);
    this.path = path;
  }
}
