/** `ovnha sim sweep --every-state`: every order of messages and timers of a small cluster, without time. */
import { exploreSteps } from "@ovnha/simulator/internal/core";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { breathe } from "../terminal/progress.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, print, table } from "../terminal/text.ts";
import { release } from "./scenario.ts";
import type { SweepOptions } from "./sweep-options.ts";

/** The limits of the search, each with its least and its greatest value. */
const SCOPE = {
  terms: [2, 6],
  writes: [0, 5],
  crashes: [0, 5],
  wipes: [0, 3],
  depth: [1, 200],
  states: [100, 20_000_000],
} as const;
type Scope = Record<keyof typeof SCOPE, number> & { profile: string };

/** Reads `wipes=1,depth=40,ovs=3.1.0`. */
function readScope(text: string): Scope {
  const scope: Scope = { terms: 2, writes: 1, crashes: 1, wipes: 0, depth: 30, states: 200_000, profile: "3.7.1" };
  for (const part of text === "" ? [] : text.split(",")) {
    const [key = "", value = ""] = part.trim().split("=");
    if (key === "ovs") {
      scope.profile = release(value);
      continue;
    }
    const limits = Object.hasOwn(SCOPE, key) ? SCOPE[key as keyof typeof SCOPE] : undefined;
    if (limits === undefined)
      throw new UsageError(`--every-state: unknown limit "${key}"; use ${Object.keys(SCOPE).join(", ")} or ovs`);
    const [least, most] = limits;
    if (!/^\d+$/.test(value) || Number(value) < least || Number(value) > most)
      throw new UsageError(`--every-state: ${key} must be an integer from ${least} to ${most}, not "${value}"`);
    scope[key as keyof typeof SCOPE] = Number(value);
  }
  return scope;
}

const MEMBERS_MAX = 5;

export async function visitStates(terminal: Terminal, options: SweepOptions): Promise<number> {
  const { members, everyState } = options;
  if (members < 2 || members > MEMBERS_MAX)
    throw new UsageError(`--members ${members}: --every-state needs 2 to ${MEMBERS_MAX} members`);
  const { signal } = terminal;
  const onProgress = (states: number, depth: number): void =>
    terminal.progress.show(`${count(states, "state")} checked, depth ${depth}`);
  const scope = readScope(everyState === true || everyState === undefined ? "" : everyState);
  const search = exploreSteps({ members, ...scope, signal, onProgress });
  let step = search.next();
  for (; step.done !== true; step = search.next()) await breathe();
  terminal.progress.clear();
  const { counterexample, isComplete, states, depth, seen } = step.value;
  if (options.json === true) printJson(terminal, step.value);
  else {
    const { bold, green, red } = colours(terminal);
    const size = `${count(states, "state")}, up to ${count(depth, "step")} deep`;
    const ending = isComplete
      ? "The search covered every state in its scope."
      : signal.aborted
        ? "The search was interrupted."
        : "The search reached its limits. To search further, raise them with --every-state depth=N,states=N.";
    if (counterexample === undefined) print(terminal, `${green(bold("No Raft violation"))} in ${size}. ${ending}\n`);
    else {
      print(
        terminal,
        `${red(bold(counterexample.property))} is violated: ${counterexample.text}\nChecked ${size}. Shortest sequence that causes the violation:\n`,
      );
      for (const [i, move] of counterexample.steps.entries())
        print(terminal, `  ${String(i + 1).padStart(2)}. ${move}\n`);
    }
    const rows = Object.entries(seen).map(([name, number]) => [name, String(number)]);
    terminal.out(`\n${table(terminal, ["event", "count"], rows)}`);
  }
  if (signal.aborted) return EXIT.interrupted;
  return counterexample === undefined ? EXIT.good : EXIT.critical;
}
