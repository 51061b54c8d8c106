/** Clusters with a site file, whose acknowledged writes are recorded. `faults.ts` breaks them. */
import { copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import type { Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import { createFirstFile, createJoiningFile } from "../ovsdb-tool.ts";
import { makePki, type Pki } from "../pki.ts";
import { serverPath } from "../server-path.ts";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import { waitFor } from "../wait-for.ts";
import { firstRows, writeOf, writesOn } from "./content.ts";
import { type Place, reservePlace } from "./machine.ts";
import { type Host, LoopbackServer } from "./server.ts";

export type LoopbackOptions = {
  /** Default: 3. Their names are m1, m2 and so on. */
  readonly members?: number;
  /** Default: both. */
  readonly databases?: readonly DatabaseKey[];
  /** Default: 3. */
  readonly switches?: number;
  /** The members and the site file use TLS; needs real servers. Default: false. */
  readonly tls?: boolean;
};

export class Loopback implements AsyncDisposable {
  readonly folder: string;
  /** The site file. */
  readonly path: string;
  readonly keys: readonly DatabaseKey[];
  readonly members: readonly string[];
  /** For `ovnha`: keeps its journals in the folder. */
  readonly environment: Readonly<Record<string, string>>;
  /** The names of all writes that were acknowledged. */
  readonly acknowledged: Record<DatabaseKey, string[]> = { nb: [], sb: [] };
  /** Undefined without TLS. */
  readonly pki: Pki | undefined;
  readonly #place: Place;
  readonly #servers: readonly LoopbackServer[];
  #hosts = 0;
  #writes = 0;

  constructor(place: Place, { members = 3, databases = ["nb", "sb"] }: LoopbackOptions, pki?: Pki) {
    this.pki = pki;
    this.#place = place;
    this.folder = place.folder;
    this.path = join(this.folder, "site.yaml");
    this.keys = databases;
    this.environment = { XDG_STATE_HOME: join(this.folder, "operator") };
    const hosts = Array.from({ length: members }, () => this.addHost());
    this.members = hosts.map(({ name }) => name);
    this.#servers = databases.flatMap((key) =>
      hosts.map((host) => new LoopbackServer(host, key, hosts[0] ?? host, pki?.server)),
    );
    this.writeSite();
  }

  /** What the site file describes now. */
  get site(): Site {
    return parseSite(readFileSync(this.path, "utf8"), this.path);
  }

  /** Returns a new host, which is not in the site file. */
  addHost(): Host {
    const name = `m${++this.#hosts}`;
    return { name, home: join(this.folder, name), ip: `${this.#place.network}.${this.#hosts}` };
  }

  servers(key: DatabaseKey): LoopbackServer[] {
    return this.#servers.filter((server) => server.key === key);
  }

  server(member: string, key: DatabaseKey = "nb"): LoopbackServer {
    const found = this.servers(key).find(({ host }) => host.name === member);
    if (found === undefined) throw new Error(`the lab has no ${key} server on ${member}`);
    return found;
  }

  writeSite(): void {
    const members = this.members.map((name) => ({
      ...{ name, nb: false, sb: false },
      ...Object.fromEntries(this.keys.map((key) => [key, this.server(name, key).entry()])),
    }));
    const { uid, gid } = userInfo();
    const layout = uid === 0 ? undefined : { owner: { user: String(uid), group: String(gid) } };
    const { ca, cert: certificate, key } = this.pki?.client ?? {};
    const tls = this.pki && { ca, certificate, key, serverName: "localhost" };
    // JSON is valid YAML.
    writeFileSync(this.path, JSON.stringify({ profile: "debian", layout, tls, members }, undefined, 2), {
      mode: 0o600,
    });
  }

  /** Waits for a leader that has the lab's content. The leader of a second, empty cluster does not count. */
  leader(key: DatabaseKey = "nb", deadlineMs = 60_000): Promise<LoopbackServer> {
    const leads = async (server: LoopbackServer): Promise<boolean> => {
      const row = await server.row();
      if (!row?.leader || !row.connected) return false;
      return this.acknowledged[key].length === 0 || (await writesOn(server)).length > 0;
    };
    const servers = this.servers(key);
    const find = async (): Promise<LoopbackServer | undefined> =>
      servers[(await Promise.all(servers.map(leads))).indexOf(true)];
    return waitFor(find, { what: `a leader of ${key}`, deadlineMs });
  }

  /** Writes rows until one is acknowledged. Records its name, and returns it. */
  write(key: DatabaseKey = "nb", deadlineMs = 60_000): Promise<string> {
    const attempt = async (): Promise<string> => {
      const leader = await this.leader(key, 0);
      const name = `write_${++this.#writes}`;
      await leader.transact(writeOf(key, name), 5_000);
      this.acknowledged[key].push(name);
      return name;
    };
    return waitFor(attempt, { what: `a write to ${key}`, deadlineMs });
  }

  /** Writes a row, and waits until all members have it. */
  async writeToAll(key: DatabaseKey = "nb"): Promise<void> {
    const name = await this.write(key);
    for (const server of this.servers(key))
      await waitFor(async () => (await writesOn(server)).includes(name), { what: `${name} on ${server.remote}` });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#place.release();
  }
}

/** Returns the path of a copy of a server's file that lacks at least one acknowledged write. */
export function oldFileOf({ host, key }: LoopbackServer): string {
  return join(host.home, `${key}.old`);
}

/** unit.sh would make the same files. Without Open vSwitch, it would start Node.js for each. */
async function createFiles([first, ...others]: readonly LoopbackServer[]): Promise<void> {
  if (first === undefined) return;
  await createFirstFile(first.file, first.schema, first.address);
  for (const { file, database, address } of others) await createJoiningFile(file, database, address, [first.address]);
}

/** Returns members with a site file, but without database files or running servers. */
export async function emptyLoopback(options: LoopbackOptions = {}): Promise<Loopback> {
  const place = await reservePlace();
  const pki = options.tls === true ? await makePki(join(place.folder, "pki")) : undefined;
  const lab = new Loopback(place, options, pki);
  writeFileSync(join(lab.folder, "path"), await serverPath());
  return lab;
}

/** Starts healthy clusters. Any number of labs can run side by side. */
export async function startLoopback(options: LoopbackOptions = {}): Promise<Loopback> {
  const lab = await emptyLoopback(options);
  try {
    for (const key of lab.keys) {
      await createFiles(lab.servers(key));
      // A single member cannot lose its leadership in the middle of this transaction.
      await lab.server("m1", key).join();
      await (await lab.leader(key)).transact(firstRows(key, options.switches ?? 3), 60_000);
    }
    for (const member of lab.members.slice(1)) await Promise.all(lab.keys.map((key) => lab.server(member, key).join()));
    for (const key of lab.keys) {
      await lab.writeToAll(key);
      for (const server of lab.servers(key)) copyFileSync(server.file, oldFileOf(server));
      await lab.writeToAll(key);
    }
    return lab;
  } catch (error) {
    await lab[Symbol.asyncDispose]();
    throw error;
  }
}
