/** Prints the warnings and errors in the logs that the diagnosis does not explain. */
import { groupBy, kindOfMessage } from "@ovnha/cluster/internal";
import type { Examination } from "@ovnha/operations";
import { visibleLine } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { count, duration, print } from "../terminal/text.ts";

const KINDS_MAX = 8;
/** A line that is younger gets no age, in ms. */
const RECENT_MS = 60_000;

/** Prints each kind of message once for all the logs that have it. If there are too many, the minor and the old ones give way. */
export function printLogErrors(
  terminal: Terminal,
  { logErrors = [], routineWarnings = [] }: Pick<Examination, "logErrors" | "routineWarnings">,
): void {
  const all = logErrors
    .flatMap(({ member, database, program, kinds }) =>
      kinds.map((kind) => ({ ...kind, member, origin: program ?? database })),
    )
    .sort(
      (one, other) => Number(one.isMinor ?? 0) - Number(other.isMinor ?? 0) || (one.ageMs ?? 0) - (other.ageMs ?? 0),
    );
  const groups = [...groupBy(all, ({ origin, text }) => `${origin} ${kindOfMessage(text)}`).values()];
  if (groups.length > 0) print(terminal, "\nOther warnings and errors in the logs (not used in this diagnosis):\n");
  for (const group of groups.slice(0, KINDS_MAX)) {
    const [{ origin, text, ageMs = 0 }] = group;
    const members = [...new Set(group.map(({ member }) => member))].sort().join(", ");
    const total = sumOf(group);
    const age = ageMs < RECENT_MS ? "" : `, ${total === 1 ? "" : "last "}${duration(ageMs)} ago`;
    print(terminal, `  ${origin} on ${members}, ${count(total, "time")}${age}:\n    ${visibleLine(text)}\n`);
  }
  if (groups.length > KINDS_MAX)
    print(terminal, `  and ${count(groups.length - KINDS_MAX, "more kind")} (--json lists ten for each log)\n`);
  if (routineWarnings.length > 0)
    print(
      terminal,
      `\nThe logs have ${count(sumOf(routineWarnings), "routine warning")} about closed connections (--json lists them).\n`,
    );
}

function sumOf(counted: readonly { readonly count: number }[]): number {
  return counted.reduce((sum, each) => sum + each.count, 0);
}
