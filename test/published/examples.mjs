// node examples.mjs servers|no-servers COMMAND ARGS…: runs the examples in the current folder and in `packages` with this command,
// such as `node`. Each must print what is listed here, and end with exit code 0 unless it runs until it is stopped.
import { execFileSync, spawn } from "node:child_process";
import { cpSync, existsSync, readdirSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, join } from "node:path";

const LIMIT_MS = 120_000;
const NORTHBOUND = "tcp:10.0.0.1:6641,tcp:10.0.0.2:6641,tcp:10.0.0.3:6641";

const EXAMPLES = {
  "ovnha-2": { prints: /^leader 7 3$/m },
  "library-cluster-3": { prints: /^warning \[.*\w/s },
  "server-1": { prints: /'sw0', 'sw1'/ },
  "raft-1": { prints: /leader until \d+ ms/ },
  "runner-1": { prints: /0 it's \$HOME, unchanged/ },
  "simulator-1": { prints: /smallest wait \d+ ms/ },
  "library-test-server-1": { prints: /sw0/ },
  "library-test-server-2": { prints: /p0 is up after \d{4} ms/ },
  "library-ovn-2": { prints: /vm1 came up and went down/ },
  "library-client-13": { prints: /initial vm1 on hv1 at 192\.0\.2\.1\nupdate vm1 on hv1 at 192\.0\.2\.9/ },
  // The transaction's parent is the span of the request, which ends last.
  "library-client-14": {
    prints:
      /parentSpanContext: \{[^}]*spanId: '(\w+)'.*name: 'transact OVN_Northbound'.*'ovnha.client': 'api'.*'ovnha.endpoint': 'tcp:.*name: 'request',\s+id: '\1'/s,
  },
  "library-reconciler-1": { prints: /\+ Logical_Switch web \/ ports vm1.*- Logical_Switch web \/ ports vm1/s },
  "library-reconciler-2": { prints: /blue exists; active: true/ },
  "library-reconciler-3": { prints: /\+ Logical_Switch web \/ ports web-gw/ },
  "library-simulator-1": { prints: /writes stop\n.*writes resume after /s },
  "library-simulator-2": { prints: /^outage: writes stopped for at most 23 s, then the cluster recovered$/m },
  "library-simulator-3": { prints: /longest pause: \d+ ms.*1 passed/s, vitest: true },
  "library-simulator-4": { prints: /^Do not follow this plan\. Wait at least 41 s .*\noutage 41000$/m },
  "library-simulator-5": { prints: /m2 is running again/ },
  "library-simulator-page-1": { prints: /wrote two-down\.html/ },
  "ovnha-1": { prints: /^initial blog$/m, servers: true, endless: true },
  "ovsdb-1": { prints: /sw0/, servers: true },
  "ovnha-3": { prints: /^OVN_Northbound$/m, servers: true },
  "library-client-12": { prints: /br-int/ },
  "library-client-3": { prints: /^web Set\(0\) \{\}\n$/ },
  "library-client-5": { prints: /^vm1 is on web$/m },
  "library-client-6": { prints: /^\[ 'web' \]\n\[ 'db', 'old' \]$/m },
  "library-client-7": { prints: /^would delete 1$/m },
  "library-client-8": { prints: /^1 switch$/m },
  "library-client-9": { prints: /^held: true standby: undefined$/m },
  "library-client-10": { prints: /^1 switch$/m },
  "library-client-11": { prints: /^committed: true$/m },
  "library-client-4": {
    nbctl: ["ls-add web -- lsp-add web web-1"],
    prints: /^initial web 1$/m,
    servers: true,
    endless: true,
  },
  "library-client-1": { prints: /^shop has 0 ports$/m, servers: true },
  "library-client-2": { prints: /^1 row from tcp:10\.0\.0\.\d:6642$/m, servers: true },
  "client-tutorial-1": { prints: /^connected to tcp:10\.0\.0\.\d:6641\nswitches: \[/m, servers: true },
  "client-tutorial-2": { prints: /^created switch red [\da-f]{8}-/m, servers: true },
  "client-tutorial-3": { prints: /^initial red ports: 1 from tcp:/m, servers: true, endless: true },
  "client-tutorial-4": { prints: /^switches: \[ 'green', 'red' \]$/m },
  "library-cookbook-1": { prints: /^\[ 'web' \]\nzone a -> b$/m },
  "library-cookbook-2": { prints: /^1 web$/m },
  "library-cookbook-3": { prints: /^moved: true switches: 1$/m },
  "library-cookbook-4": { prints: /active/, servers: true, endless: true },
  "library-cookbook-5": { prints: /sw2 is in use/, servers: true },
  "library-cookbook-6": { prints: /"name": "sw2"/, servers: true },
  "library-cookbook-7": { prints: /sw2/, servers: true },
  "library-vswitch-1": { args: ["unix:/run/own-switch/db.sock"], prints: /br-demo received 0n bytes/, servers: true },
  "ovn-1": { prints: /admins \[ '192\.0\.2\.7' \]/, servers: true },
  "library-ovn-1": { prints: /action: 'drop'/, servers: true },
  "cluster-1": { prints: /OVN_Southbound: ok, led by 10\.0\.0\.\d/, servers: true },
  "library-cluster-1": {
    prints: /OVN_Northbound \w+ \[.*OVN_Southbound \w+ \[.*ovn_cluster_quorum\{database="OVN_Northbound"\} 1/s,
    servers: true,
  },
  "library-cluster-2": { prints: /OVN_Northbound 10\.0\.0\.1 connected true/, servers: true, endless: true },
  "library-examine-1": { prints: /^health: \w+$/m, servers: true },
  "dbfile-1": { prints: /Logical_Switch [1-9]\d* rows/, servers: true },
  "library-files-1": { args: ["nb1.db", "nb2.db"], prints: /restore from .*nb[12]\.db/, servers: true },
  "operations-1": { prints: /Restart master3/, servers: true },
  "library-plans-1": { prints: /Restart master3.*^done$/ms, servers: true },
  "library-plans-2": { prints: /^\[\] \[\] \[\] \[\]$/m, servers: true },
  "library-plans-3": { args: ["nb1.db"], prints: /STILL_ALIVE/, servers: true },
  "library-plans-4": {
    nbctl: ["lr-add edge", "lr-del edge"],
    prints: /lr-del edge.*'Logical_Router'.*\[\] \[\]$/ms,
    servers: true,
  },
  "library-plans-5": { prints: /^protection: (unprotected|unknown)\nkeeper /m, servers: true },
  "backup-1": { prints: /is good/, servers: true },
  "library-backup-1": { prints: /from a follower is good\n\d+ kept, \d+ removed/, servers: true },
  "library-backup-2": { prints: /^started .*continuous\/OVN_\w+-.*\.db$/m, servers: true },
  "library-backup-3": { prints: /^continuous verified .*^Switches at \d+/ms, servers: true },
  "library-backup-4": { prints: /^site\.yaml has no offsite key$/m, servers: true },
  "library-ovsdb-tool-1": { prints: /^OVN_Northbound tcp:\S+\nconsistent: true$/m, servers: true },
  "library-ovsdb-tool-2": { prints: /nightly-OVN_Southbound-.* has schema \d/, servers: true },
  "library-ovsdb-tool-3": { prints: /^m2 will listen on tcp:10\.0\.0\.2:6643$/m, servers: true },
  "library-status-1": { prints: /^follower 5 \{ start: 2, end: 15 \} 3$/m },
  "library-status-3": { prints: /^candidate 812 unknown undefined$/m },
  "library-status-2": {
    prints: /listening/,
    answers: { url: "http://127.0.0.1:8080", body: /^\{"ok":true,"role":"\w+","term":\d+,"members":3\}$/ },
    servers: true,
    endless: true,
  },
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
// A project that has installed the top package has no separate packages, and so cannot run the programs of their READMEs.
const hasPackages = existsSync("packages");
const isFromPackage = (name) => /^(?!ovnha-)[a-z]+-\d+$/.test(name);
const files = (hasPackages ? [".", "packages"] : ["."])
  .flatMap((folder) => readdirSync(folder).map((file) => join(folder, file)))
  .filter((file) => /\.(mts|cjs)$/.test(file));
const nameOf = (file) => basename(file).replace(/\.\w+$/, "");

const unlisted = files.map(nameOf).filter((name) => name !== "controller" && !Object.hasOwn(EXAMPLES, name));
if (unlisted.length > 0) {
  console.error(`  The examples ${unlisted.join(", ")} would not run. Add them to EXAMPLES in examples.mjs.`);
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

const chosen = Object.entries(EXAMPLES)
  .filter(([, { servers = false }]) => servers === (mode === "servers"))
  .filter(([name]) => hasPackages || !isFromPackage(name));
const runs = chosen.map(([name, example]) => [name, () => runExample(name, example)]);
if (mode === "servers") runs.push(["controller", runControllers]);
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
