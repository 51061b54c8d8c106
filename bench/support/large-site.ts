/** Three real servers with a large Northbound, and the two ways to make their cluster again: with ovnha, and by hand. */
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { SiteMember } from "@ovnha/cluster";
import { createClusterFiles } from "@ovnha/dbfile/stream";
import { rawCall, runCommand, serverRow, waitFor } from "@ovnha/testkit";
import { type RealSite, startSite } from "@ovnha/testkit/site";
import { OVNHA } from "./programs.ts";
import { median, type Row, verdict } from "./table.ts";

const BY_HAND = fileURLToPath(new URL("../children/restore-by-hand.sh", import.meta.url));
const DATABASE = "OVN_Northbound";
const LIMIT_MS = 900_000;
/** What a running server needs in its folder. */
const IN_USE = ["db.db", ".db.db.~lock~", "ctl", "db.sock", "pid", "log"];
/** The transactions that clients commit before each outage, so that the survivor has a log. */
const WRITES = 200;

/** Reads a list of numbers, such as `MEGABYTES=9,89`. */
export function numbersOf(variable: string, usual: readonly number[]): readonly number[] {
  const numbers = process.env[variable]?.split(",").map(Number) ?? usual;
  if (numbers.every((number) => number > 0)) return numbers;
  throw new Error(`${variable} is ${process.env[variable]}; give numbers above 0, such as ${usual.join(",")}`);
}

/** Starts the members from finished files, because two joins would take as long as a round. */
export async function startLargeSite(content: string, electionTimerMs: number): Promise<RealSite> {
  const lab = await startSite();
  for (const member of lab.site.members) await wipe(lab, member);
  const members = lab.site.members.map(({ databases, addresses }) => ({
    path: databases.nb.file,
    localAddress: addresses.nb ?? "",
    serverId: randomUUID(),
  }));
  await createClusterFiles({ source: content, members });
  const starts = lab.site.members.map(({ databases }) => databases.nb.start[0]?.slice(1) ?? []);
  await Promise.all(starts.map((words) => runCommand("sh", words, LIMIT_MS)));
  await lab.connected();
  // With the long timer in the files, the first election would wait for it. A server at most doubles its timer.
  for (let timerMs = 1_000; timerMs < electionTimerMs; ) {
    timerMs = Math.min(2 * timerMs, electionTimerMs);
    const change = async (): Promise<boolean> => {
      const control = ["-t", lab.member(await lab.leader()).databases.nb.controlSocket];
      await runCommand("ovs-appctl", [...control, "cluster/change-election-timer", DATABASE, String(timerMs)]);
      const status = await runCommand("ovs-appctl", [...control, "cluster/status", DATABASE]);
      return status.includes(`Election timer: ${timerMs}\n`);
    };
    await waitFor(change, { what: `an election timer of ${timerMs} ms` });
  }
  return lab;
}

async function wipe(lab: RealSite, { name, databases }: SiteMember): Promise<void> {
  await lab.kill(name);
  const folder = dirname(databases.nb.file);
  for (const entry of readdirSync(folder)) rmSync(join(folder, entry), { recursive: true });
}

/** Removes what a round has left, so that the next one finds no old files, and ovnha remembers nothing. */
export function tidy(lab: RealSite): void {
  for (const folder of lab.site.members.map(({ databases }) => dirname(databases.nb.file)))
    for (const entry of readdirSync(folder))
      if (!IN_USE.includes(entry)) rmSync(join(folder, entry), { recursive: true });
  rmSync(join(lab.folder, "state"), { recursive: true, force: true });
}

export type Outage = {
  readonly survivor: SiteMember;
  readonly clusterId: string | undefined;
  /** The ports that were added last. */
  readonly group: string;
  readonly content: string;
};

/** Commits transactions, and then kills the leader and one follower and wipes their disks. The third server keeps running. */
export async function loseTwoDisks(lab: RealSite): Promise<Outage> {
  tidy(lab);
  const leader = await lab.leader();
  const survivor = lab.site.members.find(({ name }) => name !== leader) as SiteMember;
  const remote = survivor.remotes.nb ?? "";
  const group = randomUUID();
  for (let number = 0; number < WRITES; number++) await transact(remote, ...portChange(group, number));
  const outage = { survivor, group, clusterId: (await serverRow(remote, DATABASE))?.cid };
  const content = await contentOf(survivor, group);
  for (const member of lab.site.members) if (member !== survivor) await wipe(lab, member);
  return { ...outage, content };
}

/** Adds a port to a switch. Every fourth transaction deletes the switch of the one before, and so its port. */
function portChange(group: string, number: number): object[] {
  const table = "Logical_Switch";
  if (number % 4 === 3) return [{ op: "delete", table, where: [["name", "==", `${group}-${number - 1}`]] }];
  const name = `${group}-${number}`;
  const port = { op: "insert", table: "Logical_Switch_Port", "uuid-name": "port", row: { name, type: group } };
  const ports = ["named-uuid", "port"];
  if (number % 4 === 2) return [port, { op: "insert", table, row: { name, ports } }];
  return [port, { op: "mutate", table, where: [["name", "==", "switch-0"]], mutations: [["ports", "insert", ports]] }];
}

