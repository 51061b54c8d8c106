/** Rejects misspelled safety options, and warns about other unknown options. */
import { nearestWord } from "./nearest.ts";
import type { CallSignature, ValueShape } from "./signature.ts";
import { warnOnce } from "./warn.ts";

/** A registered symbol, because some packages bundle their own copy of this module. */
export const FORWARDED: symbol = Symbol.for("ovnha.forwarded");

/** Returns a copy of the options that is not checked. ovnha's own calls use it to pass on a wider object. */
export function forwarded<const T extends object | undefined>(options: T): T {
  if (options === undefined || options === null) return options;
  const copy: T = Object.assign(Object.create(Object.getPrototypeOf(options)), options);
  return Object.defineProperty(copy, FORWARDED, { value: true });
}

/** What other tools call our options. */
const SYNONYMS: Readonly<Record<string, string>> = {
  hours: "hourly",
  days: "daily",
  weeks: "weekly",
  months: "monthly",
  years: "yearly",
  minimum: "min",
  maximum: "max",
  cid: "clusterid",
};

/** Returns the name of which `given` is a near-miss: a typo, a synonym, another case style, `at` for `atMs`, or `keepDaily` for `daily`. */
function misspelledName(given: string, names: readonly string[]): string | undefined {
  const plain = given.replace(/[-_]/g, "").toLowerCase();
  const stem = plain.replace(/^(is|keep)/, "");
  const variants = [`${plain}ms`, stem, SYNONYMS[stem]];
  return nearestWord(plain, names) ?? names.find((name) => variants.includes(name.toLowerCase()));
}

/** Suggests the nearest name, or lists all names if none is near. */
export function suggestion(given: string, names: readonly string[]): string {
  const meant = misspelledName(given, names) ?? names.find((name) => given.startsWith(name));
  return meant === undefined ? `use one of: ${names.join(", ")}` : `did you mean "${meant}"?`;
}

/**
 * Checks the names in an options object, and in the options objects inside it.
 *
 * @throws the package's error for a near-miss of a safety option.
 */
export function checkOptionNames(call: CallSignature, { options }: ValueShape, value: unknown): void {
  if (options === undefined || typeof value !== "object" || value === null) return;
  if (call.isStrict || FORWARDED in value || Symbol.iterator in value) return;
  const given = value as Readonly<Record<string, unknown>>;
  for (const name of Object.keys(given)) {
    if (given[name] === undefined) continue;
    if (Object.hasOwn(options, name)) checkOptionNames(call, options[name]!, given[name]);
    else reportUnknown(call, name, given, options);
  }
  if (!call.safety?.includes("dryRun")) return;
  // Only `true` starts a dry run, so the text of an environment variable would commit.
  if (given["dryRun"] && given["dryRun"] !== true)
    throw call.error(`${call.name}: dryRun must be true or false, so nothing was done`);
  // With a string, the deadline passes right after the transaction is sent, and its outcome is unknown.
  if (typeof given["timeoutMs"] === "string")
    throw call.error(`${call.name}: timeoutMs must be a number, not a string, so nothing was done`);
}

/** Returns whether the value is an object that requests a dry run. */
export function hasDryRun(value: unknown): boolean {
  return Boolean(Object(value).dryRun);
}

function reportUnknown(
  call: CallSignature,
  name: string,
  given: Readonly<Record<string, unknown>>,
  options: Readonly<Record<string, ValueShape>>,
): void {
  const names = Object.keys(options);
  const unknown = `${call.name}: unknown option ${JSON.stringify(name.slice(0, 60))}`;
  const isNested = name === "options" && hasDryRun(given[name]);
  const asksForDryRun = isNested || /^dry/i.test(name) || misspelledName(name, ["dryRun"]) !== undefined;
  const isDryRun = given["dryRun"] === true && names.includes("dryRun");
  if (asksForDryRun && given[name] && call.isWriter && !isDryRun) {
    const advice = names.includes("dryRun") ? 'did you mean "dryRun"?' : "this call has no dry run";
    throw call.error(`${unknown}, so nothing was done; ${advice}`);
  }
  // Programs share one object between `openDatabase`, which has `clock`, and `transact`, which has `lock`.
  const meant = asksForDryRun || name === "clock" ? undefined : misspelledName(name, names);
  if (meant !== undefined && given[meant] === undefined && call.safety?.includes(meant))
    throw call.error(`${unknown}, so nothing was done; did you mean "${meant}"?`);
  const parent = call.safety?.includes(name) ? names.find((each) => options[each]?.options?.[name]) : undefined;
  if (parent !== undefined && Object(given[parent])[name] === undefined)
    throw call.error(`${unknown}, so nothing was done; move it into "${parent}"`);
  // The key omits the function, because a method may pass its options on to a sibling.
  warnOnce("OVNHA_UNKNOWN_OPTION", `${unknown} is ignored; ${suggestion(name, names)}`, `${name} ${names}`);
}
