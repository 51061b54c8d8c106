/** Real clusters that a site file describes. Commands of that file start and stop the servers, as systemd does elsewhere. */
import { mkdirSync, readFileSync, readlinkSync, realpathSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseSite, type Site, type SiteMember } from "@ovnha/cluster";
import { createCluster, joinCluster } from "@ovnha/dbfile";
import { SCHEMAS } from "./environment.ts";
import { atExit, freePort, removeFolder, runCommand, temporaryFolder } from "./processes.ts";
import { serverRow } from "./raw-client.ts";
import { waitFor } from "./wait-for.ts";

export type SiteDatabase = "nb" | "sb";

export interface SiteOptions {
  /** Default: both. */
  readonly databases?: readonly SiteDatabase[];
  /** Standalone files to start from, instead of empty databases. */
  readonly content?: Readonly<Partial<Record<SiteDatabase, string>>>;
  /** Default: 1,000. */
  readonly electionTimerMs?: number;
}

const MEMBERS = ["master1", "master2", "master3"] as const;
const NAMES = { nb: "OVN_Northbound", sb: "OVN_Southbound" } as const;
const SERVICE = fileURLToPath(new URL("service.sh", import.meta.url));
/** Servers with large databases need minutes to join. */
const CONNECT_MS = 600_000;

export class RealSite implements AsyncDisposable {
  readonly site: Site;
  /** The site file. */
  readonly path: string;
  readonly folder: string;

  constructor(site: Site, path: string, folder: string) {
    this.site = site;
    this.path = path;
    this.folder = folder;
  }

  member(name: string): SiteMember {
    const member = this.site.members.find((each) => each.name === name);
    if (member === undefined) throw new Error(`the site has no member ${name}`);
    return member;
  }

  /** Waits until a member reports that it leads and is connected, and returns its name. */
  leader(key: SiteDatabase = "nb"): Promise<string> {
    return waitFor(
      async () => {
        const rows = await Promise.all(
          this.site.members.map(async ({ name, remotes }) => ({
            name,
            row: await serverRow(remotes[key] ?? "", NAMES[key]).catch(() => undefined),
          })),
        );
        return rows.find(({ row }) => row?.leader === true && row.connected === true)?.name;
      },
      { what: `a leader of ${NAMES[key]}` },
    );
  }

  async connected(key: SiteDatabase = "nb"): Promise<void> {
    for (const { remotes } of this.site.members)
      await waitFor(async () => (await serverRow(remotes[key] ?? "", NAMES[key]))?.connected === true, {
        what: `${remotes[key]} to be connected`,
        deadlineMs: CONNECT_MS,
      });
  }

  /** Kills the server of a member, as a power cut does. */
  async kill(name: string, key: SiteDatabase = "nb"): Promise<void> {
    const pid = Number(readFileSync(this.member(name).databases[key].pidFile, "utf8"));
    if (runsIn(this.folder, pid)) process.kill(pid, "SIGKILL");
    await waitFor(() => !isAlive(pid), { what: `${name} to end` });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    killAll(this.folder);
    removeFolder(this.folder);
  }
}

/** Starts three members on this machine, and writes the site file that describes them. */
export async function startSite(options: SiteOptions = {}): Promise<RealSite> {
  const { databases = ["nb", "sb"], content = {}, electionTimerMs = 1_000 } = options;
  const folder = temporaryFolder();
  atExit(() => killAll(folder));
  const members: Record<string, unknown>[] = MEMBERS.map((name) => ({ name, nb: false, sb: false }));
  for (const key of databases) {
    const addresses = await Promise.all(MEMBERS.map(async () => `tcp:127.0.0.1:${await freePort()}`));
    const [first = ""] = addresses;
    for (const [index, name] of MEMBERS.entries()) {
      const home = join(folder, name, key);
      const file = join(home, "db.db");
      const localAddress = addresses[index] ?? "";
      const port = await freePort();
      mkdirSync(home, { recursive: true });
      const source = content[key];
      if (index > 0) await joinCluster({ path: file, name: NAMES[key], localAddress, remotes: [first] });
      else if (source !== undefined) await createCluster({ path: file, localAddress, source, electionTimerMs });
      else {
        const schema = key === "nb" ? SCHEMAS.northbound : SCHEMAS.southbound;
        await runCommand("ovsdb-tool", ["create-cluster", file, schema, localAddress]);
      }
      const service = (verb: string): string[] => ["sh", SERVICE, verb, home, `tcp:${port}`];
      await runCommand("sh", service("start").slice(1), CONNECT_MS);
      Object.assign(members[index] ?? {}, {
        [key]: {
          remote: `tcp:127.0.0.1:${port}`,
          address: localAddress,
          file,
          companions: [],
          control: join(home, "ctl"),
          socket: join(home, "db.sock"),
          pidFile: join(home, "pid"),
          log: join(home, "log"),
          start: [service("start")],
          stop: [service("stop")],
          restart: [service("restart")],
        },
      });
    }
  }
  const path = join(folder, "site.yaml");
  // JSON is valid YAML.
  const text = JSON.stringify({ profile: "debian", identity: join(folder, "identity"), members }, undefined, 2);
  writeFileSync(path, text, { mode: 0o600 });
  const made = new RealSite(parseSite(text, path), path, folder);
  for (const key of databases) await made.connected(key);
  return made;
}

function killAll(folder: string): void {
  for (const name of MEMBERS)
    for (const key of ["nb", "sb"]) {
      try {
        const pid = Number(readFileSync(join(folder, name, key, "pid"), "utf8"));
        if (runsIn(folder, pid)) process.kill(pid, "SIGKILL");
      } catch {
        // It has ended, or was never started.
      }
    }
}

/** A server that was killed leaves its pid file. On a busy machine, another test's process has that id a minute later. */
function runsIn(folder: string, pid: number): boolean {
  try {
    return readlinkSync(`/proc/${pid}/cwd`).startsWith(`${realpathSync(folder)}/`);
  } catch {
    return false;
  }
}

function isAlive(pid: number): boolean {
  try {
    return !readFileSync(`/proc/${pid}/stat`, "utf8").includes(") Z ");
  } catch {
    return false;
  }
}
