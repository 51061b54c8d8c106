/** Members in this process, with OVSDB's own Raft between them. */
import { existsSync, mkdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { formatEndpoint } from "@ovnha/ovsdb/core";
import type { Clock, Dialer } from "@ovnha/ovsdb/transport";
import { createClusterImage, type DiskImage, type Profile, ZERO_UUID } from "@ovnha/raft";
import { memoryTransport } from "../../session/edge/memory.ts";
import type { Database } from "../../table/database.ts";
import { contentOf } from "../../transaction/log-record.ts";
import type { ClusterEngine, ClusterMember, Loss, MemberPaths } from "../types.ts";
import { type Disk, memoryDisk } from "./disk.ts";
import { freePort } from "./free-port.ts";
import { EmbeddedMember } from "./member.ts";
import { fileDisk } from "./member-file.ts";
import { Network } from "./network.ts";
import { memoryWire, socketWire } from "./wire.ts";

export interface EmbeddedOptions {
  readonly database: Database;
  /** For each member: where its clients connect. */
  readonly listen: readonly (readonly string[])[];
  readonly folder: string | undefined;
  readonly electionTimerMs: number | undefined;
  readonly profile: Profile;
  readonly clock: Clock;
}

export class EmbeddedEngine implements ClusterEngine {
  readonly members: EmbeddedMember[] = [];
  readonly transport: Dialer;
  readonly #options: EmbeddedOptions;
  readonly #network: Network;
  readonly #listeners = new Set<() => void>();
  #loss: Loss | undefined;

  constructor(options: EmbeddedOptions) {
    this.#options = options;
    this.#network = new Network(options.clock);
    this.transport = memoryTransport(
      (endpoint) => this.members.find(({ remote }) => remote === formatEndpoint(endpoint))?.running,
    );
  }

  /** Creates the files and starts all members. */
  async start(): Promise<void> {
    const { listen, folder, profile, clock } = this.#options;
    const wire = folder === undefined ? memoryWire() : socketWire(folder);
    const addresses: string[] = [];
    for (const at of listen.keys()) addresses.push(`tcp:127.0.0.1:${folder === undefined ? at + 1 : await freePort()}`);
    for (const [at, image] of imagesOf(addresses, this.#options).entries()) {
      const name = `member${at}`;
      const member: EmbeddedMember = new EmbeddedMember({
        ...{ name, profile, clock, listen: listen[at] ?? [] },
        ...(folder === undefined ? { disk: memoryDisk(image), paths: undefined } : await place(folder, name, image)),
        wire: { listen: wire.listen, dial: this.#network.dialer(() => member.address, wire.dial) },
        takeLoss: () => {
          const loss = this.#loss;
          this.#loss = undefined;
          return loss;
        },
        changed: () => {
          for (const listener of this.#listeners) listener();
        },
      });
      this.members.push(member);
    }
    // All listen before the first dials, so that no member waits for a second attempt.
    for (const member of this.members) await member.start(true);
    for (const member of this.members) member.resume();
  }

  /** Whether each member has a session to and from each other member. */
  get isLinked(): boolean {
    const linksOf = ({ running }: EmbeddedMember): number | undefined =>
      running?.node.conns.filter(({ session, sid }) => session !== 0 && sid !== ZERO_UUID).length;
    return this.members.every((member) => linksOf(member) === 2 * (this.members.length - 1));
  }

  onChange(listener: () => void): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => void this.#listeners.delete(listener) };
  }

  cut(from: ClusterMember, to: ClusterMember): void {
    this.#network.cut(from.address, to.address);
  }

  heal(): void {
    this.#network.heal();
  }

  delay(ms: number): void {
    this.#network.delayMs = ms;
  }

  lose(loss: Loss): void {
    this.#loss = loss;
  }

  sendInChunks(bytes: number | undefined): void {
    for (const member of this.members) member.sendInChunks(bytes);
  }

  forgetHistory(): void {
    for (const member of this.members) member.running?.forgetHistory();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.members.map((member) => member.kill()));
    this.#network[Symbol.dispose]();
  }
}

async function place(folder: string, name: string, image: DiskImage): Promise<{ disk: Disk; paths: MemberPaths }> {
  const home = resolve(folder, name);
  const paths = { file: join(home, "db.db"), control: join(home, "db.ctl"), log: join(home, "db.log") };
  if (existsSync(paths.file))
    throw new Error(`${paths.file} exists already; use an empty folder, or start that member with startMember()`);
  mkdirSync(home, { recursive: true, mode: 0o750 });
  const disk = fileDisk(paths.file);
  await disk.store(image);
  return { disk, paths };
}

/** Files of members that know each other from the start, as after the last of them has joined. */
function imagesOf(addresses: readonly string[], { database, electionTimerMs, clock }: EmbeddedOptions): DiskImage[] {
  const [cid, eid] = [clock.randomUuid(), clock.randomUuid()];
  const servers = Object.fromEntries(addresses.map((address) => [clock.randomUuid(), address]));
  const data = [database.schemaJson, contentOf(database, clock.wallMs())];
  return Object.entries(servers).map(([sid, address]) => {
    const { header } = createClusterImage({ cid, sid, eid, name: database.name, address, data });
    const more = { prev_servers: servers, prev_election_timer: electionTimerMs ?? 0 };
    return { header: { ...header, ...more } as DiskImage["header"], records: [] };
  });
}