async function transact(remote: string, ...operations: readonly object[]): Promise<unknown[]> {
  const results = (await rawCall(remote, "transact", [DATABASE, ...(operations as never[])], LIMIT_MS)) as object[];
  if (results.some((result) => "error" in result)) throw new Error(`${remote}: ${JSON.stringify(results)}`);
  return results;
}

/** The number of cells in all rows, as the server counts them, and the number of ports of the last transactions. */
async function contentOf({ databases, remotes }: SiteMember, group: string): Promise<string> {
  const select = { op: "select", table: "Logical_Switch_Port", where: [["type", "==", group]], columns: ["name"] };
  const [{ rows }] = (await transact(remotes.nb ?? "", select)) as [{ readonly rows: readonly unknown[] }];
  const memory = await runCommand("ovs-appctl", ["-t", databases.nb.controlSocket, "memory/show"], LIMIT_MS);
  const cells = /cells:(\d+)/.exec(memory)?.[1];
  if (cells === undefined) throw new Error(`memory/show does not count cells: ${memory}`);
  return `${cells} cells and ${rows.length} new ports`;
}

export async function checkNoRowLost(lab: RealSite, { group, content }: Outage): Promise<void> {
  for (const member of lab.site.members) {
    const now = await contentOf(member, group);
    if (now !== content) throw new Error(`${member.name} has ${now}, and the survivor had ${content}`);
  }
}

/** Returns the time at which the last member was seen connected to another cluster than `clusterId`. */
async function allConnected(lab: RealSite, clusterId: string | undefined): Promise<number> {
  const isBack = async (remote: string): Promise<boolean> => {
    const row = await serverRow(remote, DATABASE).catch(() => undefined);
    return row?.connected === true && row.cid !== clusterId;
  };
  const wait = ({ name, remotes }: SiteMember): Promise<unknown> =>
    waitFor(() => isBack(remotes.nb ?? ""), { what: `${name} to be connected`, deadlineMs: LIMIT_MS });
  await Promise.all(lab.site.members.map(wait));
  return performance.now();
}

export type Ended = { readonly wallMs: number; readonly cpuMs: number; readonly peakMB: number };

/** Runs the built command under time(1). The peak is that of its largest process; servers detach, and do not count. */
export async function runOvnha(lab: RealSite, args: readonly string[]): Promise<Ended> {
  const usage = join(lab.folder, "usage");
  const program = ["env", `XDG_STATE_HOME=${join(lab.folder, "state")}`, process.execPath, OVNHA];
  const command = [...program, ...args, "--site", lab.path, "--yes"];
  await runCommand("/usr/bin/time", ["-o", usage, "-f", "%e %U %S %M", ...command], LIMIT_MS);
  const [wall = 0, user = 0, system = 0, kib = 0] = readFileSync(usage, "utf8").split(" ").map(Number);
  return { wallMs: wall * 1_000, cpuMs: (user + system) * 1_000, peakMB: (kib * 1_024) / 1e6 };
}

/** Runs the script. `source`: a backup, or the member whose file has survived. */
export async function runByHand(lab: RealSite, source: string | SiteMember, timerMs: number): Promise<void> {
  const members = lab.site.members.toSorted((a, b) => Number(b === source) - Number(a === source));
  // sh SERVICE start FOLDER REMOTE
  const startOf = ({ databases }: SiteMember): readonly string[] => databases.nb.start[0] ?? [];
  const words = members.flatMap((member) => [...startOf(member).slice(3), member.addresses.nb ?? ""]);
  const [service = ""] = members.flatMap((member) => startOf(member)[1] ?? []);
  const from = typeof source === "string" ? source : "survivor";
  await runCommand("sh", [BY_HAND, service, from, String(timerMs), ...words], LIMIT_MS);
}

/** Runs `work`, which makes a new cluster, and returns its result and when all members were connected, in ms from its start. */
export async function untilConnected<T>(
  lab: RealSite,
  { clusterId }: Outage,
  work: () => Promise<T>,
): Promise<{ readonly allMs: number; readonly result: T }> {
  const startMs = performance.now();
  const [endMs, result] = await Promise.all([allConnected(lab, clusterId), work()]);
  return { allMs: endMs - startMs, result };
}

const PEAK_MB_MAX = 300;

export function memoryRow(command: string, size: string, runs: readonly Ended[]): Row {
  const peakMB = median(runs.map((one) => one.peakMB));
  return {
    promise: `${command}, ${size}: peak memory of ovnha`,
    rival: "",
    ours: `${peakMB.toFixed(0)} MB`,
    theirs: "",
    ratio: "",
    bar: `≤ ${PEAK_MB_MAX} MB`,
    verdict: verdict(peakMB <= PEAK_MB_MAX),
  };
}

export function endedText({ wallMs, cpuMs, peakMB }: Ended): string {
  return `ends after ${seconds(wallMs)}, CPU ${seconds(cpuMs)}, ${peakMB.toFixed(0)} MB`;
}

export function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`;
}
