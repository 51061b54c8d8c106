/** `npm run lab`: runs trials with the `ovnha` of this working tree. */
import { type Lab, startLab } from "../lab.ts";
import type { Verdict } from "../oracle/verdict.ts";
import { exit, inParallel, needLab, readArguments, readCount } from "../script.ts";
import { runTrial } from "./run-trial.ts";
import { prepare, TRIALS, type Trial } from "./trials.ts";

const USAGE = `Usage: npm run lab -- [OPTIONS] TRIAL... | all

Makes each situation on a lab of hosts, runs ovnha, and asks the oracle.

  --quick        judge only the state right after the command
  --keep         keep the labs up afterwards, until Ctrl-C
  --by-hand      only make the situation, and keep the lab up
  --logs         copy the logs and disks of a failed trial to a folder
  --parallel N   most labs at the same time. Default: 4

${Object.entries(TRIALS)
  .map(([name, { about }]) => `  ${name}\n      ${about}`)
  .join("\n")}`;

const flag = { type: "boolean" } as const;
const { values, positionals } = readArguments(
  { quick: flag, keep: flag, "by-hand": flag, logs: flag, parallel: { type: "string" } },
  USAGE,
);
if (positionals.length === 0) exit(0, USAGE);
const chosen = (positionals.includes("all") ? Object.keys(TRIALS) : positionals).map((name) => ({
  name,
  trial:
    (Object.hasOwn(TRIALS, name) && TRIALS[name]) || exit(64, `There is no trial "${name}"; "npm run lab" lists them.`),
}));
const parallel = readCount("--parallel", values.parallel, 4);
const isLive = chosen.length === 1 || parallel === 1;
const keeps = values.keep === true || values["by-hand"] === true;
console.log(`Open vSwitch ${needLab()}`);

const summary: string[] = [];

async function judge(lab: Lab, trial: Trial): Promise<Verdict> {
  if (!values["by-hand"]) return runTrial(lab, trial, { isQuick: values.quick });
  await trial.setUp?.(lab);
  await prepare(lab, trial);
  await trial.damage(lab);
  return { worse: [], short: [] };
}

await inParallel(chosen, parallel, async ({ name, trial }) => {
  const title = `\n=== ${name}: ${trial.about}`;
  if (isLive) console.log(title);
  const lab = await startLab({ hasTls: trial.hasTls, onLine: isLive ? console.log : undefined });
  const { worse, short } = await judge(lab, trial).catch((error: Error) => ({
    worse: [],
    short: [`the situation could not be made: ${error.message}`],
  }));
  if (!isLive) console.log(`${title}\n${lab.transcript}`);

  const hasFailed = worse.length + short.length > 0;
  const word = worse.length > 0 ? "WORSE" : hasFailed ? "FAILED" : values["by-hand"] ? "ready" : "passed";
  const lines = [
    `${word.padEnd(6)} ${name}`,
    ...worse.map((text) => `  worse: ${text}`),
    ...short.map((text) => `  short: ${text}`),
  ];
  if (hasFailed) process.exitCode = 1;
  if (hasFailed && values.logs) lines.push(`  ${lab.saveLogs(name)}`);
  if (keeps) lines.push(`  enter: ${lab.enterCommand} operator|colleague|chassis|chassis2|m1|m2|m3 [COMMAND...]`);
  else await lab[Symbol.asyncDispose]();
  summary.push(...lines);
  if (chosen.length > 1) console.log(lines.join("\n"));
});

console.log(`\n${summary.join("\n")}`);
if (keeps) console.log(`\nPress Ctrl-C, or run "kill ${process.pid}", to end the labs.`);
