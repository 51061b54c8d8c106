/** A cluster of servers behind service commands. They outlive the process that starts them, as services do. */
import { mkdirSync, readdirSync, readlinkSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseSite } from "@ovnha/cluster/internal";
import { DATABASE_NAMES, type DatabaseKey, type Site } from "@ovnha/cluster/internal/core";
import { createCluster, joinCluster } from "@ovnha/dbfile";
import {
  atExit,
  createFile,
  createFirstFile,
  freePort,
  ovsdbTransact,
  removeFolder,
  runCommand,
  SCHEMAS,
  serverRow,
  startStandalone,
  temporaryFolder,
  waitFor,
} from "./index.ts";
import { serverPath } from "./server-path.ts";

export const DATABASE = "OVN_Northbound";

/** `SERVICE start|stop FOLDER` starts or stops the server of a folder. */
export const SERVICE: string = fileURLToPath(new URL("service.sh", import.meta.url));

/** Names with which a shell would do something else. */
const NAMES = ["node-1", "node 2 '$(touch PWNED)' \"q\"", "node 3;`touch PWNED`&"] as const;

/** What a site file says about one server. */
export type ServerEntry = Readonly<Record<string, unknown>> & {
  readonly address: string;
  readonly file: string;
  readonly start: readonly (readonly string[])[];
};

export type ServiceOptions = {
  /** Default: "nb". */
  readonly key?: DatabaseKey;
  /** Default: three names that need quotes. */
  readonly names?: readonly string[];
  /** Called with each member's folder before anything is in it. Its result replaces keys of the server's entry. */
  readonly prepare?: (home: string) => Promise<object> | undefined;
  /** Default: 1,000. */
  readonly electionTimerMs?: number;
};

export interface ServiceCluster extends AsyncDisposable {
  readonly folder: string;
  readonly site: Site;
  /** The servers as a site file has them, by the name of their member. */
  readonly servers: Readonly<Record<string, ServerEntry>>;
  readonly folders: readonly string[];
  readonly remotes: readonly string[];
  service(verb: "start" | "stop", index: number): Promise<string>;
  connected(): Promise<void>;
  /** The cluster's id, as each member has it. */
  cids(): Promise<(string | undefined)[]>;
}

/** The text of a site file for clusters with the same members. */
export function siteFileOf(
  clusters: Readonly<Partial<Record<DatabaseKey, Pick<ServiceCluster, "servers">>>>,
  more: object = {},
): string {
  const [first] = Object.values(clusters);
  const members = Object.keys(first?.servers ?? {}).map((name) => ({
    name,
    nb: clusters.nb?.servers[name] ?? false,
    sb: clusters.sb?.servers[name] ?? false,
  }));
  return JSON.stringify({ profile: "debian", members, ...more });
}

/** The site of these clusters, without clients to restart and without rules for directories. */
export function siteOf(
  clusters: Readonly<Partial<Record<DatabaseKey, Pick<ServiceCluster, "servers">>>>,
  more: object = {},
): Site {
  const site = parseSite(siteFileOf(clusters, more), "site.yaml");
  return { ...site, profile: { ...site.profile, clients: [], directories: [] } };
}

/** Creates a standalone Northbound file with one switch. */
export async function createSource(path: string, name: string): Promise<void> {
  await createFile(path, SCHEMAS.northbound);
  await using server = await startStandalone({ databaseFiles: [path], listen: "unix" });
  await ovsdbTransact(server.unix, DATABASE, [{ op: "insert", table: "Logical_Switch", row: { name } }]);
}

/** Starts a cluster from a standalone file, or without one from OVN's schema. */
export async function startServiceCluster(
  source: string | undefined,
  { key = "nb", names = NAMES, prepare, electionTimerMs = 1_000 }: ServiceOptions = {},
): Promise<ServiceCluster> {
  const schema = key === "nb" ? SCHEMAS.northbound : SCHEMAS.southbound;
  const database = DATABASE_NAMES[key];
  const folder = realpathSync(temporaryFolder());
  writeFileSync(join(folder, "path"), await serverPath());
  const folders = names.map((name) => join(folder, name));
  const servers: Record<string, ServerEntry> = {};
  for (const [index, name] of names.entries()) {
    const home = folders[index] ?? "";
    mkdirSync(home);
    servers[name] = {
      address: `tcp:127.0.0.1:${await freePort()}`,
      file: join(home, "db.db"),
      companions: [join(home, "db.hdr")],
      socket: join(home, "db.sock"),
      control: join(home, "ctl"),
      pidFile: join(home, "pid"),
      log: join(home, "log"),
      schema,
      stop: [["sh", SERVICE, "stop", home]],
      start: [["sh", SERVICE, "start", home]],
      ...(await prepare?.(home)),
    };
  }
  const remotes = folders.map((home) => `unix:${join(home, "db.sock")}`);
  const stopAll = (): void => void killIn(folder);
  atExit(stopAll);
  const lab: ServiceCluster = {
    folder,
    site: siteOf({ [key]: { servers } }),
    servers,
    folders,
    remotes,
    service: (verb, index) => runCommand("sh", [SERVICE, verb, folders[index] ?? ""], 600_000),
    connected: async () => {
      await waitFor(
        async () => {
          const rows = await Promise.all(remotes.map((remote) => serverRow(remote, database)));
          const indexes = new Set(rows.map((row) => row?.index));
          return (
            rows.every((row) => row?.connected === true) &&
            rows.some((row) => row?.leader === true) &&
            indexes.size === 1
          );
        },
        { what: "all members to be connected", deadlineMs: 600_000 },
      );
    },
    cids: () => Promise.all(remotes.map(async (remote) => (await serverRow(remote, database))?.cid)),
    async [Symbol.asyncDispose]() {
      stopAll();
      removeFolder(folder);
    },
  };
  const [first, ...others] = Object.values(servers);
  if (first === undefined) return lab;
  if (source === undefined) await createFirstFile(first.file, schema, first.address);
  else await createCluster({ path: first.file, localAddress: first.address, source, electionTimerMs });
  for (const { file, address } of others)
    await joinCluster({ path: file, localAddress: address, name: database, remotes: [first.address] });
  for (const { start } of Object.values(servers)) await runCommand("sh", start[0]?.slice(1) ?? [], 600_000);
  await lab.connected();
  return lab;
}

/**
 * Kills the processes that work in a folder or below it, and returns their ids. PID files would not do: they may be gone or name
 * another test's process by now, and a killed process cannot say which servers it has started.
 */
export function killIn(folder: string): string[] {
  return readdirSync("/proc").filter((pid) => {
    try {
      const isInside = /^\d+$/.test(pid) && `${readlinkSync(`/proc/${pid}/cwd`)}/`.startsWith(`${folder}/`);
      return isInside && process.kill(Number(pid), "SIGKILL");
    } catch {
      // It has ended, or belongs to another user.
      return false;
    }
  });
}
