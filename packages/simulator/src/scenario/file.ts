/** The content of a scenario file: what it consists of, how it is read and written, and its JSON Schema. */
import { BEHAVIOUR_NAMES, type BehaviourName, DEFAULT_VERSION } from "@ovnha/raft/internal";
import { problemsOf } from "./check.ts";
import { ScenarioError } from "./error.ts";
import {
  checked,
  choice,
  type Complain,
  count,
  type Field,
  type Fields,
  flag,
  type JsonSchema,
  keyed,
  list,
  number,
  object,
  optional,
  type Path,
  record,
  text,
  withDefault,
} from "./fields.ts";
import type { SavedFailure, Scenario, Step } from "./scenario.ts";
import { step } from "./step.ts";
import {
  type ClientSpec,
  type ClusterSpec,
  DATABASE_BYTES,
  type Expectation,
  type GroupSpec,
  type ModelSpec,
  type VerdictWord,
} from "./types.ts";
import { bandwidth, bytes, delay, duration, rate, release } from "./values.ts";

const STEPS_MAX = 1000;

const timer = checked(duration, (ms) =>
  ms >= 100 && ms <= 600_000 ? undefined : "the election timer must be between 100ms and 600s",
);
const word = choice(["safe", "brief", "outage", "permanent", "violation"]);

const verdict: Field<readonly VerdictWord[]> = {
  read: (value, path, complain) => {
    if (Array.isArray(value)) return list(word, 1, 5).read(value, path, complain);
    const one = word.read(value, path, complain);
    return one && [one];
  },
  write: (value) => (value.length === 1 ? value[0] : value),
  schema: { anyOf: [word.schema, { type: "array", items: word.schema, minItems: 1 }] },
};

const lost: Field<number | "some"> = {
  read: (value, path, complain) => (value === "some" ? value : count.read(value, path, complain)),
  write: (value) => value,
  schema: { anyOf: [count.schema, { const: "some" }] },
};

const expectation: Field<Expectation> = object<Expectation>({
  verdict: optional(verdict),
  ackedLost: optional(keyed("acked-lost", lost)),
  leader: optional(flag),
  configured: optional(count),
  ghosts: optional(count),
  clusters: optional(count),
  outageMs: optional(
    keyed(
      "outage",
      object<NonNullable<Expectation["outageMs"]>>({
        atMost: optional(keyed("at-most", duration)),
        atLeast: optional(keyed("at-least", duration)),
        quantile: withDefault(number(0, 1), 1),
      }),
    ),
  ),
});

const memberName = text(/^m\d+$/, "the name of a member, such as m2");
const flags = record(choice(BEHAVIOUR_NAMES as readonly BehaviourName[]), flag) as Field<ClusterSpec["flags"]>;

const cluster: Field<ClusterSpec> = object<ClusterSpec>({
  members: number(1, 16, "integer"),
  electionTimerMs: withDefault(keyed("timer", timer), 1000),
  profile: withDefault(release, DEFAULT_VERSION),
  flags: withDefault(flags, {}),
  profiles: withDefault(record(memberName, release), {}),
  watchdog: withDefault(choice(["none", "kube-ovn"]), "none"),
});

const models: Field<ModelSpec> = object<ModelSpec>({
  latency: withDefault(delay, { dist: "uniform", fromMs: 0.2, toMs: 0.7 }),
  fsync: withDefault(delay, { dist: "lognormal", p50Ms: 1, p99Ms: 8 }),
  bandwidth: withDefault(bandwidth, Number.POSITIVE_INFINITY),
  databaseBytes: withDefault(keyed("database", bytes), DATABASE_BYTES),
  snapshotMs: withDefault(keyed("snapshot", duration), 0),
});

const group: Field<GroupSpec> = object<GroupSpec>({
  name: text(/^[a-z][a-z0-9]{0,15}$/, "a short name of lower-case letters and digits, such as nb"),
  electionTimerMs: optional(keyed("timer", timer)),
  profile: optional(release),
  snapshotMs: optional(keyed("snapshot", duration)),
  perSecond: optional(keyed("rate", rate)),
});

/** In a file, clients need no names. */
type NamelessClient = Omit<ClientSpec, "name"> & { readonly name: string | undefined };

