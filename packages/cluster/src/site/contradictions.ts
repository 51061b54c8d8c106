/**
 * Mistakes of a site file that show only when its parts are compared. The checks take what is well-formed and skip the rest,
 * so that these mistakes are listed together with those of the schema.
 */
import { nearestWord } from "@ovnha/client/util/nearest-word";
import { ClusterError } from "../error.ts";
import { databaseName, MEMBERS_MAX } from "./targets.ts";
import { aimFile, type KubernetesPlace } from "./aim.ts";
import type { KeyPath, Mistake } from "./mistakes.ts";
import { DATABASE_NAMES } from "./profile.ts";
import { PROFILES } from "./profiles.ts";
import { resolveSite } from "./resolve.ts";
import { siteSchema } from "./schema.ts";
import { MissingValueError } from "./profile.ts";

type Fields = Readonly<Record<string, unknown>>;

function fieldsOf(value: unknown): Fields {
  return typeof value === "object" && value !== null && !Array.isArray(value) ? (value as Fields) : {};
}

function membersOf(file: Fields): Fields[] {
  return Array.isArray(file["members"]) ? file["members"].slice(0, MEMBERS_MAX).map(fieldsOf) : [];
}

/** Returns repeated names, and keys that would have no effect. `source` is the text of the file. */
export function contradictionsOf(content: unknown, source: string): Mistake[] {
  const file = fieldsOf(content);
  return [...repeatedNames(file), ...mistypedDatabases(file), ...mistypedValues(file, source), ...incompleteTls(file)];
}

function repeatedNames(file: Fields): Mistake[] {
  const names = membersOf(file).map(({ name }) => name);
  return names.flatMap((name, at) =>
    typeof name === "string" && names.indexOf(name) < at
      ? [
          {
            path: ["members", at, "name"],
            message: `is taken: two members have the name ${name}; give each its own name`,
          },
        ]
      : [],
  );
}

const OTHER_DATABASES = ["_Server", "OVN_IC_Northbound", "OVN_IC_Southbound"];

/** A check under a mistyped name would never run. Any other name may be a database of a site that shares this section. */
function mistypedDatabases(file: Fields): Mistake[] {
  const others = membersOf(file).flatMap(({ databases }) => Object.keys(fieldsOf(databases)).map(databaseName));
  const known = [...Object.values(DATABASE_NAMES), ...others, ...OTHER_DATABASES];
  return ["members", "addresses", "clusterIds", "electionTimerMs"].flatMap((check) => {
    const each = fieldsOf(fieldsOf(file["expected"])[check]);
    return Object.keys(each).flatMap((key) => {
      const mistake = (message: string): Mistake[] => [{ path: ["expected", check], key, message }];
      const name = databaseName(key);
      if (Object.hasOwn(each, name) && JSON.stringify(each[name]) !== JSON.stringify(each[key]))
        return mistake(`has both ${key} and ${name}, which name the same database; remove one`);
      if (known.includes(name)) return [];
      const initial = /^(?:ovn.?)?(nb|sb|north|south)(?:bound)?(?:.?db)?$/i.exec(key)?.[1]?.[0]?.toLowerCase();
      const meant = initial === undefined ? nearestWord(key, [...known, "ic-nb", "ic-sb"]) : `${initial}b`;
      if (meant === undefined && key.length > 2) return [];
      return mistake(
        `has the key "${key}", which is not a database of this site; did you mean ${meant ?? "nb or sb"}?`,
      );
    });
  });
}

/** A mistyped name leaves the default of the profile in force, such as its namespace. Other unused values do no harm. */
function mistypedValues(file: Fields, source: string): Mistake[] {
  const profile = PROFILES.find(({ name }) => name === file["profile"]);
  const used: readonly string[] = (JSON.stringify(profile ?? {}) + source).match(/(?<=\{)[a-zA-Z]+(?=\})/g) ?? [];
  const defaults = profile?.values ?? {};
  const common = fieldsOf(file["values"]);
  const places: [KeyPath, Fields][] = [
    [["values"], common],
    ...membersOf(file).map(({ values }, at): [KeyPath, Fields] => [["members", at, "values"], fieldsOf(values)]),
  ];
  return places.flatMap(([path, values]) => {
    const inForce = Object.keys(defaults).filter((name) => !Object.hasOwn({ ...common, ...values }, name));
    return Object.entries(values).flatMap(([key, value]) => {
      const meant = used.includes(key) || Object.hasOwn(defaults, key) ? undefined : nearestWord(key, inForce);
      if (meant === undefined || defaults[meant] === value) return [];
      return [{ path, key, message: `has "${key}", which no command uses; did you mean ${meant}?` }];
    });
  });
}

function incompleteTls(file: Fields): Mistake[] {
  const { certificate, key } = fieldsOf(file["tls"]);
  if ((certificate === undefined) === (key === undefined)) return [];
  const [has, lacks] = key === undefined ? ["certificate", "key"] : ["key", "certificate"];
  return [{ path: ["tls"], message: `has a ${has} but no ${lacks}; add tls.${lacks}` }];
}

/** Returns why members do not fit the profile. Each member is tried alone, because resolving ends at the first mistake. */
export function misfitsOf(content: unknown, at: KubernetesPlace): Mistake[] {
  const file = fieldsOf(content);
  const { profile, values, sudo, nb, sb, northd, layout } = file;
  return membersOf(file).flatMap((member, index) => {
    const { data } = siteSchema.safeParse({ profile, values, sudo, nb, sb, northd, layout, members: [member] });
    try {
      if (data !== undefined) resolveSite(aimFile(data, at), "");
      return [];
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      const placeholder = error instanceof MissingValueError ? error.placeholder : undefined;
      const own: KeyPath = ["members", index];
      const command =
        placeholder && (pathOf(placeholder, member, own) ?? pathOf(placeholder, { nb, sb, northd, layout }, []));
      return [{ path: command || own, message: `cannot be used: ${error.message}` }];
    }
  });
}

/** Returns the path of the first text that contains `part`. */
function pathOf(part: string, value: unknown, path: KeyPath): KeyPath | undefined {
  if (typeof value === "string") return value.includes(part) ? path : undefined;
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(fieldsOf(value));
  return entries.map(([key, inner]) => pathOf(part, inner, [...path, key])).find((found) => found !== undefined);
}
