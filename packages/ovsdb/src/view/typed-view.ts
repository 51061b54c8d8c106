/** The types of views, of their shapes, and of their rows. They are derived from the rows of the schema. */
import type { Freshness } from "../replica/replica.ts";
import type { TableReplica } from "../replica/table-replica.ts";
import type { NamedIndexes } from "../replica/typed-replica.ts";
import type { UntilOptions } from "../replica/until.ts";
import type { AnySchema } from "../schema/define.ts";
import type { ColumnName, RowOf, TableName, WhereOf } from "../schema/row-types.ts";
import type { ColumnMap, ColumnSet } from "../value/collection-types.ts";
import type { TableOfUuid, Uuid } from "../value/uuid.ts";
import type { Value } from "../value/value.ts";

/** A view, as `db.view` returns it. It is read like a table of a replica. */
export type LiveView<S extends AnySchema, T extends TableName<S>, Shape> = TableReplica<
  ViewRow<S, T, Shape>,
  NamedIndexes<S, T, ViewRow<S, T, Shape>, keyof Shape>,
  WhereOf<S, T>
> &
  ViewMembers;

/** What a view has besides the members of a table. */
export interface ViewMembers extends AsyncDisposable {
  /** Whether the rows follow the server now; otherwise since when not, and whether the view has ended. */
  readonly freshness: Freshness;
  /** Tables and columns of the shape that the server does not have: `Table` or `Table.column`. */
  readonly missing: readonly string[];
  /**
   * Resolves when the view shows everything that the server had committed before this call. Default limit:
   * `limits.transactMs`.
   */
  synced(options?: UntilOptions): Promise<void>;
  /** Ends the monitor. The rows stay readable. */
  close(): Promise<void>;
}

type Cell<S extends AnySchema, T extends TableName<S>, C> = RowOf<S, T>[C & keyof RowOf<S, T>];
/** The table that the keys of a map refer to, or the elements of a set, or a single value. `never` if there is none. */
type KeyTable<V> =
  V extends ReadonlyMap<infer K, unknown>
    ? TableOfUuid<K>
    : V extends ReadonlySet<infer E>
      ? TableOfUuid<E>
      : TableOfUuid<V>;
type ValueTable<V> = V extends ReadonlyMap<unknown, infer E> ? TableOfUuid<E> : never;
/** Which parts of a column are references. */
type Sides<V> = [KeyTable<V>] extends [never]
  ? [ValueTable<V>] extends [never]
    ? "none"
    : "value"
  : [ValueTable<V>] extends [never]
    ? "key"
    : "both";

type UntypedShape = { readonly [column: string]: true | UntypedShape };

/**
 * The columns of a view: `true` for the value of a column, or another shape for the rows that it refers to. A map whose keys
 * and values are both references takes `{ $key: shape, $value: shape }`, or one of the two.
 */
export type ShapeOf<S extends AnySchema, T extends TableName<S>> =
  string extends TableName<S>
    ? UntypedShape
    : { readonly [C in ColumnName<S, T>]?: true | InnerShape<S, Cell<S, T, C>> };

/** A schema that has only some tables allows no shape for a reference to another. */
type Behind<S extends AnySchema, T> = T extends TableName<S> ? ShapeOf<S, T> : never;

type InnerShape<S extends AnySchema, V> =
  Sides<V> extends "none"
    ? never
    : Sides<V> extends "both"
      ? { readonly $key?: Behind<S, KeyTable<V>>; readonly $value?: Behind<S, ValueTable<V>> }
      : Behind<S, KeyTable<V> | ValueTable<V>>;

/** Refuses the names in `Given` that `Allowed` lacks, at every depth. The constraint of a type parameter does not. */
export type OnlyKnown<Given, Allowed> = {
  readonly [C in keyof Given]: C extends keyof Allowed
    ? Given[C] extends object
      ? OnlyKnown<Given[C], Exclude<Allowed[C], true | undefined>>
      : unknown
    : never;
};

/** A row of a view. A column that is optional in the type of the shape is optional in the row. */
export type ViewRow<S extends AnySchema, T extends TableName<S>, Shape> = {
  readonly _uuid: Uuid<T>;
} & {
  readonly [C in keyof Shape]: string extends TableName<S>
    ? UntypedCell<S, Shape[C]>
    : Shaped<S, Cell<S, T, C>, Shape[C]>;
} extends infer Members
  ? { [Member in keyof Members]: Members[Member] }
  : never;

type UntypedCell<S extends AnySchema, Shape> = Shape extends object
  ?
      | ViewRow<S, TableName<S>, Shape>
      | ReadonlySet<ViewRow<S, TableName<S>, Shape>>
      | ReadonlyMap<unknown, unknown>
      | undefined
  : Value;

type Shaped<S extends AnySchema, V, Shape> = Shape extends true
  ? V
  : Shape extends undefined
    ? undefined
    : Sides<V> extends "both"
      ? Followed<S, V, Side<Shape, "$key">, Side<Shape, "$value">>
      : Followed<S, V, Shape, Shape>;
type Side<Shape, Name> = Name extends keyof Shape ? Shape[Name] : undefined;

type Followed<S extends AnySchema, V, KeyShape, ValueShape> =
  V extends ReadonlyMap<infer K, infer E>
    ? ColumnMap<Atom<S, K, KeyShape>, Atom<S, E, ValueShape>>
    : V extends ReadonlySet<infer E>
      ? ColumnSet<Atom<S, E, KeyShape>>
      : Atom<S, V, KeyShape>;
type RowIn<S extends AnySchema, T, Shape> = T extends TableName<S> ? ViewRow<S, T, Shape> : never;
type Atom<S extends AnySchema, A, Shape> = [TableOfUuid<A>] extends [never]
  ? A
  : Shape extends object
    ? RowIn<S, TableOfUuid<A>, Shape>
    : A;
