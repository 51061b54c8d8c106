/** Three real members with large databases, and the two ways to make their clusters again: with ovnha, and by hand. */
import { randomUUID } from "node:crypto";
import { readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { SiteMember } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, databasesOf } from "@ovnha/cluster/internal/core";
import { createClusterFiles } from "@ovnha/dbfile";
import { runCommand, serverRow, waitFor } from "@ovnha/testkit";
import { type ServiceCluster, startServiceCluster } from "@ovnha/testkit/service-cluster";
import { killAll, MEMBERS, overTcp, type RealSite } from "@ovnha/testkit/site";
import { NPM_COMMAND } from "./programs.ts";
import { median, type Row, verdict } from "./table.ts";

const BY_HAND = fileURLToPath(new URL("../children/restore-by-hand.sh", import.meta.url));
export const NORTHD: string = fileURLToPath(new URL("../children/northd.sh", import.meta.url));
export const LIMIT_MS = 900_000;
/** What a running server and ovn-northd need in their folder. */
const IN_USE = /^(db\.db|\.db\.db\.~lock~|ctl|db\.sock|pid|log|ovn-northd\..*)$/;

export type Lab = Pick<RealSite, "site" | "path" | "folder">;

/** The standalone file of each database that the site serves. With both, every member also runs ovn-northd. */
export type Contents = Readonly<Partial<Record<DatabaseKey, string>>>;

/** Reads a list of numbers, such as `MEGABYTES=9,89`. */
export function numbersOf(variable: string, usual: readonly number[]): readonly number[] {
  const numbers = process.env[variable]?.split(",").map(Number) ?? usual;
  if (numbers.every((number) => number > 0)) return numbers;
  throw new Error(`${variable} is ${process.env[variable]}; give numbers above 0, such as ${usual.join(",")}`);
}

/** `startMs`: the time from starting the servers until all were connected. */
export type LargeSite = Lab & AsyncDisposable & { readonly startMs: number };

/** Starts the database servers from finished files, because two joins would take as long as a round. */
export async function startLargeSite(contents: Contents, electionTimerMs: number): Promise<LargeSite> {
  const clusters: Partial<Record<DatabaseKey, ServiceCluster>> = {};
  for (const key of DATABASE_KEYS)
    if (key in contents)
      clusters[key] = await startServiceCluster(undefined, { key, names: MEMBERS, prepare: overTcp });
  const all = Object.values(clusters);
  const folder = all[0]?.folder ?? "";
  const path = join(folder, "site.yaml");
  const members = MEMBERS.map((name) => ({
    name,
    nb: clusters.nb?.servers[name] ?? false,
    sb: clusters.sb?.servers[name] ?? false,
    ...(all.length === 2 && { northd: northdCommands(join(folder, name), all) }),
  }));
  const text = JSON.stringify({ profile: "debian", members, identity: join(folder, "identity") });
  writeFileSync(path, text, { mode: 0o600 });
  const lab = { site: parseSite(text, path), path, folder };
  for (const member of lab.site.members) await wipe(member);
  await Promise.all(databasesOf(lab.site).map((key) => createFiles(lab, key, contents[key] ?? "")));
  const beforeMs = performance.now();
  await Promise.all(databasesOf(lab.site).map((key) => startServers(lab, key, electionTimerMs)));
  const startMs = performance.now() - beforeMs;
  const dispose = async (): Promise<void> => {
    for (const cluster of all) await cluster[Symbol.asyncDispose]();
  };
  return { ...lab, startMs, [Symbol.asyncDispose]: dispose };
}

function northdCommands(home: string, clusters: readonly ServiceCluster[]): object {
  // Unix sockets have no inactivity probes. With the usual 5 s of TCP, a busy server or ovn-northd is cut off again and again.
  const remotes = clusters.map((cluster) => cluster.remotes.join(","));
  return { start: [["sh", NORTHD, "start", home, ...remotes]], stop: [["sh", NORTHD, "pause", home]] };
}

export async function startNorthd(members: readonly SiteMember[]): Promise<void> {
  for (const { northd } of members) for (const [, ...words] of northd?.start ?? []) await runCommand("sh", words);
}

async function createFiles(lab: Lab, key: DatabaseKey, source: string): Promise<void> {
  const members = lab.site.members.map(({ databases, addresses }) => ({
    path: databases[key].file,
    localAddress: addresses[key] ?? "",
    serverId: randomUUID(),
  }));
  await createClusterFiles({ source, members });
}

async function startServers(lab: Lab, key: DatabaseKey, electionTimerMs: number): Promise<void> {
  const database = DATABASE_NAMES[key];
  const starts = lab.site.members.map(({ databases }) => databases[key].start[0]?.slice(1) ?? []);
  await Promise.all(starts.map((words) => runCommand("sh", words, LIMIT_MS)));
  // With the long timer in the files, the first election would wait for it. A server at most doubles its timer.
  for (let timerMs = 1_000; timerMs < electionTimerMs;) {
    timerMs = Math.min(2 * timerMs, electionTimerMs);
    const change = async (): Promise<boolean> => {
      const control = ["-t", (await leaderOf(lab, key)).databases[key].controlSocket];
      await runCommand("ovs-appctl", [...control, "cluster/change-election-timer", database, String(timerMs)]);
      const status = await runCommand("ovs-appctl", [...control, "cluster/status", database]);
      return status.includes(`Election timer: ${timerMs}\n`);
    };
    await waitFor(change, { what: `an election timer of ${timerMs} ms`, deadlineMs: LIMIT_MS });
  }
  await Promise.all(lab.site.members.map((member) => connected(member, key)));
}

