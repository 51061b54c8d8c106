/** Makes the compiler refuse a misspelled table or `where` in `replicate`. The constraint of a type parameter allows unknown keys. */
import type { AnySchema } from "../schema/define.ts";
import type { ColumnName, TableName, WhereOf } from "../schema/row-types.ts";
import type { OrAnyOf } from "./any-of.ts";

/**
 * The type of `this` in `replicate`: `unknown` if the selection is correct, and otherwise a text that explains the slip.
 *
 * Programs pass on a `Sel` that is still a type parameter. They compile because the parameter keeps its plain type, and because
 * a mapped type has no members until its keys are known.
 */
export type CheckedSelection<S extends AnySchema, Sel> = [
  { [Key in [Slips<S, Sel>] extends [never] ? never : "slip"]: true },
] extends [{ readonly slip?: never }]
  ? unknown
  : Slips<S, Sel>;

type Slips<S extends AnySchema, Sel> = string extends keyof Sel
  ? never
  : {
      [T in keyof Sel & string]: T extends TableName<S> ? OptionSlips<S, T, Sel[T]> : `${T} is not a table`;
    }[keyof Sel & string];

/** With `signal` or `timeoutMs`, the options may be a program's settings, whose other keys are checked only at run time. */
type OptionSlips<S extends AnySchema, T extends TableName<S>, Options> = Options extends true | readonly unknown[]
  ? never
  : [keyof Options & ("where" | "signal" | "timeoutMs")] extends [never]
    ? {
        [Key in Exclude<keyof Options & string, "columns" | "indexes">]: IsCondition<
          S,
          T,
          Key,
          Options[Key]
        > extends true
          ? `${T} has no option ${Key}; write { where: { column: value } }`
          : never;
      }[Exclude<keyof Options & string, "columns" | "indexes">]
    : never;

type IsCondition<S extends AnySchema, T extends TableName<S>, Key, Given> = [Given] extends [undefined]
  ? false
  : [Given] extends [Exclude<OrAnyOf<WhereOf<S, T>>, boolean>]
    ? true
    : string extends TableName<S>
      ? false
      : Key extends ColumnName<S, T> | "_uuid" | "anyOf"
        ? true
        : false;