const client: Field<NamelessClient> = object<NamelessClient>({
  kind: choice(["writer", "reader"]),
  name: optional(text()),
  perSecond: withDefault(keyed("rate", rate), 10),
  to: withDefault(text(/^(leader|any|m\d+)$/, "leader, any, or a member such as m1"), "any"),
});

type Run = { readonly forMs: number; readonly seeds: number };

const run: Field<Run> = object<Run>({
  forMs: keyed(
    "for",
    checked(duration, (ms) => (ms > 0 ? undefined : "a run must be longer than 0s")),
  ),
  seeds: withDefault(number(1, 1_000_000, "integer"), 100),
});

const found: Field<SavedFailure> = object<SavedFailure>({
  seed: count,
  traceHash: keyed("trace", text(/^[0-9a-f]{16}$/, "16 hexadecimal digits")),
  failures: list(text(), 0, 100),
});

type File = Omit<Scenario, "clients" | "forMs" | "seeds" | "steps"> & {
  readonly clients: readonly NamelessClient[];
  readonly schedule: readonly Step[];
  readonly run: Run;
};

const version: Field<1> = {
  read: (value, path, complain) => (value === 1 ? 1 : complain(path, "unsupported scenario version; write version: 1")),
  write: (value) => value,
  schema: { const: 1 },
};

const FIELDS: Fields<File> = {
  version,
  name: text(/^[a-z0-9][a-z0-9-]*$/, "a name of lower-case letters, digits and dashes"),
  title: withDefault(text(), ""),
  reason: withDefault(text(), ""),
  cluster: withDefault(cluster, {
    ...{ members: 3, electionTimerMs: 1000, profile: DEFAULT_VERSION, flags: {}, profiles: {}, watchdog: "none" },
  }),
  models: withDefault(models, models.read({}, [], () => undefined)!),
  groups: withDefault(list(group, 0, 4), []),
  clients: withDefault(list(client, 0, 100), [{ kind: "writer", name: undefined, perSecond: 10, to: "any" }]),
  schedule: withDefault(list(step, 0, STEPS_MAX), []),
  expect: withDefault(expectation, {}),
  run: withDefault(run, { forMs: 180_000, seeds: 100 }),
  found: optional(found),
};

const file = object<File>(FIELDS);

export type Problem = { readonly path: Path; readonly text: string };

/** Reads the plain value of a file. The scenario is only valid if there are no problems. */
export function examine(value: unknown): { readonly scenario: Scenario | undefined; readonly problems: Problem[] } {
  const problems: Problem[] = [];
  const complain: Complain = (path, what) => void problems.push({ path, text: what });
  const read = file.read(value, [], complain);
  if (read === undefined || problems.length > 0) return { scenario: undefined, problems };
  const { run: length, schedule, clients, found: saved, ...rest } = read;
  const scenario: Scenario = {
    ...rest,
    clients: clients.map((each, i) => ({ ...each, name: each.name ?? `${each.kind}${i + 1}` })),
    steps: schedule,
    ...length,
    ...(saved && { found: saved }),
  };
  for (const { step: at, text: what } of problemsOf(scenario)) complain(at === undefined ? [] : ["schedule", at], what);
  return { scenario, problems };
}

/** Reads a scenario from a plain value, such as parsed JSON. Throws `ScenarioError` with every problem, one per line. */
export function readScenario(value: unknown): Scenario {
  const { scenario, problems } = examine(value);
  if (scenario !== undefined && problems.length === 0) return scenario;
  throw new ScenarioError(problems.map(problemText).slice(0, 20).join("\n"));
}

/** `schedule.0.stop: there is no member m9`. */
export function problemText({ path, text: what }: Problem): string {
  return path.length === 0 ? what : `${path.join(".")}: ${what}`;
}

/** Returns the plain value that `readScenario` reads back. Defaults are left out. */
export function writeScenario(scenario: Scenario): JsonSchema {
  const { forMs, seeds, steps, ...rest } = scenario;
  return file.write({ ...rest, schedule: steps, run: { forMs, seeds } }) as JsonSchema;
}

/**
 * Returns the JSON Schema (draft 2020-12) of scenario files, for editors and other tools. The package ships it as
 * `scenarios/scenario.schema.json`. Reading a scenario checks more, such as whether members exist.
 */
export function scenarioSchema(): JsonSchema {
  return { $schema: "https://json-schema.org/draft/2020-12/schema", title: "ovnha simulator scenario", ...file.schema };
}
