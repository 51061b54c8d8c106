import { nearestWord } from "@ovnha/client/util/nearest-word";
/** How the values of a scenario file are read, written and described. Each kind of value has all three in one place. */

export type JsonSchema = { readonly [key: string]: unknown };

/** The keys and positions that lead to a value of a file. */
export type Path = readonly (string | number)[];

/** Notes what is wrong at a place of the file. Returns undefined, so that a reader can return it. */
export type Complain = (path: Path, text: string) => undefined;

export type Field<T> = {
  /** Returns undefined after a complaint. */
  readonly read: (value: unknown, path: Path, complain: Complain) => T | undefined;
  /** The inverse of `read`. */
  readonly write: (value: T) => unknown;
  readonly schema: JsonSchema;
  /** The key in a file. Default: the name of the property. */
  readonly key?: string | undefined;
  /** Words that people write instead of the key. */
  readonly misnomers?: readonly string[] | undefined;
  /** Set if the key can be left out. */
  readonly absent?: { readonly value: T } | undefined;
  /** The members and the named steps that a value refers to. */
  readonly targets?: ((value: T) => readonly string[]) | undefined;
};

/** A field for each property of an object. */
export type Fields<T> = { readonly [Name in keyof T]-?: Field<T[Name]> };

/** Gives a field another key than the name of its property. */
export function keyed<T>(key: string, field: Field<T>, ...misnomers: readonly string[]): Field<T> {
  return { ...field, key, misnomers };
}

/** A field that can be left out, and is undefined then. */
export function optional<T>(field: Field<T>): Field<T | undefined> {
  const { targets } = field;
  return {
    ...field,
    write: (value) => (value === undefined ? undefined : field.write(value)),
    absent: { value: undefined },
    targets: targets && ((value) => (value === undefined ? [] : targets(value))),
  };
}

/** A field that can be left out, and has a default. */
export function withDefault<T>(field: Field<T>, value: T): Field<T> {
  return { ...field, absent: { value } };
}

/** Adds a condition. `problemOf` returns what is wrong with a value, or undefined. */
export function checked<T>(field: Field<T>, problemOf: (value: T) => string | undefined): Field<T> {
  return {
    ...field,
    read: (value, path, complain) => {
      let isSound = true;
      const read = field.read(value, path, (at, text) => {
        isSound = false;
        return complain(at, text);
      });
      const problem = isSound ? problemOf(read as T) : undefined;
      return problem === undefined ? read : complain(path, problem);
    },
  };
}

/** A short form of any value for an error message. */
export function shown(value: unknown): string {
  if (typeof value === "string") return `"${value.slice(0, 60)}"`;
  if (Array.isArray(value)) return "a list";
  if (value === null || value === undefined) return "an empty value";
  return typeof value === "object" ? "an object" : String(value);
}

/** A text. `expected` completes the sentence "write …". */
export function text(pattern?: RegExp, expected = "text", lengthMax = 2000): Field<string> {
  const isValid = (value: unknown): value is string =>
    typeof value === "string" && value.length <= lengthMax && (pattern === undefined || pattern.test(value));
  return {
    read: (value, path, complain) =>
      isValid(value) ? value : complain(path, `${shown(value)} is not valid; write ${expected}`),
    write: (value) => value,
    schema: { type: "string", ...(pattern && { pattern: pattern.source }) },
  };
}

/** One of some words. `also` maps other spellings to them. */
export function choice<const Word extends string>(
  words: readonly Word[],
  also: Readonly<Record<string, Word>> = {},
): Field<Word> {
  return {
    read: (value, path, complain) => {
      const word = typeof value === "string" && Object.hasOwn(also, value) ? also[value] : value;
      const found = words.find((each) => each === word);
      if (found !== undefined) return found;
      const meant = typeof value === "string" ? nearestWord(value, words) : undefined;
      return complain(
        path,
        `${shown(value)} is not valid; ${meant === undefined ? `write ${words.join(", ")}` : `did you mean ${meant}?`}`,
      );
    },
    write: (value) => value,
    schema: { enum: [...words, ...Object.keys(also)] },
  };
}

export const flag: Field<boolean> = {
  read: (value, path, complain) =>
    typeof value === "boolean" ? value : complain(path, `${shown(value)} is not valid; write true or false`),
  write: (value) => value,
  schema: { type: "boolean" },
};

