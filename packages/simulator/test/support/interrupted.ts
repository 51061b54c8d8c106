/** Runs a scenario on real servers until a signal arrives, and prints the result as JSON. Sends a message for each step. */
import { readFileSync } from "node:fs";
import { ServerProcess } from "@ovnha/server";
import { parseScenario } from "../../src/index.ts";
import { runReal } from "../../src/twin.ts";

const abort = new AbortController();
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => abort.abort());
const scenario = parseScenario(readFileSync(process.argv[2] ?? "", "utf8"));
const real = await runReal(scenario, {
  launcher: ServerProcess,
  keep: false,
  signal: abort.signal,
  onStep: (text) => process.send?.(text),
});
process.stdout.write(JSON.stringify(real));
process.disconnect?.();
