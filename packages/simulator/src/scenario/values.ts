/** The kinds of values in scenario files: durations, rates, distributions, members and conditions. */
import { parseDuration, parseSize } from "@ovnha/client/util/quantities";
import { profileOf } from "@ovnha/raft";
import { formatDuration } from "./duration.ts";
import { choice, type Field, isObject, keyed, number, object, shown, text } from "./fields.ts";
import type { BootPolicy, Condition, Delay, StopHow, Target, WipeWhat } from "./types.ts";

const TEN_THOUSAND_YEARS_MS = 3.2e14;

export const duration: Field<number> = {
  read: (value, path, complain) => {
    const ms = value === 0 ? 0 : typeof value === "string" ? parseDuration(value) : undefined;
    if (ms !== undefined && ms <= TEN_THOUSAND_YEARS_MS) return ms;
    return complain(path, `${shown(value)} is not a duration; write a number and a unit, such as 500ms, 5s or 10m`);
  },
  write: formatDuration,
  schema: {
    type: ["string", "integer"],
    description: "a number and a unit (us, ms, s, m, h, d, y), such as 500ms, 5s or 10m",
    examples: ["500ms", "5s"],
  },
};

export const rate: Field<number> = {
  read: (value, path, complain) => {
    const match = /^(\d+(?:\.\d+)?)\s*\/\s*([a-z]+)$/.exec(typeof value === "string" ? value.trim() : "");
    const perSecond = (Number(match?.[1]) * 1000) / (parseDuration(`1${match?.[2]}`) ?? Number.NaN);
    if (perSecond > 0 && perSecond <= 100_000) return perSecond;
    return complain(path, `${shown(value)} is not a rate; write 10/s or 6/m, and at most 100000/s`);
  },
  write: (perSecond) => (Number.isInteger(perSecond) ? `${perSecond}/s` : `${perSecond * 60}/m`),
  schema: { type: "string", description: "how often, such as 10/s or 6/m", examples: ["10/s"] },
};

const SIZES = [
  ["GB", 1e9],
  ["MB", 1e6],
  ["kB", 1e3],
  ["B", 1],
] as const;

/** Scenarios describe disks and links, whose makers count in thousands. */
function bytesOf(value: string): number | undefined {
  return parseSize(value, 1000) || undefined;
}

function bytesText(value: number): string {
  const [unit, size] = SIZES.find((each) => value >= each[1] && value % each[1] === 0) ?? ["B", 1];
  return `${value / size}${unit}`;
}

export const bytes: Field<number> = {
  read: (value, path, complain) =>
    (typeof value === "string" ? bytesOf(value) : undefined) ??
    complain(path, `${shown(value)} is not a size; write a number and a unit, such as 300MB`),
  write: bytesText,
  schema: { type: "string", description: "a size, such as 300MB", examples: ["300MB"] },
};

export const bandwidth: Field<number> = {
  read: (value, path, complain) =>
    (typeof value === "string" && value.trim().endsWith("/s") ? bytesOf(value.trim().slice(0, -2)) : undefined) ??
    complain(path, `${shown(value)} is not a bandwidth; write a size per second, such as 10MB/s`),
  write: (value) => `${bytesText(value)}/s`,
  schema: { type: "string", description: "bytes per second, such as 10MB/s", examples: ["10MB/s"] },
};

/** A release of Open vSwitch that the simulator knows. */
export const release: Field<string> = {
  read: (value, path, complain) => {
    if (typeof value !== "string")
      return complain(path, `${shown(value)} is not an Open vSwitch version; write one such as "3.1.0"`);
    try {
      profileOf(value);
      return value;
    } catch (error) {
      return complain(path, error instanceof Error ? error.message : String(error));
    }
  },
  write: (value) => value,
  schema: { type: "string", description: "an Open vSwitch version", examples: ["3.1.0"] },
};

/** A number of milliseconds, or a duration with its unit. */
const milliseconds: Field<number> = {
  read: (value, path, complain) =>
    typeof value === "number" && value >= 0 ? value : duration.read(value, path, complain),
  write: (value) => value,
  schema: { type: ["number", "string"], minimum: 0 },
};

