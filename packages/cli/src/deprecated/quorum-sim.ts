/** `quorum-sim`, in terms of `ovnha sim`. */
import {
  type Call,
  consumed,
  type Exits,
  fixed,
  type Flags,
  gone,
  JSON_FLAG,
  type OldCommand,
  type OldProgram,
  operands,
  option,
  type Rule,
  refuse,
  renamed,
  seconds,
  unchanged,
} from "./rules.ts";

const RESTART: Flags = {
  ...unchanged("--members <n>", "--timer <duration>", "--how <how>", "--wipe", "--kick", "--ghosts <n>", "--json"),
  "--profile <version>": renamed("--ovs"),
};
const PROFILE: Flags = { "--profile <version>": consumed };
const SCOPE = ["terms", "writes", "crashes", "wipes", "depth", "states"];
const FATAL: Exits = { 2: 4 };

/** ovnha chooses the kind of a file by the end of its name. */
function written(ending: string): Rule {
  return (file, flag) =>
    file.endsWith(ending)
      ? option("--write", file)
      : refuse(`${flag} ${file}`, `use a file name that ends in ${ending}`);
}

/** Options whose defaults have changed get their old ones. */
function withDefaults({ last }: Call, defaults: Readonly<Record<string, string>>): string[] {
  return Object.entries(defaults).flatMap(([flag, usual]) => option(flag, last(flag) ?? usual));
}

function order(names: string | undefined): readonly string[] {
  return operands(names?.split(",").map((name) => name.trim()) ?? []);
}

/** The release is now a setting of the scenario, as in `s1@3.1.0`. */
function scenario({ operands: [name], last }: Call, to: readonly string[]): string[] {
  const release = last("--profile");
  if (name !== undefined) return [...to, release === undefined ? name : `${name}@${release}`];
  if (release !== undefined && release !== "3.7.1")
    refuse("--profile for random faults", "leave it out, or name a scenario");
  return [...to];
}

function map(call: Call, to: readonly string[]): string[] {
  const { last, has } = call;
  const downs = last("--downs") ?? "2s,5s,10s,20s,40s,60s";
  const waits = last("--waits") ?? "2s,5s,10s,15s,30s,60s,90s,healthy";
  if (!`${downs}${waits}`.includes(",")) refuse("a map of one cell", 'run "ovnha sim plan --down TIME --wait TIME"');
  if (has("--html") && has("--svg")) refuse("--html together with --svg", "run the command once for each file");
  // A size that is not valid is reported by the new command.
  const size = /^[1-9]$/.test(last("--members") ?? "") ? Number(last("--members")) : 3;
  const names = last("--restart") ?? Array.from({ length: size }, (_, index) => `m${index + 1}`).join(",");
  const times = [...option("--down", downs), ...option("--wait", waits)];
  return [...to, ...order(names), ...times, ...withDefaults(call, { "--seeds": "20" })];
}

/** Splits `s1@3.1.0,timer=5s`. A setting without a key is a release. */
function settingsOf(text: string): { name: string; settings: string; keys: string[] } {
  const [, name = text, settings = ""] = /^(.*)@([^@/]*)$/.exec(text) ?? [];
  const parts = settings.split(",").filter((part) => part !== "");
  return { name, settings, keys: parts.map((part) => /^([^=]*)=/.exec(part)?.[1]?.trim() ?? "profile") };
}

function diff({ operands: [a = "", b = ""] }: Call, to: readonly string[]): string[] {
  const [left, right] = [settingsOf(a), settingsOf(b)];
  // --compare changes the first scenario, so the second one must replace each setting of the first.
  if (left.name !== right.name || right.keys.length === 0 || left.keys.some((key) => !right.keys.includes(key)))
    refuse(`diff ${a} ${b}`, 'run "ovnha sim run SCENARIO --compare SETTINGS", or "ovnha sim sweep" for each scenario');
  return [...to, a, ...option("--compare", right.settings)];
}

function explore({ last }: Call, to: readonly string[]): string[] {
  const limits = [...SCOPE.map((key) => [key, last(`--${key}`)]), ["ovs", last("--profile")]];
  const scope = limits.flatMap(([key, value]) => (value === undefined ? [] : [`${key}=${value}`]));
  return [...to, "--every-state", ...(scope.length === 0 ? [] : [scope.join(",")])];
}

const ODDS: OldCommand = {
  to: "sim odds",
  flags: {
    ...unchanged("--members <list>", "--ghosts <n>", "--mtbf <duration>", "--mttr <duration>", "--timer <duration>"),
    ...unchanged("--zones <list>", "--zone-availability <share>", "--zone-mttr <duration>", "--json"),
    "--samples <n>": fixed("200000"),
    "--seed <n>": fixed("1"),
  },
};

