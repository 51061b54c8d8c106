/** The screen that asks which data is the site's. With two or three sides, it fits 24 lines of 80 columns. */
import type { DataAnswer, DataChoice } from "@ovnha/operations";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, print } from "../terminal/text.ts";

/** The names of lost rows fill at most one line. */
const EXAMPLES_WIDTH_MAX = 72;

const CAUSES = {
  "data-lost": "has lost data, as by a rollback or a mass deletion:",
  "several-clusters": "has had several clusters, as after a disk wipe or reinstallation:",
};

const ADVICE = `The order is by lost rows only, so check their names. Later writes to the other
data are lost too. No file is deleted, and \`ovnha undelete\` can copy rows back.
`;

const UNDELETE_FIRST = `If a client deleted the rows, try \`ovnha undelete\` before any answer below,
because only it keeps all later writes. To get its exact command, run:
`;

/** Prints the sides, and then the numbered answers. `commandFor` returns the command line that gives an answer. */
export function printChoice(
  terminal: Terminal,
  { database, cause, mayUndelete, answers }: DataChoice,
  commandFor: (answer: DataAnswer) => string,
  doctorCommand: string,
): void {
  const { bold } = colours(terminal);
  const letters = new Map(answers.map(({ keep: [name = ""] }, at) => [name, String.fromCodePoint(65 + at)]));
  const letterOf = (name = ""): string => letters.get(name) ?? "?";
  print(terminal, `${database.replace("OVN_", "")} ${CAUSES[cause]}\n`);
  for (const answer of answers) {
    const place = answer.place.replace(/^./, (first) => first.toUpperCase());
    print(terminal, `  ${bold(letterOf(answer.keep[0]))}  ${visibleLine(place)}\n     ${factsOf(answer)}\n`);
  }
  terminal.out("\n");
  if (mayUndelete === true) print(terminal, `${UNDELETE_FIRST}     ${doctorCommand}\n`);
  for (const [at, answer] of answers.entries()) {
    print(terminal, `${bold(`${at + 1}. Keep ${letterOf(answer.keep[0])}.`)} ${lossOf(answer, letterOf)}\n`);
    terminal.out(`     ${commandFor(answer)}\n`);
  }
  print(terminal, ADVICE);
}

function factsOf({ rows, lastWriteMs, beganEmptyMs }: DataAnswer): string {
  const size = rows === undefined ? "Its data" : count(rows, "row");
  const began = beganEmptyMs === undefined ? "" : `; created empty on ${minuteOf(beganEmptyMs)}`;
  return `${size}${lastWriteMs === undefined ? "" : ` as of ${minuteOf(lastWriteMs)} UTC`}${began}`;
}

function lossOf({ losses }: DataAnswer, letterOf: (name: string) => string): string {
  const real = losses.filter((loss) => loss.count !== 0);
  if (real.length === 0) return "You lose no row, but the values in the rows may differ.";
  const parts = real.map(({ from, count: rows }) =>
    rows === undefined ? `the changes that only ${letterOf(from)} has` : `${count(rows, "row")} of ${letterOf(from)}`,
  );
  const names = namesOf([...new Set(real.flatMap(({ examples = [] }) => examples))]);
  const isComplete = names.length === real.reduce((sum, loss) => sum + (loss.count ?? 0), 0);
  const examples = names.length === 0 ? "." : `${isComplete ? "" : ", such as"}:\n   ${names.join(", ")}`;
  return `You lose ${parts.join(" and ")}${examples}`;
}

/** Returns as many examples as fit on one line. A table is named only before its first row. */
function namesOf(examples: readonly string[]): string[] {
  const tableOf = (example = ""): string => example.slice(0, example.indexOf(" ") + 1);
  const names = examples.map((example, at) => {
    const table = tableOf(example);
    return visibleLine(table === tableOf(examples[at - 1]) ? example.slice(table.length) : example).replaceAll(
      "\t",
      " ",
    );
  });
  const fitting = names.filter((_name, at) => names.slice(0, at + 1).join(", ").length <= EXAMPLES_WIDTH_MAX);
  return fitting.length > 0 ? fitting : names.slice(0, 1).map((name) => `${name.slice(0, EXAMPLES_WIDTH_MAX - 1)}…`);
}

function minuteOf(ms: number): string {
  return new Date(ms).toJSON()?.slice(0, 16).replace("T", " ") ?? "an unknown date";
}
