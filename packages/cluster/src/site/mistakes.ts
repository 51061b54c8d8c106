/** Turns what the schema of the site file refuses into sentences with a cause and a remedy. */
import { nearestWord } from "@ovnha/client/util/nearest-word";
import { z } from "zod";
import { siteSchema } from "./schema.ts";

export type KeyPath = readonly PropertyKey[];

export type Mistake = {
  readonly path: KeyPath;
  /** The rest of a sentence about the value at `path`. */
  readonly message: string;
  /** The mistake is this key of the map at `path`. */
  readonly key?: string;
};

/** The part of JSON Schema that the messages need. */
type Shape = {
  readonly type?: string;
  readonly description?: string;
  readonly const?: unknown;
  readonly enum?: readonly string[];
  readonly anyOf?: readonly Shape[];
  readonly items?: Shape;
  readonly properties?: Readonly<Record<string, Shape>>;
  readonly additionalProperties?: Shape | boolean;
};

/** Marks the issues for which the schema has no message of its own. */
const UNWORDED = "?";

/** Checks a value. `data` is undefined if there are mistakes. */
export function checkShape<T>(schema: z.ZodType<T>, value: unknown): { data: T | undefined; mistakes: Mistake[] } {
  const { data, error } = schema.safeParse(value, { error: () => UNWORDED, reportInput: true });
  return { data, mistakes: error?.issues.flatMap((issue) => mistakesOf(issue, [])) ?? [] };
}

function mistakesOf(issue: z.core.$ZodIssue, above: KeyPath): Mistake[] {
  const path = [...above, ...issue.path];
  if (issue.code === "unrecognized_keys")
    return issue.keys.map((key) => ({
      path,
      key,
      message: `has the unknown key ${shown(key)}; ${keyAdvice(key, path)}`,
    }));
  if (issue.code === "invalid_key")
    return [
      {
        path: path.slice(0, -1),
        key: String(path.at(-1)),
        message: "has a key that is not a valid name; rename the key",
      },
    ];
  if (issue.code === "invalid_union") {
    // The form that was meant is the one whose type the value has.
    const isOtherType = ({ code, path: inner }: z.core.$ZodIssue): boolean =>
      inner.length === 0 && (code === "invalid_type" || code === "invalid_value");
    const meant = issue.errors.find((issues) => !issues.some(isOtherType));
    if (meant !== undefined) return meant.flatMap((inner) => mistakesOf(inner, path));
  }
  return [{ path, message: issue.message === UNWORDED ? wordsFor(issue, path) : issue.message }];
}

function wordsFor(issue: z.core.$ZodIssue, path: KeyPath): string {
  const { input } = issue;
  const meaning = shapesAt(path)[0]?.description;
  const forms = issue.code === "invalid_value" ? issue.values.map(String) : formsAt(path);
  const wanted = forms.length > 3 ? `one of ${forms.join(", ")}` : forms.join(" or ") || typeOf(issue);
  if (input === undefined) return `is missing; add it${meaning === undefined ? "" : ` (${meaning})`}`;
  if (input === null || input === "") return `has no value; write ${wanted}, or remove it`;
  if (issue.code === "too_small" || issue.code === "too_big") {
    const [limit, bound] =
      issue.code === "too_big"
        ? [issue.maximum, "at most"]
        : [issue.minimum, issue.inclusive ? "at least" : "more than"];
    if (Array.isArray(input))
      return `has ${input.length} ${input.length === 1 ? "entry" : "entries"}, but must have ${bound} ${limit}`;
    return `is ${shown(input)}, but must be ${bound} ${limit}`;
  }
  const words = typeof input === "string" && typeof path.at(-1) === "number" ? input.split(/\s+/) : [];
  if (words.length > 1 && words.every((word) => forms.includes(word)))
    return `is ${shown(input)}; separate the entries with commas, as in [${words.join(", ")}]`;
  const near = issue.code === "invalid_value" && typeof input === "string" ? nearestWord(input, forms) : undefined;
  const other = issue.code === "invalid_value" ? "choose one" : typeAdvice(input, path, meaning);
  const advice = near === undefined ? other : `did you mean ${near}?`;
  return `must be ${wanted}, not ${shown(input)}; ${advice}`;
}