/** @deprecated Use `ovnha sim`. */
export const QUORUM_SIM: OldProgram = {
  to: "sim",
  exits: { 64: 2, 3: 2, 2: 3, "2 permanent": 4, "1 gone": 6 },
  commands: {
    "what-if": {
      to: "sim plan",
      begin: (call, to) => [
        ...to,
        ...order(call.last("--restart") ?? "m1,m2,m3"),
        ...withDefaults(call, { "--wait": "10s", "--seeds": "100" }),
      ],
      // Without --outage, no time without writes was too long.
      exits: ({ has }) => (has("--outage") ? FATAL : { ...FATAL, 1: 0, "1 blocked": 1 }),
      flags: {
        ...RESTART,
        ...unchanged("--down <duration>"),
        "--restart <names>": consumed,
        "--wait <duration|healthy|joined>": consumed,
        "--seeds <n>": consumed,
        "--outage <duration>": renamed("--target"),
        "--print": gone('run "ovnha sim plan --write FILE.yaml"'),
      },
    },
    map: {
      to: "sim plan",
      begin: map,
      flags: {
        ...RESTART,
        "--restart <names>": consumed,
        "--downs <list>": consumed,
        "--waits <list>": consumed,
        "--seeds <n>": consumed,
        "--html <file>": written(".html"),
        "--svg <file>": written(".svg"),
        "--workers <n>": gone("leave it out, because ovnha uses one process for each core"),
      },
    },
    plan: {
      to: "sim plan",
      begin: ({ last }, to) => [...to, ...order(last("--order"))],
      exits: () => FATAL,
      flags: {
        ...RESTART,
        ...unchanged("--down <duration>", "--wait <duration|healthy|joined>", "--target <duration>", "--seeds <n>"),
        "--order <names>": consumed,
        "--from-status <files...>": renamed("--status"),
      },
    },
    run: {
      to: "sim run",
      operands: "<scenario>",
      begin: scenario,
      flags: {
        ...PROFILE,
        ...unchanged("--seed <n>", "--story", "--json"),
        "--until <seconds>": seconds,
        "--html <file>": written(".html"),
        "--mermaid <file>": written(".mmd"),
        "--trace <file>": written(".ndjson"),
      },
    },
    sweep: {
      to: "sim sweep",
      operands: "[scenario]",
      begin: scenario,
      flags: {
        ...PROFILE,
        ...unchanged("--seeds <n>", "--first-seed <n>", "--workers <n>", "--members <n>", "--timer <duration>"),
        ...unchanged("--faults <n>", "--identity-faults", "--save <file>", "--json"),
      },
    },
    replay: {
      to: "sim replay",
      operands: "<scenario>",
      begin: (call, to) => [...to, ...call.operands, ...option("--tries", call.last("--seeds") ?? "1000")],
      flags: { ...JSON_FLAG, "--seeds <n>": consumed },
    },
    shrink: {
      to: "sim replay",
      operands: "<scenario>",
      begin: (call, to) => [...scenario(call, to), "--shrink"],
      flags: {
        ...PROFILE,
        ...unchanged("--seed <n>", "--towards <outcome>", "--save <file>", "--json"),
        "--attempts <n>": renamed("--tries"),
      },
    },
    diff: { to: "sim run", operands: "<a> <b>", begin: diff, flags: unchanged("--seeds <n>", "--json") },
    explore: {
      to: "sim sweep",
      begin: explore,
      flags: {
        ...PROFILE,
        ...unchanged("--members <n>", "--json"),
        ...Object.fromEntries(SCOPE.map((key) => [`--${key} <n>`, consumed])),
      },
    },
    odds: ODDS,
    avail: ODDS,
    timer: {
      to: "sim timer",
      flags: {
        ...unchanged("--members <n>", "--rtt <duration>", "--fsync <duration>", "--job <duration>", "--now <duration>"),
        ...unchanged("--stall <duration>", "--stall-p99 <duration>", "--stalls-per-day <n>", "--false-per-day <n>"),
        ...JSON_FLAG,
      },
    },
    twin: {
      to: "sim twin",
      operands: "[scenarios...]",
      exits: () => ({ 1: 5 }),
      flags: unchanged("--seeds <n>", "--parallel <n>", "--keep", "--json"),
    },
    measures: {
      to: "sim twin",
      begin: (call, to) => [...to, "--measures", ...withDefaults(call, { "--seeds": "100" })],
      exits: () => ({ "1 differs": 5 }),
      flags: { ...JSON_FLAG, "--seeds <n>": consumed },
    },
    list: { to: "sim list", flags: JSON_FLAG },
    show: { to: "sim list", operands: "<scenario>", flags: JSON_FLAG },
    schema: { to: "sim list", begin: (_call, to) => [...to, "--schema"], flags: JSON_FLAG },
  },
};
