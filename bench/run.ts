/**
 * `npm run bench`: measures speed and memory, each beside a rival, and prints a table for docs/evidence.md.
 * `npm run bench -- status sync`: only these. Each part is a file beside this one and runs in a process of its own.
 */
import { spawn, spawnSync } from "node:child_process";
import { cpus, totalmem } from "node:os";
import { fileURLToPath } from "node:url";
import { markdown, type Row } from "./support/table.ts";

// With this variable, each start of Node.js parses all root certificates. No part needs them, and no rival pays for them.
delete process.env["NODE_EXTRA_CA_CERTS"];

/** The limit of each part in seconds: about three times what it takes on a quiet machine. */
const LIMITS: Readonly<Record<string, number>> = {
  status: 90,
  paste: 90,
  simulator: 240,
  page: 270,
  transact: 480,
  writes: 360,
  edits: 90,
  reconcile: 240,
  "large-rows-client": 900,
  failover: 240,
  hostile: 540,
  observe: 90,
  doctor: 1_800,
  "doctor-log": 1_500,
  changes: 600,
  ssh: 180,
  inspect: 90,
  convert: 300,
  rows: 1_800,
  check: 420,
  sync: 540,
  updates: 840,
  backup: 240,
  follow: 720,
  "offsite-requests": 600,
  verify: 120,
  restore: 180,
  recover: 9_000,
  "large-rows": 1_500,
  "recover-flows": 1_800,
  "recover-both": 3_000,
  binary: 900,
  server: 240,
  alerts: 240,
};
/** These need an S3 server, a lab, or up to 20 GB of memory and much time, so they run only when they are named. */
const ON_REQUEST: Readonly<Record<string, number>> = {
  offsite: 1_500,
  kubernetes: 900,
  keeper: 1_800,
  "keeper-outage": 1_500,
  "keeper-outage-kubernetes": 3_000,
  "restore-1gb": 6_000,
  memory: 3_600,
};
/** What a part gets to stop its servers after its limit. */
const GRACE_MS = 10_000;

const asked = process.argv.slice(2);
const limits = { ...LIMITS, ...ON_REQUEST };
const unknown = asked.filter((name) => !Object.hasOwn(limits, name));
if (unknown.length > 0) {
  console.error(`There is no part ${unknown.join(", ")}.\nUsage: npm run bench [-- ${Object.keys(limits).join(" ")}]`);
  process.exit(64);
}

const rows: Row[] = [];
const startMs = performance.now();
for (const name of asked.length === 0 ? Object.keys(LIMITS) : asked) {
  const partMs = performance.now();
  rows.push(...(await runPart(name, limits[name] ?? 0)));
  console.error(`${name}: ${((performance.now() - partMs) / 1000).toFixed(0)} s`);
}

const about = [
  `Date: ${new Date().toISOString().slice(0, 10)}. Command: \`npm run bench${asked.length === 0 ? "" : ` -- ${asked.join(" ")}`}\`, ${((performance.now() - startMs) / 60_000).toFixed(0)} minutes.`,
  `Machine: ${cpus().length} × ${cpus()[0]?.model.trim()}, ${(totalmem() / 2 ** 30).toFixed(0)} GiB. Node.js ${process.version}.`,
  `Rivals: ${version("ovsdb-server", ["--version"])}; ${version("ovn-sbctl", ["--version"])}; python-ovs ${version("/usr/bin/python3", ["-c", "import ovs.version; print(ovs.version.VERSION)"])}.`,
].join("\n");
const count = (word: Row["verdict"]): number => rows.filter(({ verdict }) => verdict === word).length;
const summary = `Rows: ${count("passed")} passed, ${count("FAILED")} failed, ${count("no rival")} without their rival, ${count("measured")} without a goal.`;
console.log(`${markdown(rows)}\n\n${about}\n${summary}`);

/** Runs one part. If it fails or reaches its limit, its only row says so. */
function runPart(name: string, limitS: number): Promise<Row[]> {
  const program = fileURLToPath(new URL("support/part.ts", import.meta.url));
  // A group of its own, so that the programs that it measures end with it.
  const child = spawn(process.execPath, [...process.execArgv, program, name], {
    detached: true,
    stdio: ["ignore", "pipe", "inherit"],
  });
  const end = (signal: NodeJS.Signals): void => {
    try {
      process.kill(-(child.pid ?? 0), signal);
    } catch {
      // It has ended.
    }
  };
  const interrupt = (): void => {
    end("SIGTERM");
    process.exitCode = 130;
    setTimeout(() => process.exit(), 1_000);
  };
  process.once("SIGINT", interrupt);
  let isLate = false;
  const late = setTimeout(() => {
    isLate = true;
    end("SIGTERM");
  }, limitS * 1_000);
  const killed = setTimeout(() => end("SIGKILL"), limitS * 1_000 + GRACE_MS);
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
  });
  return new Promise((resolve) => {
    child.once("close", (status) => {
      clearTimeout(late);
      clearTimeout(killed);
      process.off("SIGINT", interrupt);
      const reason = isLate ? `not finished after ${limitS} s` : "ended with an error";
      const failure: Row = {
        promise: name,
        rival: "",
        ours: reason,
        theirs: "",
        ratio: "",
        bar: "",
        verdict: "FAILED",
      };
      resolve(status === 0 && !isLate ? (JSON.parse(output.trim().split("\n").at(-1) ?? "[]") as Row[]) : [failure]);
    });
  });
}

function version(command: string, args: readonly string[]): string {
  const { stdout, error } = spawnSync(command, args, { encoding: "utf8" });
  return error === undefined ? (stdout.split("\n")[0] ?? "").trim() : `${command} is not installed`;
}
