/** Compares arguments with the shapes of their parameters. */
import { FORWARDED, suggestion } from "./option-names.ts";
import type { CallSignature, ValueKind, ValueShape } from "./signature.ts";

export type Mismatch = {
  readonly message: string;
  /** Null or an incomplete object, which often works. It is reported only if the call fails. */
  readonly isMinor: boolean;
};

const NOT_AWAITED: Mismatch = { message: " is a promise; await it first", isMinor: false };

/** Describes the first argument that does not fit, and shows the right call. */
export function findMismatch(
  { name, usage, parameters }: CallSignature,
  given: readonly unknown[],
): Mismatch | undefined {
  for (let index = 0; index < parameters.length; index++) {
    const parameter = parameters[index]!;
    const found = compare(parameter, given[index]);
    if (found === undefined) continue;
    const end = found.message.endsWith("?") ? "" : ".";
    return { ...found, message: `${name}: ${parameter.name}${found.message}${end} Usage: ${usage}` };
  }
  return undefined;
}

/** The message of the result continues the name of the value. */
function compare(shape: ValueShape, value: unknown): Mismatch | undefined {
  const { kinds, choices, items } = shape;
  const kind = kindOf(value);
  if (kinds !== undefined && !kinds.includes(kind)) {
    if (value instanceof Promise) return NOT_AWAITED;
    const expected = kinds.filter((each) => each !== "undefined").map(withArticle);
    const isMinor = kind === "null" && kinds.includes("undefined");
    return mismatch(shape, `must be ${expected.join(" or ")}, but is ${withArticle(kind)}`, isMinor);
  }
  if (typeof value === "string" && choices !== undefined && !choices.includes(value))
    return mismatch(shape, `cannot be ${JSON.stringify(value.slice(0, 60))}; ${suggestion(value, choices)}`, false);
  // One element is enough to recognize the wrong kind of list, and keeps the cost constant.
  if (items !== undefined && Array.isArray(value) && value.length > 0) return inside("[0]", compare(items, value[0]));
  return kind === "object" ? compareObject(shape, value as Record<string, unknown>) : undefined;
}

function compareObject(shape: ValueShape, value: Readonly<Record<string, unknown>>): Mismatch | undefined {
  if (FORWARDED in value) return undefined;
  const { required, options } = shape;
  if (value instanceof Promise && (required ?? options) !== undefined) return NOT_AWAITED;
  const missing = required?.find((name) => !(name in value));
  if (missing !== undefined) return mismatch(shape, `has no property "${missing}"`, true);
  if (options === undefined) return undefined;
  for (const name of Object.keys(value)) {
    const found = Object.hasOwn(options, name) ? compare(options[name]!, value[name]) : undefined;
    if (found !== undefined) return inside(`.${name}`, found);
  }
  return undefined;
}

function mismatch({ hint }: ValueShape, problem: string, isMinor: boolean): Mismatch {
  return { message: hint === undefined ? ` ${problem}` : ` ${problem}; ${hint}`, isMinor };
}

function inside(path: string, found: Mismatch | undefined): Mismatch | undefined {
  return found && { ...found, message: path + found.message };
}

function kindOf(value: unknown): ValueKind {
  if (value === null) return "null";
  return Array.isArray(value) ? "array" : typeof value;
}

function withArticle(kind: ValueKind): string {
  if (kind === "null" || kind === "undefined") return kind;
  return kind === "array" || kind === "object" ? `an ${kind}` : `a ${kind}`;
}
