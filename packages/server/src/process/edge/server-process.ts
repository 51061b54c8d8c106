/** Runs the `ovsdb-server` of this machine. */
import type { ChildProcess } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { socketDialer } from "@ovnha/client/transport";
import { call } from "../../cluster/edge/call.ts";
import { startChild } from "./child.ts";
import { ArgumentError } from "../../error.ts";

export interface ServerProcessOptions {
  /** An existing folder for its sockets `db.sock` and `ctl`, and its files `log` and `output`. Relative Unix addresses begin here. */
  readonly dir: string;
  /** Database files, or `relay:DB:REMOTES`. */
  readonly databases: readonly string[];
  /** Further arguments, such as `--remote=ptcp:6641:127.0.0.1`. */
  readonly args?: readonly string[] | undefined;
  /** A command that runs it in another place, such as `ip netns exec NAME`. */
  readonly prefix?: readonly string[] | undefined;
}

/** An `ovsdb-server` did not start. */
export class LaunchError extends Error {
  override readonly name = "LaunchError";
  /** `PORT_TAKEN`: ovsdb-server would run nevertheless, and its clients would talk to another process. */
  readonly code: "EXITED" | "PORT_TAKEN" | "SILENT";
  /** What the server reported, in one line. */
  readonly reason: string;

  constructor(code: LaunchError["code"], dir: string, reason: string, remedy: string) {
    super(`ovsdb-server in ${dir} did not start: ${reason}; ${remedy}`);
    this.code = code;
    this.reason = reason;
  }
}

/** Limits in ms. A server reads its files before it answers. */
const START_MS = 60_000;
const COMMAND_MS = 15_000;

/** Open vSwitch 4.0 prints only that its configuration has failed, and logs the reason. */
function exitReason(log: string, output: string): string | undefined {
  return /failed to open database.*/.exec(log)?.[0] ?? output.trim().split("\n").at(-1);
}

/** One `ovsdb-server` process, which can be paused, killed and started again. It ends with this process. */
export class ServerProcess {
  /** The path of the Unix socket for clients. */
  readonly socket: string;
  /** The path of the control socket, for `ovs-appctl -t`. */
  readonly control: string;
  readonly #options: ServerProcessOptions;
  #child: ChildProcess | undefined;
  #isPaused = false;

  constructor(options: ServerProcessOptions) {
    this.#options = options;
    this.socket = join(options.dir, "db.sock");
    this.control = join(options.dir, "ctl");
  }

  /** Undefined: it does not run. */
  get pid(): number | undefined {
    return this.#child?.exitCode === null && this.#child.signalCode === null ? this.#child.pid : undefined;
  }

  get isRunning(): boolean {
    return this.pid !== undefined;
  }

  /** True between {@link pause} and {@link resume}. */
  get isPaused(): boolean {
    return this.#isPaused && this.isRunning;
  }

  /** Starts the process, and waits until it answers. Does nothing if it runs. @throws LaunchError */
  async start(signal?: AbortSignal): Promise<void> {
    if (this.isRunning) return;
    signal?.throwIfAborted();
    const { dir, databases, args = [], prefix = [] } = this.#options;
    // Without a file, ovsdb-server would open the database of this machine.
    if (databases.length === 0) throw new ArgumentError("an ovsdb-server needs a database; name a file in `databases`");
    const [log, output] = [this.#tail("log"), this.#tail("output")];
    const command = [
      ...[...prefix, "ovsdb-server", ...databases, `--remote=punix:${this.socket}`, `--unixctl=${this.control}`],
      ...[`--log-file=${join(dir, "log")}`, "--no-chdir", "-vconsole:off", "-vsyslog:off", "-vfile:info", ...args],
    ];
    const child = startChild(command, join(dir, "output"), { ...process.env, OVS_RUNDIR: dir });
    this.#child = child;
    this.#isPaused = false;
    try {
      await this.#untilAnswer(child, () => exitReason(log(), output()), signal);
      const taken = /^.*listen failed.*already in use.*$/m.exec(log())?.[0];
      if (taken !== undefined) throw new LaunchError("PORT_TAKEN", dir, taken, "choose another port");
    } catch (error) {
      if (this.#child === child) await this.kill();
      throw error;
    }
  }

  async #untilAnswer(
    child: ChildProcess,
    reason: () => string | undefined,
    signal: AbortSignal | undefined,
  ): Promise<void> {
    const { dir } = this.#options;
    const seeLog = `see ${join(dir, "log")}`;
    for (const endMs = performance.now() + START_MS; performance.now() < endMs; await delay(5)) {
      signal?.throwIfAborted();
      // A shell and setpriv exit with 127 if they cannot find the program.
      if (child.pid === undefined || child.exitCode === 127)
        throw new LaunchError("EXITED", dir, "it is not installed", "run: apt-get install openvswitch-switch");
      const end = child.exitCode ?? child.signalCode;
      if (end !== null) throw new LaunchError("EXITED", dir, reason() || `it exited with ${end}`, seeLog);
      if (await call(socketDialer(), { kind: "unix", path: this.socket }, "list_dbs", [], 1_000).catch(() => false))
        return;
    }
    throw new LaunchError("SILENT", dir, `it has not answered for ${START_MS / 1000} s`, seeLog);
  }

  /** Returns a function that reads what was appended to a file after this call. */
  #tail(name: string): () => string {
    const before = this.#read(name).length;
    return () => this.#read(name).slice(before);
  }

  #read(name: string): string {
    const path = join(this.#options.dir, name);
    return existsSync(path) ? readFileSync(path, "utf8") : "";
  }

  /** Returns the log of all its runs. */
  log(): string {
    return this.#read("log");
  }

  /** Returns what `ovs-appctl` prints for these words. Rejects if the server refuses them, or after `limitMs`. Default: 15 s. */
  async command([name = "", ...args]: readonly string[], limitMs: number = COMMAND_MS): Promise<string> {
    return String(await call(socketDialer(), { kind: "unix", path: this.control }, name, args, limitMs));
  }

  /** Sends SIGSTOP: the kernel still accepts connections, and the server answers nothing. */
  pause(): void {
    this.#isPaused = true;
    this.#child?.kill("SIGSTOP");
  }

  /** Undoes {@link pause}. */
  resume(): void {
    this.#isPaused = false;
    this.#child?.kill("SIGCONT");
  }

  /** Sends a signal, and waits until the process has exited. With neither signal does a leader hand over. */
  kill(signal: "SIGKILL" | "SIGTERM" = "SIGKILL"): Promise<void> {
    return this.#end((child) => child.kill(signal) && child.kill("SIGCONT"));
  }

  /** Ends it gracefully: a leader hands over first (`ovs-appctl exit`). A paused server is killed. */
  stop(): Promise<void> {
    if (this.isPaused) return this.kill();
    return this.#end((child) => this.command(["exit"]).catch(() => child.kill("SIGKILL")));
  }

  async #end(how: (child: ChildProcess) => unknown): Promise<void> {
    const child = this.#child;
    if (child === undefined || !this.isRunning) return;
    const exited = new Promise((resolve) => child.once("exit", resolve));
    const timer = setTimeout(() => child.kill("SIGKILL"), COMMAND_MS);
    how(child);
    await exited;
    clearTimeout(timer);
  }
}
