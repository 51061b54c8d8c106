/**
 * Transactions that insert one row, one after another, on the leader of three members: their rate, and the client's CPU time.
 * Each client runs alone and begins with an empty table, because a connected client costs the server time for each commit.
 */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { rawCall, SCHEMAS, startCluster, waitFor } from "@ovnha/testkit";
import { isInstalled } from "./support/idl.ts";
import { runChild } from "./support/programs.ts";
import { atLeast, type Goal, ROUNDS, roundsRow } from "./support/rounds.ts";
import type { Row } from "./support/table.ts";

const COUNT = "1000";
/** After so many transactions, V8 has optimized nearly all code that they use. */
const WARM_UP = "4000";
/** C and Python have no compiler that must warm up. */
const SHORT_WARM_UP = "100";

type Figures = { readonly perSecond: number; readonly cpuUs: number };
type Client = { readonly name: string; readonly rounds: Figures[]; readonly run: () => Figures | Promise<Figures> };

const FASTER: Goal = { bar: "> 1", holds: (ratio) => ratio > 1 };
const CHEAPER: Goal = { bar: "< 1", holds: (ratio) => ratio < 1 };

export async function run(): Promise<Row[]> {
  await using cluster = await startCluster({ schema: SCHEMAS.northbound });
  const { remote } = cluster.member(await cluster.waitForLeader());
  const client = (name: string, run: Client["run"]): Client => ({ name, rounds: [], run });
  const ours = client("ours", () => runChild("transact-ours.mjs", [remote, WARM_UP, COUNT]));
  const bare = client("bare socket", () => runChild("transact-bare.mjs", [remote, WARM_UP, COUNT]));
  const indexed = client("bare socket that follows the log index", () =>
    runChild("transact-bare.mjs", [remote, WARM_UP, COUNT, "index"]),
  );
  const python = client("python-ovs", () =>
    runChild("transact-python.py", [remote, SHORT_WARM_UP, COUNT, SCHEMAS.northbound]),
  );
  const daemon = client("ovn-nbctl as a daemon", () => throughDaemon(remote, cluster.dir));
  const clients = [bare, ours, indexed];
  if (isInstalled("/usr/bin/python3", ["-c", "import ovs.db.idl"])) clients.push(python);
  if (isInstalled("ovn-nbctl")) clients.push(daemon);
  for (let round = 0; round < ROUNDS; round++)
    for (const { run, rounds } of round % 2 === 0 ? clients : clients.toReversed()) {
      await rawCall(remote, "transact", ["OVN_Northbound", { op: "delete", table: "Logical_Switch", where: [] }]);
      rounds.push(await run());
    }
  const row = (figure: keyof Figures, rival: Client, goal?: Goal): Row =>
    roundsRow({
      promise: `sequential transactions, warm: ${figure === "cpuUs" ? "client CPU for each" : "rate"}`,
      rival: rival.name,
      ours: ours.rounds.map((figures) => figures[figure]),
      theirs: rival.rounds.map((figures) => figures[figure]),
      show: (value) => `${value.toFixed(0)}${figure === "cpuUs" ? " µs" : "/s"}`,
      ...(goal && { goal }),
    });
  return [
    row("perSecond", bare, atLeast(0.95)),
    row("cpuUs", bare),
    row("perSecond", indexed),
    row("cpuUs", indexed),
    ...[python, daemon].flatMap((rival) => [row("perSecond", rival, FASTER), row("cpuUs", rival, CHEAPER)]),
  ];
}

async function throughDaemon(remote: string, folder: string): Promise<Figures> {
  const [socket, pidfile] = [join(folder, "nbctl.ctl"), join(folder, "nbctl.pid")];
  // It returns when the daemon is ready.
  execFileSync("ovn-nbctl", [`--db=${remote}`, "-u", socket, `--pidfile=${pidfile}`, "--detach"], { stdio: "ignore" });
  const pid = readFileSync(pidfile, "utf8").trim();
  try {
    return runChild("transact-nbctl.mjs", [socket, SHORT_WARM_UP, COUNT, pid]);
  } finally {
    process.kill(Number(pid));
    await waitFor(() => !existsSync(pidfile), { what: "ovn-nbctl to exit" });
  }
}
