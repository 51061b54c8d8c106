/** `npm run pairs`: runs combinations of faults, and writes packages/testkit/PAIRS.md when it has a result for each. */
import { existsSync, mkdtempSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import type { Mistake } from "../../advice/mistakes.ts";
import { runMistake } from "../../advice/run-mistake.ts";
import { otherProgram } from "../../ovnha-program.ts";
import { startLab } from "../lab.ts";
import { exit, inParallel, needLab, readArguments, readCount, readPart } from "../script.ts";
import { reachedBy, recoverByAdvice, SETUP_CASES } from "./advice.ts";
import { type Case, caseOf, namesOfRun, sampleOf } from "./cases.ts";
import { FAULT_NAMES } from "./faults.ts";
import { RunRecord, revision, sourcesHash } from "./record.ts";
import { type CaseResult, OUTCOMES, resultOf, runCase } from "./run-case.ts";
import { pageOf, summaryOf } from "./table.ts";

const LABS_PER_CORE = 8;

const USAGE = `Usage: npm run pairs -- [OPTIONS] [TEXT...]

Makes faults on labs of hosts, runs "ovnha recover --yes", and asks the oracle.
Without TEXT, it continues the last run of the same sources, and writes
packages/testkit/PAIRS.md when every case has a result.

  TEXT          a case, such as 3:dead+wiped, 5:ghost+dead+hung or 3:disk-fills@put,
                or the cases whose names contain it, such as ghost, 5: or @
  --advice      run "ovnha doctor", and then only what ovnha prints. Adds the
                setup: cases, leaves out the @ cases, and writes no page
  --part I/N    only the I-th of N parts
  --sample N    only N cases, chosen by the seed
  --seed TEXT   chooses the triples and the pairs for 5 members. Default: 1
  --fresh       forget the results of these sources
  --write       run nothing, and write the page with the results so far
  --parallel N  most labs at the same time. Default: ${LABS_PER_CORE} for each core
  --verbose     print the transcript of each case

Faults: ${FAULT_NAMES.join(" ")}`;

const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
const { values, positionals } = readArguments(
  { part: text, sample: text, seed: text, parallel: text, fresh: flag, write: flag, verbose: flag, advice: flag },
  USAGE,
);
const parallel = readCount("--parallel", values.parallel, LABS_PER_CORE * availableParallelism());
const seed = values.seed ?? "1";
const isOffered = (name: string): boolean => !values.advice || !name.includes("@");
const all = [...(values.advice ? SETUP_CASES.keys() : []), ...namesOfRun(seed).filter(isOffered)];
const program = otherProgram();
if (program !== undefined && !existsSync(program))
  exit(64, `OVNHA_LAB_PROGRAM names ${program}, which does not exist; give the path of an ovnha.mjs`);
const hasPage = !values.advice && program === undefined;
if (values.write && !hasPage) exit(64, "--write cannot be combined with --advice or OVNHA_LAB_PROGRAM");

function canRun(name: string): boolean {
  const lack = SETUP_CASES.get(name)?.lacks?.();
  if (lack !== undefined) console.log(`Skipped: ${name} needs ${lack}`);
  return lack === undefined;
}

function namesWith(word: string): string[] {
  const found = caseOf(word) === undefined ? all.filter((name) => name.includes(word)) : [word].filter(isOffered);
  return found.length > 0 ? found : exit(64, `No case has "${word}" in its name.\n\n${USAGE}`);
}

const commit = revision();
const named = positionals.length === 0 ? all : [...new Set(positionals.flatMap(namesWith))];
const sampled = values.sample === undefined ? named : sampleOf(named, readCount("--sample", values.sample, 1), seed);
const wanted = readPart("--part", values.part, sampled).filter(canRun);
const version = needLab();
const record = new RunRecord(`${sourcesHash()}-${version}${values.advice ? "-advice" : ""}`, values.fresh === true);

/** A case that has run more than once counts with its worst result, so that running it again cannot hide a failure. */
function resultsOf(names: readonly string[]): CaseResult[] {
  const worstFirst = record.read().sort((a, b) => OUTCOMES.indexOf(b.outcome) - OUTCOMES.indexOf(a.outcome));
  return names.flatMap((name) => worstFirst.find((result) => result.name === name) ?? []);
}

function writePage(): void {
  const results = resultsOf(all);
  const about = [
    `Date: ${new Date().toISOString().slice(0, 10)}. Commit ${commit}, seed ${seed}, Open vSwitch ${version}, ${availableParallelism()} cores.`,
    ...(results.length < all.length ? [`Only ${results.length} of the ${all.length} cases have run.`] : []),
  ];
  writeFileSync(new URL("../../../PAIRS.md", import.meta.url), pageOf(results, about.join(" ")));
  console.log("Written: packages/testkit/PAIRS.md");
}

if (values.write) {
  writePage();
  process.exit(0);
}

const done = positionals.length === 0 ? resultsOf(wanted).map(({ name }) => name) : [];
if (done.length > 0)
  console.log(`${done.length} cases have a result from an earlier run of these sources; --fresh runs them again.`);
const chosen = wanted.filter((name) => !done.includes(name));
let count = done.length;

async function run(name: string): Promise<void> {
  const [mistake, one] = [SETUP_CASES.get(name), caseOf(name)];
  if (mistake !== undefined) await runOnLoopback(name, mistake);
  else if (one !== undefined) await runOnHosts(one);
}

async function runOnLoopback(name: string, mistake: Mistake): Promise<void> {
  const startMs = performance.now();
  const { course, transcript, ...verdict } = await runMistake(mistake);
  const result = resultOf(name, { ...verdict, reached: reachedBy(course), ms: performance.now() - startMs });
  report(result, transcript, (folder) => writeFileSync(join(folder, "transcript.txt"), transcript));
}

async function runOnHosts(one: Case): Promise<void> {
  const { name, members } = one;
  await using lab = await startLab({ members });
  const result = await runCase(lab, one, values.advice ? recoverByAdvice : undefined).catch(
    (error: Error): CaseResult => ({
      name,
      outcome: "FAILED",
      ms: 0,
      worse: [],
      short: [`the case could not be made: ${error.message}`],
    }),
  );
  report(result, lab.transcript, (folder) => lab.copyTo(folder));
}

function report(result: CaseResult, transcript: string, saveEvidence: (folder: string) => void): void {
  const { name } = result;
  record.add(result);
  if (values.verbose) console.log(transcript);
  console.log(
    `${`${++count}/${wanted.length}`.padStart(7)}  ${name.padEnd(44)} ${result.outcome.padEnd(7)} ${(result.ms / 1000).toFixed().padStart(3)} s`,
  );
  if (result.worse.length + result.short.length === 0) return;
  const folder = mkdtempSync(join(record.folder, `${name}-`));
  saveEvidence(folder);
  for (const line of [...result.worse, ...result.short, `see ${folder}/transcript.txt`])
    console.log(`         ${line}`);
}

await inParallel(chosen, parallel, (name) =>
  // A lab that does not start says nothing about ovnha. The case has no result, so the next run takes it up.
  run(name).catch((error: Error) => console.log(`         ${name}: the lab failed: ${error.message}`)),
);

const results = resultsOf(wanted);
console.log(`\n${summaryOf(results)}; ${(process.uptime() / 60).toFixed()} min`);
if (results.length < wanted.length)
  console.log(`${wanted.length - results.length} cases have no result; run the same command again.`);
if (results.length < wanted.length || results.some(({ worse, short }) => worse.length + short.length > 0))
  process.exitCode = 1;
if (hasPage && resultsOf(all).length === all.length) writePage();
