// node examples.mjs servers|no-servers COMMAND ARGS…: runs the examples in the current directory with this command,
// such as `node`. Each must print what expected.mjs lists, and end with exit code 0 unless it runs until it is stopped.
import { execFileSync, spawn } from "node:child_process";
import { cpSync, existsSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";
import { EXPECTED } from "./expected.mjs";

const LIMIT_MS = 120_000;
const NORTHBOUND = "tcp:10.0.0.1:6641,tcp:10.0.0.2:6641,tcp:10.0.0.3:6641";

/** These programs are in this directory, and not in the manual. */
const OWN_PROGRAMS = {
  "status-report": {
    args: ["/var/lib/ovn/ovnnb_db.db", NORTHBOUND],
    prints: /ok, led by (?!undefined)\S.*\| Logical_Switch \| \d/s,
    servers: true,
  },
  dashboard: {
    args: [NORTHBOUND],
    prints: /[1-9]\d* switches, ok, led by (?!undefined|none)\S/,
    servers: true,
    endless: true,
  },
};

const [mode, command, ...commandArgs] = process.argv.slice(2);
// The programs of the last release are only those of its manual.
const hasOwnPrograms = existsSync("controller.mts");
const EXAMPLES = { ...EXPECTED, ...(hasOwnPrograms && OWN_PROGRAMS) };
const files = readdirSync(".").filter((file) => /\.(mts|cjs)$/.test(file));
const nameOf = (file) => basename(file).replace(/\.\w+$/, "");

const unlisted = files.map(nameOf).filter((name) => name !== "controller" && !Object.hasOwn(EXAMPLES, name));
if (unlisted.length > 0) {
  console.error(`  The examples ${unlisted.join(", ")} would not run. Add them to test/published/expected.mjs.`);
  process.exitCode = 1;
}

/** Starts an example. `printed` resolves when its output matches; it rejects if the example ends or LIMIT_MS pass before. */
function start(name, args = [], { vitest = false } = {}) {
  const file = files.find((each) => nameOf(each) === name) ?? `${name}.mts`;
  if (vitest) cpSync(file, join("tests", `${name}.test.mts`));
  const program = vitest ? ["../node_modules/vitest/vitest.mjs", "run", `tests/${name}.test.mts`] : [file];
  // tsx runs the example in a process of its own: a group ends both.
  const child = spawn(command, [...commandArgs, ...program, ...args], {
    env: { ...process.env, NO_COLOR: "1" },
    stdio: ["ignore", "pipe", "pipe"],
    detached: true,
  });
  let output = "";
  const checks = new Set();
  const exited = new Promise((resolve) => child.once("close", (code, signal) => resolve(code ?? signal)));
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding("utf8").on("data", (text) => {
      output += text;
      for (const check of checks) check();
    });
  }
  const failed = (why) => new Error(`${file} ${why}. It printed:\n${output}`);
  const printed = (pattern) =>
    new Promise((resolve, reject) => {
      const timer = setTimeout(() => reject(failed(`did not print ${pattern} within ${LIMIT_MS} ms`)), LIMIT_MS);
      const check = () => {
        if (!pattern.test(output)) return;
        clearTimeout(timer);
        checks.delete(check);
        resolve();
      };
      checks.add(check);
      check();
      exited.then((status) => {
        clearTimeout(timer);
        reject(failed(`ended with ${status} and did not print ${pattern}`));
      });
    });
  const kill = () => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-child.pid, "SIGKILL");
  };
  const end = async () => {
    kill();
    await exited;
  };
  return { printed, exited, failed, kill, end };
}

async function runExample(name, { nbctl = [], args, prints, answers, endless, vitest }) {
  for (const words of nbctl) execFileSync("ovn-nbctl", [`--db=${NORTHBOUND}`, "--timeout=60", ...words.split(" ")]);
  const example = start(name, args, { vitest });
  try {
    await example.printed(prints);
    if (answers !== undefined) {
      const body = await (await fetch(answers.url, { signal: AbortSignal.timeout(LIMIT_MS) })).text();
      if (!answers.body.test(body)) throw example.failed(`answered ${body}, and not ${answers.body}`);
    }
    if (endless) return;
    const late = setTimeout(() => example.kill(), LIMIT_MS);
    const status = await example.exited;
    clearTimeout(late);
    if (status !== 0)
      throw example.failed(`ended with ${status}, at most ${LIMIT_MS} ms after it had printed everything`);
  } finally {
    await example.end();
  }
}

/** Kills the active one of two controllers: the standby takes over, and every switch has exactly one port. */
async function runControllers() {
  const { openDatabase } = createRequire(join(process.cwd(), "project.js"))("@ovnha/ovsdb");
  const db = await openDatabase("OVN_Northbound", { remote: NORTHBOUND });
  const addSwitch = (name) => db.transact((tx) => tx.insert("Logical_Switch", { name }), { once: true });
  const first = start("controller", ["first", NORTHBOUND]);
  const second = start("controller", ["second", NORTHBOUND]);
  try {
    await Promise.race([first.printed(/active/), second.printed(/active/)]);
    const isFirst = await Promise.race([
      first.printed(/active/).then(() => true),
      second.printed(/active/).then(() => false),
    ]);
    const [active, standby] = isFirst ? [first, second] : [second, first];
    await standby.printed(/standby/);
    await addSwitch("before");
    await active.printed(/created before-localnet/);
    await active.end();
    await addSwitch("after");
    await standby.printed(/created after-localnet/);
    for (const name of ["before", "after"]) {
      const ports = await db.select("Logical_Switch_Port", { where: { name: `${name}-localnet` } });
      if (ports.length !== 1) throw new Error(`controller.mts: ${ports.length} ports ${name}-localnet, expected 1`);
    }
  } finally {
    await Promise.all([first.end(), second.end(), db.close()]);
  }
}

const chosen = Object.entries(EXAMPLES).filter(([, { servers = false }]) => servers === (mode === "servers"));
const runs = chosen.map(([name, example]) => [name, () => runExample(name, example)]);
if (mode === "servers" && hasOwnPrograms) runs.push(["controller", runControllers]);
for (const [name, run] of runs) {
  const startedMs = performance.now();
  try {
    await run();
    console.log(`  ${name}: works, ${Math.round(performance.now() - startedMs)} ms`);
  } catch (error) {
    console.error(`  ${error.message}`);
    process.exitCode = 1;
  }
}