/** A number between two limits, which belong to the range. */
export function number(least: number, most: number, kind: "number" | "integer" = "number"): Field<number> {
  const isValid = (value: unknown): value is number =>
    typeof value === "number" && value >= least && value <= most && (kind === "number" || Number.isInteger(value));
  const what = kind === "integer" ? "a whole number" : "a number";
  const range = most === Number.MAX_SAFE_INTEGER ? `of ${least} or more` : `from ${least} to ${most}`;
  return {
    read: (value, path, complain) =>
      isValid(value) ? value : complain(path, `${shown(value)} is not valid; write ${what} ${range}`),
    write: (value) => value,
    schema: { type: kind, minimum: least, ...(most !== Number.MAX_SAFE_INTEGER && { maximum: most }) },
  };
}

export const count: Field<number> = number(0, Number.MAX_SAFE_INTEGER, "integer");

export function list<T>(item: Field<T>, least: number, most: number): Field<readonly T[]> {
  return {
    read: (value, path, complain) => {
      if (!Array.isArray(value)) return complain(path, `${shown(value)} is not valid; write a list`);
      if (value.length < least || value.length > most)
        return complain(path, `this list must have ${least} to ${most} elements, but has ${value.length}`);
      return value.map((each, i) => item.read(each, [...path, i], complain) as T);
    },
    write: (value) => value.map(item.write),
    schema: { type: "array", items: item.schema, maxItems: most, ...(least > 0 && { minItems: least }) },
    targets: item.targets && ((value) => value.flatMap(item.targets ?? (() => []))),
  };
}

/** An object with keys of the user's choice. */
export function record<T, Name extends string>(key: Field<Name>, item: Field<T>): Field<Readonly<Record<string, T>>> {
  return {
    read: (value, path, complain) => {
      if (!isObject(value)) return complain(path, `${shown(value)} is not valid; write an object`);
      for (const name of Object.keys(value)) key.read(name, [...path, name], complain);
      return mapped(value, (each, name) => item.read(each, [...path, name], complain) as T);
    },
    write: (value) => mapped(value, item.write),
    schema: { type: "object", propertyNames: key.schema, additionalProperties: item.schema },
  };
}

/** An object with these keys and no others. */
export function object<T extends object>(fields: Fields<T>): Field<T> {
  const entries = Object.entries(fields) as [string, Field<unknown>][];
  const named = entries.map(([name, field]) => ({ name, field, key: field.key ?? name }));
  const keys = named.map(({ key }) => key);
  const meant = (key: string): string | undefined =>
    nearestWord(key, keys) ?? named.find(({ field }) => field.misnomers?.includes(key))?.key;
  return {
    read: (value, path, complain) => {
      if (!isObject(value)) return complain(path, `${shown(value)} is not valid; write an object`);
      const misspelt = new Set<string | undefined>();
      for (const key of Object.keys(value)) {
        if (keys.includes(key)) continue;
        const word = meant(key);
        misspelt.add(word);
        const hint = word === undefined ? `the keys are ${keys.join(", ")}` : `did you mean ${word}?`;
        complain([...path, key], `unknown key "${key.slice(0, 60)}"; ${hint}`);
      }
      const read = named.map(({ name, field, key }) => {
        if (Object.hasOwn(value, key)) return [name, field.read(value[key], [...path, key], complain)];
        if (field.absent === undefined && !misspelt.has(key)) complain(path, `the key "${key}" is missing`);
        return [name, field.absent?.value];
      });
      return Object.fromEntries(read) as T;
    },
    write: (value) => {
      const all = value as Readonly<Record<string, unknown>>;
      const written = named
        .filter(({ name, field }) => field.absent === undefined || !isSame(all[name], field.absent.value))
        .map(({ name, field, key }) => [key, field.write(all[name])]);
      return Object.fromEntries(written.filter(([, each]) => each !== undefined));
    },
    schema: {
      type: "object",
      properties: Object.fromEntries(named.map(({ field, key }) => [key, field.schema])),
      required: named.filter(({ field }) => field.absent === undefined).map(({ key }) => key),
      additionalProperties: false,
    },
    targets: (value) =>
      named.flatMap(({ name, field }) => field.targets?.((value as Readonly<Record<string, unknown>>)[name]) ?? []),
  };
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null && !Array.isArray(value);
}

function mapped<A, B>(value: Readonly<Record<string, A>>, change: (each: A, key: string) => B): Record<string, B> {
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, change(each, key)]));
}

/** Values of scenarios are plain data. Infinity, which JSON does not have, is only equal to itself. */
function isSame(a: unknown, b: unknown): boolean {
  return a === b || (typeof a === "object" && a !== null && JSON.stringify(a) === JSON.stringify(b));
}
