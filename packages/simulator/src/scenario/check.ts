/** What the fields of a scenario cannot check one by one: members, names and times that refer to each other. */
import { nearestWord } from "@ovnha/client/util/nearest-word";
import { formatDuration } from "./duration.ts";
import type { Scenario } from "./scenario.ts";
import { targetsOf } from "./step.ts";
import { TARGET_WORDS } from "./values.ts";

/** `step` is the position in the schedule. */
type StepProblem = { readonly step: number | undefined; readonly text: string };

export function problemsOf(scenario: Scenario): StepProblem[] {
  return [...checkNames(scenario), ...checkTimes(scenario), ...checkGroups(scenario), ...checkWriter(scenario)];
}

/** Only a writer notices an outage. */
export function hasWriter({ clients }: Pick<Scenario, "clients">): boolean {
  return clients.some(({ kind }) => kind === "writer");
}

/** Without a writer, an expectation that writes continue would hold even while the quorum is lost. */
function checkWriter(scenario: Scenario): StepProblem[] {
  const { verdict, outageMs } = scenario.expect;
  if (hasWriter(scenario) || (outageMs === undefined && verdict?.includes("safe") !== true)) return [];
  return [
    { step: undefined, text: '"expect" is about write outages, but nothing writes; add a writer under "clients"' },
  ];
}

/** A member or a name must exist by the time that a step uses it. */
function checkNames({ cluster, steps, clients }: Scenario): StepProblem[] {
  const problems: StepProblem[] = [];
  const members = new Set(Array.from({ length: cluster.members }, (_, i) => `m${i + 1}`));
  const names = new Set<string>();
  const check = (target: string, step: number | undefined): void => {
    if (members.has(target) || names.has(target) || TARGET_WORDS.includes(target)) return;
    if (/^m\d+$/.test(target)) {
      problems.push({ step, text: `there is no member ${target}; the cluster has ${[...members].join(", ")}` });
      return;
    }
    const known = [...members, ...names, ...TARGET_WORDS];
    const meant = nearestWord(target, known);
    const hint = meant === undefined ? `write ${known.join(", ")}` : `did you mean ${meant}?`;
    problems.push({ step, text: `"${target}" is neither a member nor the name of an earlier step; ${hint}` });
  };
  steps.forEach(({ action, as, if: condition }, i) => {
    if (action.do === "join") {
      const next = `m${members.size + 1}`;
      if (action.name !== next)
        problems.push({ step: i, text: `the next member to join must be named ${next}, not ${action.name}` });
      members.add(next);
    }
    for (const target of targetsOf(action)) check(target, i);
    if (condition !== undefined && "target" in condition) check(condition.target, i);
    if (as !== undefined) names.add(as);
  });
  for (const { to } of clients) if (to !== "any") check(to, undefined);
  return problems;
}

/** A step that the run never reaches would look as if it had no effect. */
function checkTimes({ steps, forMs }: Scenario): StepProblem[] {
  return steps.flatMap((each, step) => {
    if (!("at" in each) || each.at.ms <= forMs) return [];
    const time = formatDuration(each.at.ms);
    const text = `${each.action.do} at ${time} is after the end of the run, which takes ${formatDuration(forMs)}; write run: { for: ${time} } or more`;
    return [{ step, text }];
  });
}

/** A step applies to the same hosts in every group, so it must name them. */
function checkGroups({ groups, steps }: Scenario): StepProblem[] {
  if (groups.length === 0) return [];
  const names = groups.map(({ name }) => name);
  const same = names.find((name, i) => names.indexOf(name) !== i);
  const twice = same === undefined ? [] : [{ step: undefined, text: `two groups have the name ${same}; rename one` }];
  const vague = steps.flatMap(({ action, if: condition }, step) => {
    const word = targetsOf(action).find((target) => target !== "all" && TARGET_WORDS.includes(target));
    const what =
      action.do === "swizzle"
        ? "swizzle chooses its members at random"
        : condition !== undefined
          ? 'the result of "if" can differ'
          : word === undefined
            ? undefined
            : `"${word}" can be a different member`;
    return what === undefined ? [] : [{ step, text: `${what} in each group; with groups, name the members` }];
  });
  return [...twice, ...vague];
}
