/** What takes the place of an ovsdb-server process if Open vSwitch is not installed: `@ovnha/server` in this process. */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { filesTls, type TlsFiles } from "@ovnha/client/transport";
import {
  type ClusterMember,
  LaunchError,
  type RunningServer,
  type ServerProcess,
  startMember,
  startServer,
} from "@ovnha/server";
import { EMBEDDED_VERSION } from "./environment.ts";

export type Process = Pick<ServerProcess, keyof ServerProcess>;

type Options = {
  readonly dir: string;
  /** Standalone files, or one file of a member. */
  readonly databases: readonly string[];
  readonly listen: readonly string[];
  readonly tls: TlsFiles | undefined;
  readonly extraArgs: readonly string[];
};

const needsOvs = (what: string): Error =>
  new Error(`${what} needs a real ovsdb-server; skip the test if realOvs() returns "skip"`);

const isPortTaken = (error: unknown): boolean =>
  error instanceof Error && (("code" in error && error.code === "EADDRINUSE") || isPortTaken(error.cause));

export class EmbeddedProcess implements Process {
  readonly socket: string;
  readonly control: string;
  readonly #options: Options;
  #member: ClusterMember | undefined;
  #server: RunningServer | undefined;
  #isPaused = false;

  constructor(options: Options) {
    if (options.extraArgs.length > 0) throw needsOvs(options.extraArgs.join(" "));
    this.#options = options;
    this.socket = join(options.dir, "db.sock");
    this.control = join(options.dir, "ctl");
  }

  get pid(): never {
    throw needsOvs("a process id");
  }

  get isRunning(): boolean {
    return this.#server !== undefined || this.#member?.isRunning === true;
  }

  get isPaused(): boolean {
    return this.#isPaused && this.isRunning;
  }

  get #log(): string {
    return join(this.#options.dir, "log");
  }

  async start(): Promise<void> {
    if (this.isRunning) return;
    try {
      await this.#start();
    } catch (error) {
      if (!isPortTaken(error)) throw error;
      throw new LaunchError("PORT_TAKEN", this.#options.dir, String(error), "choose another port");
    }
  }

  async #start(): Promise<void> {
    const { databases } = this.#options;
    const remotes = [`punix:${this.socket}`, ...this.#options.listen];
    const dial = remotes.filter((remote) => /^(tcp|ssl|unix):/.test(remote));
    const listen = remotes.filter((remote) => !dial.includes(remote));
    const tls = this.#options.tls && filesTls(this.#options.tls);
    const file = databases.find((path) => readFileSync(path, "latin1").startsWith("OVSDB CLUSTER"));
    this.#isPaused = false;
    if (file === undefined)
      this.#server = await startServer({ databases: databases.map((file) => ({ file })), listen, dial, tls });
    else if (databases.length > 1) throw needsOvs("a member with further databases");
    else if (dial.length > 0) throw needsOvs("a member that dials its clients");
    else {
      const paths = { file, control: this.control, log: this.#log };
      this.#member = await startMember({ ...paths, listen, tls, version: EMBEDDED_VERSION });
    }
  }

  log(): string {
    return existsSync(this.#log) ? readFileSync(this.#log, "utf8") : "";
  }

  async command([name = "", ...args]: readonly string[]): Promise<string> {
    if (this.#member === undefined) throw needsOvs("the control socket of a standalone server");
    return this.#member.appctl(name, ...args);
  }

  pause(): void {
    this.#isPaused = true;
    (this.#server ?? this.#member)?.pause();
  }

  resume(): void {
    this.#isPaused = false;
    (this.#server ?? this.#member)?.resume();
  }

  async kill(): Promise<void> {
    const running = this.#server ?? this.#member;
    this.#server = undefined;
    await running?.[Symbol.asyncDispose]();
  }

  async stop(): Promise<void> {
    await this.#member?.stop();
    await this.kill();
  }
}
