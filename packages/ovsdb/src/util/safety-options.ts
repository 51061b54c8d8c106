/**
 * Refuses a misspelled or mistyped safety option: one whose silent loss could cause an unwanted write or deletion. Other
 * unknown options are ignored, because a program may pass one settings object to every call.
 *
 * For example, `transact(build, { dryrun: true })` throws instead of committing, but `{ sock: "/run/db.sock" }` is not taken
 * for a `lock`.
 */
import { nearestWord } from "./nearest-word.ts";

/** The type of an option. `has` names the property by which an object of the right type is recognized. */
type OptionType = "boolean" | "number" | "string" | "array" | "function" | "object" | { readonly has: string } | "any";

export type SafetyRules = {
  /** The call can change data or servers, so it must not ignore a request for a dry run. */
  readonly writes?: boolean;
  /** The safety options, with their types. */
  readonly options?: Readonly<Record<string, OptionType>>;
};

/** What other tools call our options. */
const SYNONYMS = new Map([
  ["hours", "hourly"],
  ["days", "daily"],
  ["weeks", "weekly"],
  ["months", "monthly"],
  ["years", "yearly"],
  ["minimum", "min"],
  ["maximum", "max"],
  ["cid", "clusterid"],
]);

/** Throws the result of `error` if `call` would ignore or misread a safety option in `given`. */
export function checkSafetyOptions(
  call: string,
  given: unknown,
  rules: SafetyRules,
  error: (message: string) => Error,
): void {
  const options: Readonly<Record<string, unknown>> = Object(given);
  for (const name of Object.keys(options)) {
    const remedy = options[name] === undefined ? undefined : remedyFor(name, options, rules);
    if (remedy !== undefined)
      throw error(`${call}: invalid option ${JSON.stringify(name.slice(0, 60))}, so nothing was done; ${remedy}`);
  }
}

/** Returns how to correct an option, or undefined if the call can proceed. */
function remedyFor(
  name: string,
  given: Readonly<Record<string, unknown>>,
  { writes = false, options = {} }: SafetyRules,
): string | undefined {
  const value = given[name];
  if (Object.hasOwn(options, name)) {
    const type = options[name]!;
    if (!value || hasType(value, type)) return undefined;
    return typeof type === "string" ? `its type must be ${type}` : `it must be an object that has "${type.has}"`;
  }
  if (asksForDryRun(name, value)) {
    if (!writes) return undefined;
    if (!Object.hasOwn(options, "dryRun")) return "this call has no dry run";
    return given["dryRun"] === true ? undefined : 'did you mean "dryRun"?';
  }
  const meant = misspelledName(name, Object.keys(options));
  if (meant === undefined || meant === "dryRun" || given[meant] !== undefined) return undefined;
  // A plain value always counts, because `member: "m1"` may well mean `members: ["m1"]`.
  const type = options[meant]!;
  const isPlain = typeof type === "string" && type !== "function";
  return isPlain || hasType(value, type) ? `did you mean "${meant}"?` : undefined;
}

function asksForDryRun(name: string, value: unknown): boolean {
  if (name === "options") return Boolean(Object(value).dryRun);
  return Boolean(value) && (/^dry/i.test(name) || misspelledName(name, ["dryRun"]) !== undefined);
}

/** Returns the name of which `given` is a near-miss: a typo, a synonym, another case style, `at` for `atMs`, or `keepDaily` for `daily`. */
function misspelledName(given: string, names: readonly string[]): string | undefined {
  const plain = given.replace(/[-_]/g, "").toLowerCase();
  const stem = plain.replace(/^(is|keep)/, "");
  const variants = [`${plain}ms`, stem, SYNONYMS.get(stem)];
  return nearestWord(plain, names) ?? names.find((name) => variants.includes(name.toLowerCase()));
}

function hasType(value: unknown, type: OptionType): boolean {
  if (typeof type === "object") return type.has in Object(value);
  return type === "any" || type === (Array.isArray(value) ? "array" : typeof value);
}
