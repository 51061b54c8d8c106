/** Members in this process, with OVSDB's own Raft between them. */
import { resolve } from "node:path";
import { formatEndpoint } from "@ovnha/client/core";
import type { Dialer } from "@ovnha/client/transport";
import { ZERO_UUID } from "@ovnha/raft/internal";
import { memoryTransport } from "../../session/edge/memory.ts";
import type { ClusterEngine, Loss } from "../types.ts";
import { BaseEngine } from "./base-engine.ts";
import { memoryDisk } from "./disk.ts";
import { type EngineOptions, imagesOf, place } from "./first-files.ts";
import { freePort } from "./free-port.ts";
import { EmbeddedMember } from "./member.ts";
import { memoryWire, socketWire } from "./wire.ts";

export class EmbeddedEngine extends BaseEngine implements ClusterEngine {
  readonly members: EmbeddedMember[] = [];
  readonly transport: Dialer;
  readonly #options: EngineOptions;
  #loss: Loss | undefined;

  constructor(options: EngineOptions) {
    super(options.clock);
    this.#options = options;
    this.transport = memoryTransport(
      (endpoint) => this.members.find(({ remote }) => remote === formatEndpoint(endpoint))?.running,
    );
  }

  /** Creates the files and starts all members. */
  async start(): Promise<void> {
    const { listen, folder, profile, clock } = this.#options;
    const wire = folder === undefined ? memoryWire() : socketWire(folder);
    const addresses: string[] = [];
    for (const at of listen.keys()) addresses.push(await this.#raftAddress(at));
    for (const [at, image] of imagesOf(addresses, this.#options).entries()) {
      const name = `member${at}`;
      const member: EmbeddedMember = new EmbeddedMember({
        ...{ name, profile, clock, listen: listen[at] ?? [] },
        ...(folder === undefined ? { disk: memoryDisk(image), paths: undefined } : await place(folder, name, image)),
        wire: { listen: wire.listen, dial: this.network.dialer(() => member.address, wire.dial) },
        takeLoss: () => {
          const loss = this.#loss;
          this.#loss = undefined;
          return loss;
        },
        changed: () => this.changed(),
      });
      this.members.push(member);
    }
    // All listen before the first dials, so that no member waits for a second attempt.
    for (const member of this.members) await member.start(true);
    for (const member of this.members) member.resume();
  }

  /** Any process that reaches a Raft address can join and read all rows. So it is a port only if clients have a port too. */
  async #raftAddress(at: number): Promise<string> {
    const { listen, folder } = this.#options;
    if (folder === undefined) return `tcp:127.0.0.1:${at + 1}`;
    const hasPort = listen.flat().some((remote) => !remote.startsWith("punix:"));
    return hasPort ? `tcp:127.0.0.1:${await freePort()}` : `unix:${resolve(folder, `${at}.raft`)}`;
  }

  /** Whether each member has a session to and from each other member. */
  get isLinked(): boolean {
    const linksOf = ({ running }: EmbeddedMember): number | undefined =>
      running?.node.conns.filter(({ session, sid }) => session !== 0 && sid !== ZERO_UUID).length;
    return this.members.every((member) => linksOf(member) === 2 * (this.members.length - 1));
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
    this.network[Symbol.dispose]();
  }
}
