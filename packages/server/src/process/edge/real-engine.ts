/**
 * Members that are processes of ovsdb-server.
 *
 * Their Raft addresses are relative paths of Unix sockets, and each server resolves them in a folder of its own. There this
 * process listens in the place of the other members. So every link passes through here, and a cut needs no privileges.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { parseEndpoint } from "@ovnha/client/core";
import {
  type Connection,
  type Dialer,
  type Incoming,
  type Listener,
  listen,
  socketDialer,
  systemClock,
} from "@ovnha/client/transport";
import { BaseEngine } from "../../cluster/edge/base-engine.ts";
import { type EngineOptions, imagesOf, place } from "../../cluster/edge/first-files.ts";
import { freePort } from "../../cluster/edge/free-port.ts";
import type { ClusterEngine, Loss } from "../../cluster/types.ts";
import { ClientRelay } from "./client-relay.ts";
import { RealMember, socketOf } from "./real-member.ts";

export class RealEngine extends BaseEngine implements ClusterEngine {
  readonly members: RealMember[] = [];
  readonly transport: Dialer = socketDialer();
  readonly #options: EngineOptions;
  readonly #folder: string;
  readonly #relay = new ClientRelay();
  readonly #sockets: AsyncDisposable[] = [];
  /** Connections between members, and whether the member that dialed has sent a message. */
  readonly #links = new Map<Connection, boolean>();

  constructor(options: EngineOptions) {
    super(systemClock);
    this.#options = options;
    this.#folder = options.folder ?? mkdtempSync(join(tmpdir(), "ovnha-"));
  }

  /** Creates the files and starts all members. */
  async start(): Promise<void> {
    const addresses = this.#options.listen.map((_listen, at) => `unix:${at}.raft`);
    for (const [at, image] of imagesOf(addresses, this.#options).entries()) {
      const name = `member${at}`;
      const { disk, paths } = await place(this.#folder, name, image);
      const home = dirname(paths.file);
      const given = this.#options.listen[at] ?? [];
      const listen = given.length > 0 ? given : [`punix:${join(home, "client.sock")}`];
      // ovsdb-server sends probes over TCP only.
      const port = listen[0]?.startsWith("punix:") ? undefined : await freePort();
      const { name: database, local_address: address } = image.header;
      const own = { name, home, file: paths.file, disk, database, address, addresses, listen, port };
      this.members.push(new RealMember({ ...own, relay: this.#relay, changed: () => this.changed() }));
    }
    const ways: [Listener, RealMember, RealMember][] = [];
    for (const from of this.members)
      for (const to of this.members.filter((member) => member !== from)) {
        const listener = await listen({ kind: "punix", path: socketOf(dirname(from.paths.file), to.address) });
        this.#sockets.push(listener);
        ways.push([listener, from, to]);
      }
    await Promise.all(this.members.map((member) => member.start()));
    // The first connections have waited until all members run, so that no member needs a second attempt.
    for (const way of ways) void this.#accept(...way);
  }

  async #accept(listener: Listener, from: RealMember, to: RealMember): Promise<void> {
    for await (const incoming of listener) this.#link(incoming, from, to);
  }

  #link(incoming: Incoming, from: RealMember, to: RealMember): void {
    const dial: Dialer = (_address, events) => this.transport({ kind: "unix", path: to.raftSocket }, events);
    const dialed = this.network.dialer(() => from.address, dial)(parseEndpoint(to.address), {
      opened: () => accepted.hold(false),
      bytes: () => {},
      message: (message) => accepted.send(message),
      closed: () => accepted.close(),
    });
    const accepted = incoming.take({
      opened: () => {},
      bytes: () => {},
      message: (message) => {
        dialed.send(message);
        if (this.#links.get(accepted) !== false) return;
        this.#links.set(accepted, true);
        this.changed();
      },
      closed: () => {
        this.#links.delete(accepted);
        dialed.close();
      },
    });
    accepted.hold(true);
    this.#links.set(accepted, false);
  }

  /** Whether each member has greeted each other member. */
  get isLinked(): boolean {
    return [...this.#links.values()].filter(Boolean).length === this.members.length * (this.members.length - 1);
  }

  async refresh(): Promise<void> {
    await Promise.all(this.members.map(({ watch }) => watch.refresh()));
  }

  lose(loss: Loss): void {
    this.#relay.loss = loss;
  }

  sendInChunks(bytes: number | undefined): void {
    this.#relay.chunkBytes = bytes;
  }

  forgetHistory(): void {
    this.#relay.forgetHistory();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.members, ...this.#sockets].map((each) => each[Symbol.asyncDispose]()));
    for (const link of this.#links.keys()) link.close();
    this.network[Symbol.dispose]();
    if (this.#options.folder === undefined) rmSync(this.#folder, { recursive: true, force: true });
  }
}