export function leaderOf({ site }: Lab, key: DatabaseKey): Promise<SiteMember> {
  const find = async (): Promise<SiteMember | undefined> => {
    const rows = await Promise.all(
      site.members.map(({ remotes }) => serverRow(remotes[key] ?? "", DATABASE_NAMES[key])),
    );
    return site.members[rows.findIndex((row) => row?.leader === true && row.connected === true)];
  };
  return waitFor(find, { what: `a leader of ${DATABASE_NAMES[key]}`, deadlineMs: LIMIT_MS });
}

/** Waits until the member is connected to a cluster other than `formerId`. */
export async function connected({ name, remotes }: SiteMember, key: DatabaseKey, formerId?: string): Promise<void> {
  const isBack = async (): Promise<boolean> => {
    const row = await serverRow(remotes[key] ?? "", DATABASE_NAMES[key]);
    return row?.connected === true && row.cid !== formerId;
  };
  await waitFor(isBack, { what: `${name} to be connected`, deadlineMs: LIMIT_MS });
}

function foldersOf({ serves, databases }: SiteMember): string[] {
  return serves.map((key) => dirname(databases[key].file));
}

/** Kills all processes of a member, and removes its files. */
export async function wipe(member: SiteMember): Promise<void> {
  await Promise.all(foldersOf(member).map(killAll));
  for (const folder of foldersOf(member))
    for (const entry of readdirSync(folder)) rmSync(join(folder, entry), { recursive: true });
}

/** Removes what a round has left, so that the next one finds no old files, and ovnha remembers nothing. */
export function tidy(lab: Lab): void {
  for (const folder of lab.site.members.flatMap(foldersOf))
    for (const entry of readdirSync(folder)) if (!IN_USE.test(entry)) rmSync(join(folder, entry), { recursive: true });
  rmSync(join(lab.folder, "state"), { recursive: true, force: true });
}

export type Ended = { readonly wallMs: number; readonly cpuMs: number; readonly peakMB: number };

/** Runs the built command, and confirms its plan. */
export function runOvnha(
  lab: Lab,
  args: readonly string[],
  ovnha: readonly string[] = [process.execPath, NPM_COMMAND],
): Promise<Ended> {
  return runTimed(lab, [...ovnha, ...args, "--yes"]);
}

/** Runs a command of ovnha under time(1). The peak is that of its largest process; servers detach, and do not count. */
export async function runTimed(lab: Lab, words: readonly string[]): Promise<Ended> {
  const usage = join(lab.folder, "usage");
  const command = ["env", `XDG_STATE_HOME=${join(lab.folder, "state")}`, ...words, "--site", lab.path];
  await runCommand("/usr/bin/time", ["-o", usage, "-f", "%e %U %S %M", ...command], LIMIT_MS);
  const [wall = 0, user = 0, system = 0, kib = 0] = readFileSync(usage, "utf8").split(" ").map(Number);
  return { wallMs: wall * 1_000, cpuMs: (user + system) * 1_000, peakMB: (kib * 1_024) / 1e6 };
}

/**
 * Runs the script, for both databases side by side, and then starts ovn-northd where it has ended. `source`: a backup of
 * Northbound, or the member whose files have survived.
 */
export async function runByHand({ site }: Lab, source: string | SiteMember, timerMs: number): Promise<void> {
  const members = site.members.toSorted((a, b) => Number(b === source) - Number(a === source));
  const rebuild = (key: DatabaseKey): Promise<string> => {
    // sh SERVICE start FOLDER REMOTE
    const startOf = ({ databases }: SiteMember): readonly string[] => databases[key].start[0] ?? [];
    const words = members.flatMap((member) => [...startOf(member).slice(3), member.addresses[key] ?? ""]);
    const [service = ""] = members.flatMap((member) => startOf(member)[1] ?? []);
    const from = typeof source === "string" ? source : "survivor";
    const northd = members[0]?.northd === undefined ? "" : join(foldersOf(members[0])[0] ?? "", "ovn-northd.ctl");
    return runCommand("sh", [BY_HAND, service, key, from, String(timerMs), northd, ...words], LIMIT_MS);
  };
  await Promise.all(databasesOf(site).map(rebuild));
  await startNorthd(members.slice(1));
}

/** Returns when the last recovery began to start its servers, in ms since 1970. */
export function serverStartMs(lab: Lab): number {
  const state = join(lab.folder, "state");
  const journal = readdirSync(state, { recursive: true, encoding: "utf8" }).find((name) =>
    name.endsWith("journal.jsonl"),
  );
  if (journal === undefined) throw new Error(`${state} has no journal`);
  const lines = readFileSync(join(state, journal), "utf8").trim().split("\n");
  const events = lines.map((line) => JSON.parse(line) as { readonly step?: string; readonly atMs: number });
  const start = events.find(({ step }) => step === "start");
  if (start === undefined) throw new Error(`${journal} has no start step`);
  return start.atMs;
}

const PEAK_MB_MAX = 250;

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
