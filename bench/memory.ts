/**
 * The peak memory of each command that touches a whole database, at 100 MB and at 1 GB. `MEGABYTES=20,50` and `ROUNDS=1` choose
 * other sizes and rounds.
 *
 * Commands that read files get ordinary rows, because their memory grows with the number of rows. Commands that need servers get
 * mostly long rows, so that three servers fit into one machine. The two groups run side by side, so times are not goals.
 */
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { appendFileSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { listBackups } from "@ovnha/backup";
import { totalRows } from "@ovnha/backup/internal";
import { type ClusterInspection, createClusterFiles, inspect } from "@ovnha/dbfile";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { numbersOf, startLargeSite } from "./support/large-site.ts";
import { makeNorthbound, recordOf, uuid } from "./support/northbound.ts";
import { OVNHA, type Usage, wallAndCpu } from "./support/programs.ts";
import type { Row } from "./support/table.ts";
import { memoryRow, NO_RIVAL } from "./support/usage-rows.ts";

const MEGABYTES_MAX = 300;
/** The share of ordinary rows in the database of the servers. */
const ORDINARY = 0.02;
/** A server does nothing else while it makes a reply with all rows. */
const ELECTION_MS = 180_000;
const ENTRIES = 1_000;
const PEAK_MEMORY = new URL("children/peak-memory.mjs", import.meta.url).href;

export async function run(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const megabytes of numbersOf("MEGABYTES", [100, 1_000])) {
    const [rounds = 1] = numbersOf("ROUNDS", [megabytes < 1_000 ? 5 : 3]);
    const folder = temporaryFolder();
    const groups = [withFiles, withServers].map((group) => group(join(folder, group.name), megabytes, rounds));
    // Each group ends its own processes before the folder is removed.
    await Promise.allSettled(groups);
    removeFolder(folder);
    rows.push(...(await Promise.all(groups)).flat());
  }
  return rows;
}

async function withFiles(folder: string, megabytes: number, rounds: number): Promise<Row[]> {
  const files = await makeMemberFiles(folder, megabytes);
  const [file = ""] = files;
  const series = new Series(folder, rounds);
  await series.take("backup take --file", ["--file", file]);
  await series.measure("backup verify", [series.backups]);
  await series.measure("file inspect", [file]);
  await series.measure("file rank", files);
  await series.measure("file history", [file, "Logical_Switch", uuid(3, 0)]);
  return series.rows;
}

async function withServers(folder: string, megabytes: number, rounds: number): Promise<Row[]> {
  const content = join(folder, "northbound.db");
  mkdirSync(folder);
  await makeNorthbound(content, megabytes * ORDINARY, megabytes * (1 - ORDINARY));
  const series = new Series(folder, rounds);
  {
    await using lab = await startLargeSite({ nb: content }, ELECTION_MS);
    rmSync(content);
    const site = ["--site", lab.path];
    await series.take("backup take", site);
    await series.measure("backup verify --live", [series.backups, ...site]);
    // The findings about this site do not matter, so neither does the exit code.
    const isEqual = (output: string): boolean => output.includes("between members: equal");
    await series.measure("doctor --content", ["--samples", "1", ...site], isEqual);
  }
  await series.measure("backup rehearse", [series.backups]);
  return series.rows;
}

/** The files of three members. Their log adds and deletes ports, so a replay has to check an index and references. */
async function makeMemberFiles(folder: string, megabytes: number): Promise<string[]> {
  const source = join(folder, "northbound.db");
  mkdirSync(folder);
  await makeNorthbound(source, megabytes);
  const members = [1, 2, 3].map((number) => ({
    path: join(folder, `member${number}.db`),
    localAddress: `unix:${join(folder, `raft${number}`)}`,
    serverId: randomUUID(),
  }));
  await createClusterFiles({ source, members });
  rmSync(source);
  const paths = members.map(({ path }) => path);
  const { logEnd, term } = (await inspect(paths[0] ?? "")) as ClusterInspection;
  const entries = Array.from({ length: ENTRIES }, (_, number) => {
    const port = uuid(6, number - (number % 2));
    const data = {
      Logical_Switch_Port: { [port]: number % 2 === 0 ? { name: `new-${number}` } : null },
      Logical_Switch: { [uuid(3, 0)]: { ports: ["uuid", port] } },
      _date: Date.now(),
      _is_diff: true,
    };
    return { term: term + 1, index: logEnd + number, eid: randomUUID(), data: [null, data] };
  });
  const records = [{ term: term + 1 }, ...entries, { commit_index: logEnd + ENTRIES - 1 }];
  const log = Buffer.concat(records.flatMap((record) => recordOf("CLUSTER", [JSON.stringify(record)])));
  for (const path of paths) appendFileSync(path, log);
  return paths;
}

/** Commands on one database. The first one takes a backup, whose manifest gives the size in all rows of the table. */
class Series {
  readonly rows: Row[] = [];
  readonly backups: string;
  readonly #folder: string;
  readonly #rounds: number;
  #size = "";

  constructor(folder: string, rounds: number) {
    this.backups = join(folder, "backups");
    this.#folder = folder;
    this.#rounds = rounds;
  }

  async take(title: string, args: readonly string[]): Promise<void> {
    const usages: Usage[] = [];
    for (let round = 0; round < this.#rounds; round++) {
      rmSync(this.backups, { recursive: true, force: true });
      usages.push(await this.#run(["backup", "take", "--into", this.backups, ...args]));
    }
    const [backup] = (await listBackups(this.backups)).backups;
    if (backup === undefined) throw new Error(`${this.backups} has no backup`);
    this.#size = `${(backup.manifest.file.bytes / 1e6).toFixed(0)} MB, ${totalRows(backup.manifest)} rows`;
    this.#report(title, usages);
  }

  /** `isGood` judges the output in place of the exit code. */
  async measure(command: string, args: readonly string[], isGood?: (output: string) => boolean): Promise<void> {
    const usages: Usage[] = [];
    for (let round = 0; round < this.#rounds; round++)
      usages.push(await this.#run([...command.split(" "), ...args], isGood));
    this.#report(command, usages);
  }

  #report(title: string, ours: readonly Usage[]): void {
    const contest = { promise: `ovnha ${title} (${this.#size})`, rival: NO_RIVAL, ours, theirs: [] };
    const memory = memoryRow(contest, MEGABYTES_MAX);
    const row = { ...memory, ours: `${memory.ours}; ${wallAndCpu(ours)}` };
    console.error(`${row.promise}: ${row.ours}`);
    this.rows.push(row);
  }

  async #run(args: readonly string[], isGood?: (output: string) => boolean): Promise<Usage> {
    const env = { ...process.env, XDG_STATE_HOME: join(this.#folder, "state") };
    const program = ["--import", PEAK_MEMORY, OVNHA, ...args];
    const child = spawn(process.execPath, program, { env, stdio: ["ignore", "pipe", "pipe"] });
    const [output, errors, [status]] = await Promise.all([
      text(child.stdout),
      text(child.stderr),
      once(child, "close"),
    ]);
    if (!(isGood?.(output) ?? status === 0))
      throw new Error(`ovnha ${args.join(" ")} failed with ${status}:\n${output.slice(-4_000)}${errors}`);
    return JSON.parse(errors.trim().split("\n").at(-1) ?? "") as Usage;
  }
}