function typeAdvice(input: unknown, path: KeyPath, meaning: string | undefined): string {
  const types = shapesAt(path)
    .filter((shape) => shape.const === undefined && shape.enum === undefined)
    .map(({ type }) => type);
  if (types.includes("string") && input !== true) return "if it is meant as text, put it in quotes";
  if (types.includes("array")) return "put the entries in [ ], or begin each with a dash";
  if (shapesAt(path)[0]?.properties !== undefined) return `use the keys ${keysAt(path).join(", ")}`;
  if (typeof input === "string" && /^(\d+|true|false)$/.test(input)) return "write it without quotes";
  return meaning === undefined ? "correct it" : `correct it (${meaning})`;
}

function keysAt(path: KeyPath): string[] {
  return shapesAt(path).flatMap(({ properties = {} }) => Object.keys(properties));
}

function keyAdvice(key: string, path: KeyPath): string {
  if (key.includes(":")) return "write a space after the colon of a key, and put a value with commas in quotes";
  const keys = keysAt(path);
  const lower = key.toLowerCase();
  const near =
    keys.find((each) => each.toLowerCase() === lower) ??
    nearestWord(key, keys) ??
    keys.find((each) => lower.length > 3 && each.toLowerCase().startsWith(lower));
  if (near !== undefined) return `did you mean ${near}?`;
  const homes = homesOf(key, wholeShape(), "");
  if (homes.length > 0) return `move it to ${homes.slice(0, 3).join(" or ")}`;
  return keys.length === 0 ? "remove it" : `remove it, or write one of ${keys.join(", ")}`;
}

/** Returns the places that have this key. A wrong indent moves a right key to another map. */
function homesOf(key: string, shape: Shape, place: string): string[] {
  const { properties = {}, anyOf = [], items } = shape;
  return [
    ...(Object.hasOwn(properties, key) ? [place || "the top level"] : []),
    ...anyOf.flatMap((each) => homesOf(key, each, place)),
    ...(items ? homesOf(key, items, `${place}[]`) : []),
    ...Object.entries(properties).flatMap(([name, each]) => homesOf(key, each, place ? `${place}.${name}` : name)),
  ];
}

let whole: Shape | undefined;

function wholeShape(): Shape {
  whole ??= z.toJSONSchema(siteSchema, { io: "input", unrepresentable: "any" }) as Shape;
  return whole;
}

/** Returns what the schema allows at a path: a choice comes first, and then its forms. */
function shapesAt(path: KeyPath): Shape[] {
  const withForms = (shape: Shape | boolean | undefined): Shape[] =>
    typeof shape === "object" ? [shape, ...(shape.anyOf ?? []).flatMap(withForms)] : [];
  const inside = ({ items, properties = {}, additionalProperties }: Shape, key: PropertyKey): Shape[] => {
    if (typeof key !== "string") return withForms(items);
    return withForms(Object.hasOwn(properties, key) ? properties[key] : additionalProperties);
  };
  return path.reduce((shapes: Shape[], key) => shapes.flatMap((shape) => inside(shape, key)), [wholeShape()]);
}

const TYPES: Readonly<Record<string, string>> = {
  string: "text",
  integer: "a whole number",
  number: "a number",
  boolean: "true or false",
  array: "a list",
  object: "a map of keys",
};

/** The keys of the earlier forms are not in the schema of the site file. */
function typeOf(issue: z.core.$ZodIssue): string {
  return (issue.code === "invalid_type" && TYPES[issue.expected]) || "another value";
}

function formsAt(path: KeyPath): string[] {
  return shapesAt(path).flatMap((shape) =>
    shape.const === undefined ? (shape.enum ?? TYPES[shape.type ?? ""] ?? []) : String(shape.const),
  );
}

function shown(value: unknown): string {
  if (typeof value === "object") return Array.isArray(value) ? "a list" : "a map";
  if (typeof value !== "string") return String(value);
  return JSON.stringify(value.length > 60 ? `${value.slice(0, 60)}…` : value);
}
