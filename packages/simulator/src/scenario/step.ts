/** One step of a schedule: a verb with its keys, and a time or a condition. */
import { nearestWord } from "@ovnha/client/util/nearest-word";
import { findVerb, type StepAction, VERB_NAMES, verbOf } from "../verbs/table.ts";
import {
  choice,
  type Complain,
  type Field,
  type Fields,
  isObject,
  keyed,
  object,
  optional,
  type Path,
  shown,
  withDefault,
} from "./fields.ts";
import type { Step } from "./scenario.ts";
import type { Condition } from "./types.ts";
import { condition, duration, stepName } from "./values.ts";

const WITHIN_MS = 600_000;

type Timing = {
  readonly at: number | undefined;
  readonly when: Condition | undefined;
  readonly afterMs: number;
  readonly withinMs: number;
};
type Terms = { readonly as: string | undefined; readonly if: Condition | undefined };

const TIMING: Fields<Timing> = {
  at: optional(duration),
  when: optional(condition),
  afterMs: withDefault(keyed("after", duration), 0),
  withinMs: withDefault(keyed("within", duration), WITHIN_MS),
};
const TERMS: Fields<Terms> = { as: optional(stepName), if: optional(condition) };
const TERM_KEYS: readonly string[] = ["at", "when", "after", "within", "as", "if"];

type FlatStep = Timing & Terms & Readonly<Record<string, unknown>>;

/** The keys of a step with this verb, one after another. */
const FIELDS: ReadonlyMap<string, Field<FlatStep>> = new Map(
  VERB_NAMES.map((name) => {
    const { keys, only, about } = findVerb(name)!;
    const own = only === undefined ? {} : { [name]: choice([only]) };
    const field = object({ ...TIMING, ...own, ...keys, ...TERMS } as unknown as Fields<FlatStep>);
    return [name, { ...field, schema: { title: name, description: about, ...field.schema } }];
  }),
);

export const step: Field<Step> = {
  read: (value, path, complain) => {
    if (!isObject(value))
      return complain(path, `${shown(value)} is not a step; write one such as { at: 10s, stop: m1 }`);
    const verb = readVerb(value, path, complain);
    if (verb === undefined) return undefined;
    let isSound = true;
    const flat = FIELDS.get(verb)?.read(value, path, (at, text) => {
      isSound = false;
      return complain(at, text);
    });
    if (!isSound || flat === undefined) return undefined;
    const { at, when, afterMs, withinMs, as, if: only, [verb]: _own, ...params } = flat;
    const action = { do: verb, ...params } as unknown as StepAction;
    const problem = verbOf(action).problemOf?.(action);
    if (problem !== undefined) return complain(path, problem);
    const rest = { action, line: undefined, ...(as !== undefined && { as }), ...(only !== undefined && { if: only }) };
    if (at !== undefined && when === undefined) return { at: { ms: at }, ...rest };
    if (at === undefined && when !== undefined) return { when: { condition: when, afterMs, withinMs }, ...rest };
    return complain(path, "a step needs either a time (at) or a condition (when)");
  },
  write: (value) => {
    const { action, as, if: only } = value;
    const timing =
      "at" in value
        ? { at: value.at.ms, when: undefined, afterMs: 0, withinMs: WITHIN_MS }
        : { at: undefined, when: value.when.condition, afterMs: value.when.afterMs, withinMs: value.when.withinMs };
    const own = verbOf(action).only;
    const flat = { ...timing, ...action, ...(own !== undefined && { [action.do]: own }), as, if: only };
    return FIELDS.get(action.do)?.write(flat as unknown as FlatStep);
  },
  schema: { anyOf: [...FIELDS.values()].map(({ schema }) => schema) },
};

/** The verb of a step. Some verbs are also details of others: `restart: m1, wipe: all`. */
function readVerb(value: Readonly<Record<string, unknown>>, path: Path, complain: Complain): string | undefined {
  const found = Object.keys(value).filter((key) => FIELDS.has(key));
  const isDetail = (key: string): boolean =>
    found.some(
      (verb) =>
        verb !== key &&
        Object.entries(findVerb(verb)?.keys ?? {}).some(
          ([name, field]) => ((field as Field<unknown>).key ?? name) === key,
        ),
    );
  const [verb, other] = found.filter((key) => !isDetail(key));
  if (verb !== undefined && other === undefined) return verb;
  if (verb !== undefined)
    return complain(path, `a step can have only one verb, but this step has ${verb} and ${other}; write two steps`);
  const unknown = Object.keys(value).find((key) => !TERM_KEYS.includes(key));
  if (unknown === undefined) return complain(path, `this step has no verb; the verbs are ${VERB_NAMES.join(", ")}`);
  const meant = nearestWord(unknown, VERB_NAMES);
  return complain(
    [...path, unknown],
    `"${unknown.slice(0, 60)}" is not a verb; ${meant === undefined ? `the verbs are ${VERB_NAMES.join(", ")}` : `did you mean ${meant}?`}`,
  );
}

/** The members and named steps that an action refers to. */
export function targetsOf(action: StepAction): readonly string[] {
  const params = action as unknown as Readonly<Record<string, unknown>>;
  return Object.entries(verbOf(action).keys).flatMap(
    ([name, field]) => (field as Field<unknown>).targets?.(params[name]) ?? [],
  );
}
