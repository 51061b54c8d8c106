// npm test: checks the types, and runs the quick tests. With a path, it also runs the integration tests that match it.
// npm run test:integration: runs only the integration tests, which vitest.config.ts lists. --all runs both tiers.
// npm run test:long: runs only the long tests (*.long.test.ts). Further arguments go to vitest.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { bin, root, run, setup } from "./setup.mjs";

/** Runs beside the tests, with one checker, because several would repeat much of the work. Resolves to the exit status. */
async function checkTypes() {
  const child = spawn(bin("tsc"), ["--noEmit", "--checkers", "1", "-p", "tsconfig.json"], {
    cwd: root,
    stdio: ["ignore", "inherit", "inherit"],
  });
  const [status] = await once(child, "exit");
  if (status !== 0) console.error("The types are wrong; the errors are above the results of the tests.");
  return status ?? 1;
}

const given = process.argv.slice(2);
const tier = { "--long": "long", "--integration": "integration", "--all": "all" }[given[0]];
const args = tier === undefined ? given : given.slice(1);
const mode = tier ?? (args.some((argument) => !argument.startsWith("-")) ? "all" : "quick");
setup();
// CI runs the tests twice, and Open vSwitch makes no difference to the types.
const types = tier === undefined && process.env.OVNHA_SECOND_PASS !== "1" ? checkTypes() : 0;
const tests = run(bin("vitest"), ["run", `--mode=${mode}`, ...args]);
process.exit((await types) || tests);
