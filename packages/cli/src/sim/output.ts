/** How a run and its verdict are printed, and which exit code a verdict has. */
import { type Run, type Scenario, storyOf, timeline, type VerdictWord } from "@ovnha/simulator/core";
import { outageCauses } from "@ovnha/simulator/internal/core";
import { EXIT } from "../terminal/exit.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { count, duration, print } from "../terminal/text.ts";

/** Lost writes, a broken rule of Raft and a quorum that cannot return are critical, unless the scenario expects them. */
export function exitOfVerdict(word: VerdictWord, isExpected: boolean): number {
  if (isExpected) return EXIT.good;
  return word === "violation" || word === "permanent" ? EXIT.critical : EXIT.warning;
}

export function verdictInColour(terminal: Terminal, word: VerdictWord): string {
  const { green, yellow, red, bold } = colours(terminal);
  if (word === "safe" || word === "brief") return green(bold(word));
  return word === "outage" ? yellow(bold(word)) : red(bold(word.toUpperCase()));
}

/** Whether the scenario says how a run should end. Without that, no result is "as expected". */
export function expectsSomething({ expect, steps }: Scenario): boolean {
  return (
    Object.values(expect).some((value) => value !== undefined) || steps.some(({ action }) => action.do === "expect")
  );
}

/** The two ends and the length of an outage have one unit, so that they add up. */
const seconds = (us: number): string => `${(us / 1e6).toFixed(1)} s`;

const OUTAGES_MAX = 10;
const VIOLATIONS_MAX = 10;
const STORY_LINES_MAX = 400;

/** Prints the verdict, the state of each member over time, the outages, and the recovery. */
export function printRun(
  terminal: Terminal,
  run: Run,
  options: { readonly story: boolean; readonly failures: readonly string[]; readonly isChecked: boolean },
): void {
  const { bold, dim, red, green } = colours(terminal);
  const say = (text: string): void => print(terminal, `${text}\n`);
  const { word, text, isJudged } = run.verdict;
  say(`${isJudged === false ? bold("not evaluated") : verdictInColour(terminal, word)}  ${text}`);
  say(
    dim(
      `${run.scenario}, OVS ${run.profile}, seed ${run.seed}: ${duration(run.endUs / 1000)}, ${count(run.events, "event")}`,
    ),
  );
  say("");
  for (const line of timeline(run, Math.max(40, Math.min(terminal.columns - 8, 110)))) terminal.out(`${line}\n`);
  say("");
  const causes = outageCauses(run);
  for (const [i, { fromUs, toUs, healed, cause }] of run.outages.slice(0, OUTAGES_MAX).entries()) {
    say(`  no writes  from ${seconds(fromUs)} to ${healed ? seconds(toUs) : "the end"}: ${seconds(toUs - fromUs)}`);
    if (cause !== "") say(`    after    ${cause}`);
    if (causes[i] !== undefined) say(`    cause    ${causes[i].text}`);
  }
  if (run.outages.length > OUTAGES_MAX) say(`  and ${count(run.outages.length - OUTAGES_MAX, "more outage")}`);
  const { configured, needed, alive, ghosts } = run.quorum;
  const lost = ghosts === 0 ? "" : ` (${count(ghosts, "stale server ID")})`;
  say(`  quorum     ${needed} of ${count(configured, "configured server")} needed${lost}; ${alive} running`);
  say(`  writes     ${run.acked} acknowledged, ${run.ackedLost} of them lost; ${run.unknown} with an unknown outcome`);
  const elected = `${run.leaderChanges} won in ${count(run.elections, "attempt")}`;
  say(`  elections  ${elected}; leader at the end: ${run.leader ?? "none"}`);
  say(`  recovery   ${bold(run.verdict.recovery)}`);
  say(`  trace hash ${run.traceHash}`);
  if (run.verdict.guessesJoin === true)
    say(
      "  note       joins were instant in this simulation. If a real join is still in progress at the next restart, the quorum can be lost permanently.",
    );
  if (run.earlyAcks > 0)
    say(
      `  note       ${run.earlyAcks} ${run.earlyAcks === 1 ? "entry was" : "entries were"} acknowledged before being synced to disk (the simulated OVS behaviour truncationUnsyncs)`,
    );
  for (const { checker, text, atUs } of run.violations.slice(0, VIOLATIONS_MAX))
    say(`  ${red("violation")}  ${duration(atUs / 1000)} ${checker}: ${text}`);
  for (const failure of options.failures) say(`  ${red("unexpected")} ${failure}`);
  if (options.isChecked && options.failures.length === 0) say(`  ${green("as expected")}`);
  if (options.story) say(`\n${storyOf(run, { limit: STORY_LINES_MAX }).join("\n")}`);
}
