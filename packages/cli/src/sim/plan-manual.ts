/** The manual procedure of `ovnha sim plan`. */
import type { RestartAdvice, Wait } from "@ovnha/simulator/core";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { duration, print } from "../terminal/text.ts";

type Step = RestartAdvice["steps"][number];

/** Prints the procedure. The restarts differ only in their member, so their instructions are printed once. */
export function printManual(terminal: Terminal, steps: readonly Step[], wait: Wait): void {
  const say = (text: string): void => print(terminal, `${text}\n`);
  say(`\n${colours(terminal).bold("Manual procedure")} (Debian paths; adjust them for your installation)`);
  for (const step of steps.filter(({ member }) => member === undefined)) {
    say("First remove the stale server IDs:");
    printStep(terminal, step, "Verify that");
  }
  const restarts = steps.filter(({ member }) => member !== undefined);
  const last = restarts.at(-1);
  if (last === undefined) return;
  // A restart begins with an action on its own member.
  const places = restarts.map(({ manual }) => manual[0]?.place);
  say(`Follow these steps ${places.join(", then ")}:`);
  const common = {
    ...last,
    gate:
      wait === "healthy" || restarts.length === 1
        ? last.gate
        : [...(wait === "joined" ? [] : last.gate), "the previous member is connected again"],
    // A fixed wait can be longer than the time that a member gets to come back.
    gateWithinMs: Math.max(last.gateWithinMs, typeof wait === "number" ? wait : 0),
    backOut: "do not restart another member. Bring the missing member back, and check its log",
  };
  printStep(
    terminal,
    common,
    wait === "healthy" ? "Wait until" : "Except on the first member, wait until",
    places.at(-1),
  );
}

/** Prints a numbered list. `knownPlace` is not repeated, because the heading names it. */
function printStep(terminal: Terminal, step: Step, beforeConditions: string, knownPlace?: string): void {
  const { gate, gateWithinMs, backOut, manual } = step;
  let number = 0;
  const item = (text: string): void =>
    print(terminal, `  ${++number}. ${text.charAt(0).toUpperCase()}${text.slice(1)}\n`);
  if (gate.length > 0) {
    item(`${beforeConditions}:`);
    for (const condition of gate) print(terminal, `     - ${condition}\n`);
    print(terminal, `     If this is not true within ${duration(gateWithinMs)}, ${backOut}.\n`);
  }
  for (const { place, kind, text, notes } of manual) {
    item(`${place === knownPlace ? "" : `${place}, `}${kind === "command" ? "run:" : `${text}.`}`);
    for (const note of notes) terminal.out(`     # ${note}\n`);
    // A command has a line of its own and is never broken, so that it can be copied.
    if (kind === "command") terminal.out(`     ${text}\n`);
  }
}