const dist = <const Name extends string>(name: Name): Field<Name> => choice([name]);
const range: Field<readonly [number, number]> = {
  read: (value, path, complain) => {
    const [from, to] = Array.isArray(value) && value.length === 2 ? (value as readonly unknown[]) : [];
    if (typeof from === "number" && typeof to === "number" && from >= 0 && to >= 0)
      return [Math.min(from, to), Math.max(from, to)];
    return complain(path, `${shown(value)} is not a range; write two numbers of milliseconds, such as [0.2, 0.7]`);
  },
  write: (value) => value,
  schema: { type: "array", items: { type: "number", minimum: 0 }, minItems: 2, maxItems: 2 },
};

type Uniform = { readonly dist: "uniform"; readonly ms: readonly [number, number] };
const constant = object<Extract<Delay, { dist: "constant" }>>({ dist: dist("constant"), ms: number(0, 1e12) });
const uniform = object<Uniform>({ dist: dist("uniform"), ms: range });
const exponential = object<Extract<Delay, { dist: "exponential" }>>({
  dist: dist("exponential"),
  baseMs: keyed("base", milliseconds),
  meanMs: keyed("mean", milliseconds),
});
const lognormal = object<Extract<Delay, { dist: "lognormal" }>>({
  dist: dist("lognormal"),
  p50Ms: keyed("p50", milliseconds),
  p99Ms: keyed("p99", milliseconds),
});

/** A distribution of times. A duration alone is a constant. */
export const delay: Field<Delay> = {
  read: (value, path, complain) => {
    if (!isObject(value)) {
      const ms = duration.read(value, path, complain);
      return ms === undefined ? undefined : { dist: "constant", ms };
    }
    switch (value["dist"]) {
      case "constant":
        return constant.read(value, path, complain);
      case "exponential":
        return exponential.read(value, path, complain);
      case "lognormal":
        return lognormal.read(value, path, complain);
      case "uniform": {
        const [fromMs, toMs] = uniform.read(value, path, complain)?.ms ?? [0, 0];
        return { dist: "uniform", fromMs, toMs };
      }
      default:
        return complain(
          [...path, "dist"],
          "missing or unknown distribution; write dist: constant, uniform, exponential or lognormal",
        );
    }
  },
  write: (value) => {
    if (value.dist === "uniform") return uniform.write({ dist: "uniform", ms: [value.fromMs, value.toMs] });
    if (value.dist === "constant") return constant.write(value);
    return value.dist === "exponential" ? exponential.write(value) : lognormal.write(value);
  },
  schema: { anyOf: [duration, constant, uniform, exponential, lognormal].map(({ schema }) => schema) },
};

/** Targets that are resolved when the step is carried out. */
export const TARGET_WORDS: readonly string[] = ["leader", "followers", "others", "random", "all"];

const NAME = /^[a-z][a-z0-9-]{0,39}$/;

/** The members that a step is for. Whether they exist is checked for the whole file. */
export const member: Field<Target> = {
  ...text(NAME, `a member such as m1, ${TARGET_WORDS.join(", ")}, or the name of an earlier step`),
  targets: (value) => [value],
};

/** The name that a step gives to the members that it is for. */
export const stepName: Field<string> = {
  ...text(
    /^(?!m\d+$|leader$|followers$|others$|random$|all$|ghosts$)[a-z][a-z0-9-]{0,39}$/,
    "a name of lower-case letters, digits and dashes that is not a member name or a reserved word",
  ),
};

export const stopHow: Field<StopHow> = choice(["kill", "terminate", "exit", "powerloss"], {
  sigkill: "kill",
  sigterm: "terminate",
});
export const bootPolicy: Field<BootPolicy> = choice(["same-disk", "join", "join-same-sid", "bootstrap", "kube-ovn"]);
export const wipeWhat: Field<WipeWhat> = choice(["all", "db-only"]);

const CONDITION = /^(?:(healthy|caught-up|no-leader|leader)|([a-z][a-z0-9-]{0,39})\.(connected|joined|leads))$/;
const CONDITIONS = "healthy, leader, no-leader, caught-up, m2.connected, m2.joined or m2.leads";

export const condition: Field<Condition> = {
  read: (value, path, complain) => {
    const [, alone, target, state] = CONDITION.exec(typeof value === "string" ? value.trim() : "") ?? [];
    if (alone !== undefined) return { is: alone as "healthy" };
    if (target !== undefined) return { is: state as "connected", target };
    return complain(path, `${shown(value)} is not a condition; write ${CONDITIONS}`);
  },
  write: (value) => ("target" in value ? `${value.target}.${value.is}` : value.is),
  schema: { type: "string", description: CONDITIONS },
  targets: (value) => ("target" in value ? [value.target] : []),
};
