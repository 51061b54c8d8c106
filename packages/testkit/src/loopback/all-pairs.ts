/** `npm run pairs`: runs pairs of faults, and writes PAIRS.md if it has run all of them. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { ovsVersion } from "../environment.ts";
import { removeFolder } from "../processes.ts";
import { canMake, FAULT_NAMES, FAULTS } from "./faults.ts";
import { PAIRS, type Pair } from "./pairs.ts";
import { type PairResult, runPair } from "./run-pair.ts";
import { pageOf, summaryOf } from "./table.ts";

const USAGE = `Usage: npm run pairs -- [--parallel N] [--verbose] [TEXT...]

Makes pairs of faults on real clusters, runs "ovnha recover --yes", and checks
the result. A run of all pairs writes packages/operations/PAIRS.md.

  TEXT          only pairs whose names contain it: 3:dead+wiped, 5:, ghost
  --parallel N  pairs at the same time. Default: 3 for each core
  --verbose     print the output of each pair`;

function exit(code: number, text: string): never {
  (code === 0 ? console.log : console.error)(text);
  process.exit(code);
}

function readArguments() {
  const options = { parallel: { type: "string" }, verbose: { type: "boolean" }, help: { type: "boolean" } } as const;
  try {
    return parseArgs({ options, allowPositionals: true });
  } catch (error) {
    return exit(64, `${(error as Error).message}\n\n${USAGE}`);
  }
}

const { values, positionals } = readArguments();
if (values.help) exit(0, USAGE);
const parallel = Number(values.parallel ?? 3 * availableParallelism());
if (!Number.isInteger(parallel) || parallel < 1) exit(64, `--parallel is ${values.parallel}; give a number above 0`);
for (const text of positionals)
  if (!PAIRS.some(({ name }) => name.includes(text)))
    exit(64, `No pair has "${text}" in its name. Names have faults in this order:\n  ${FAULT_NAMES.join("\n  ")}`);
if (ovsVersion() === undefined)
  exit(
    0,
    "Skipped: the pairs need real servers. To install them:\n  apt-get install openvswitch-switch ovn-common ovn-central",
  );
for (const name of FAULT_NAMES) if (!canMake(name)) console.log(`Skipped: ${name}, which needs ${FAULTS[name].needs}.`);

const chosen = PAIRS.filter(
  ({ name, hits }) =>
    hits.every(({ fault }) => canMake(fault)) &&
    (positionals.length === 0 || positionals.some((text) => name.includes(text))),
);
const kept = mkdtempSync(join(tmpdir(), "pairs-"));
const results: PairResult[] = [];

async function run(pair: Pair): Promise<void> {
  const { name } = pair;
  const result = await runPair(pair, join(kept, name)).catch(
    (error: Error): PairResult => ({
      ...{ name, outcome: "FAILED", ms: 0 },
      ...{ complaints: [`the lab failed: ${error.message}`], transcript: `${error.stack}\n` },
    }),
  );
  results.push(result);
  if (values.verbose) console.log(result.transcript);
  const count = `${results.length}/${chosen.length}`.padStart(7);
  console.log(`${count}  ${name.padEnd(36)} ${result.outcome.padEnd(7)} ${(result.ms / 1000).toFixed().padStart(3)} s`);
  if (result.outcome !== "FAILED") return;
  writeFileSync(join(kept, `${name}.txt`), result.transcript);
  for (const text of [...result.complaints, `see ${join(kept, name)}.txt`]) console.log(`         ${text}`);
}

const queue = chosen.values();
await Promise.all(
  chosen.slice(0, parallel).map(async () => {
    for (const pair of queue) await run(pair);
  }),
);

const minutes = (process.uptime() / 60).toFixed();
console.log(`\n${summaryOf(results)}; ${minutes} min`);
if (results.length === PAIRS.length) {
  const about = `Date: ${new Date().toISOString().slice(0, 10)}. Open vSwitch ${ovsVersion()}, ${availableParallelism()} cores, ${parallel} pairs at a time, ${minutes} minutes.`;
  writeFileSync(new URL("../../../operations/PAIRS.md", import.meta.url), pageOf(results, about));
}
if (results.some(({ outcome }) => outcome === "FAILED")) process.exitCode = 1;
else removeFolder(kept);
