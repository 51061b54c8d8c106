/** Runs a temporary ovsdb-server with one database file in a folder of its own. */
import { readFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { formatDuration } from "@ovnha/client/util/quantities";
import { localRunner, type Runner, RunnerError } from "@ovnha/runner";
import { BackupError } from "../../error.ts";
import { RowSession } from "../../take/edge/row-session.ts";

export type ScratchOptions = {
  /** The folder for sockets and the log. The caller removes it. */
  readonly folder: string;
  readonly file: string;
  readonly database: string;
  /** Default: `ovsdb-server`. */
  readonly command?: string | undefined;
  /** Limit for the server to serve the database, in ms. */
  readonly startMs: number;
  readonly signal?: AbortSignal | undefined;
};

const POLL_MS = 20;
/** Limit for the runner. Disposal ends the server much earlier. */
const LIFE_MS = 86_400_000;
/** Notes the process id in `$0`, and makes the server the first process that the kernel kills for lack of memory (proc(5)). */
const EXPENDABLE = 'echo $$ >"$0"; { echo 1000 >/proc/self/oom_score_adj; } 2>/dev/null; exec "$@"';

/** Returns the version of ovsdb-server. Undefined: it is not installed. */
export async function scratchVersion(
  command = "ovsdb-server",
  runner: Runner = localRunner(),
  signal?: AbortSignal,
): Promise<string | undefined> {
  try {
    const { stdout } = await runner.run(command, ["--version"], signal === undefined ? {} : { signal });
    return /\(Open vSwitch\) (\S+)/.exec(stdout)?.[1];
  } catch (error) {
    if (error instanceof RunnerError && error.code === "NOT_FOUND") return undefined;
    throw error;
  }
}

/** Returns a command prefix that makes the kernel end the server when this process ends (prctl(2), PR_SET_PDEATHSIG). */
async function withParent(signal: AbortSignal | undefined): Promise<readonly string[]> {
  const prefix = ["setpriv", "--pdeathsig", "KILL"];
  const works = localRunner().run("setpriv", ["--pdeathsig", "KILL", "true"], signal === undefined ? {} : { signal });
  return works.then(
    ({ exitCode }) => (exitCode === 0 ? prefix : []),
    () => [],
  );
}

export class ScratchServer implements AsyncDisposable {
  readonly socket: string;
  readonly #log: string;
  readonly #pidFile: string;
  readonly #stop = new AbortController();
  readonly #ended: Promise<string>;
  #end: string | undefined;

  private constructor({ folder, file, command = "ovsdb-server" }: ScratchOptions, prefix: readonly string[]) {
    this.socket = join(folder, "db.sock");
    this.#log = join(folder, "log");
    this.#pidFile = join(folder, "pid");
    const args = [
      file,
      `--remote=punix:${this.socket}`,
      `--unixctl=${join(folder, "ctl")}`,
      `--log-file=${this.#log}`,
      "--no-chdir",
      "-vconsole:off",
      "-vsyslog:off",
      "-vfile:info",
    ];
    const [first = command, ...rest] = [...prefix, "/bin/sh", "-c", EXPENDABLE, this.#pidFile, command, ...args];
    const running = localRunner().run(first, rest, { timeoutMs: LIFE_MS, signal: this.#stop.signal });
    this.#ended = running.then(
      ({ exitCode, signal, stderr }) => `the process exited (${signal ?? `code ${exitCode}`}): ${stderr.trim()}`,
      (error: unknown) => (error as Error).message,
    );
    void this.#ended.then((end) => {
      this.#end = end;
    });
  }

  /** Starts the server. {@link serving} waits until it serves the database. */
  static async start(options: ScratchOptions): Promise<ScratchServer> {
    return new ScratchServer(options, await withParent(options.signal));
  }

  /** Returns a session when the server serves the database. @throws BackupError `TOOL_FAILED`, `LIMIT`, `ABORTED` */
  async serving({ database, startMs, signal }: ScratchOptions): Promise<RowSession> {
    const endMs = performance.now() + startMs;
    for (let last = "the server is not responding"; ;) {
      if (this.#end !== undefined)
        throw new BackupError(
          "TOOL_FAILED",
          `the temporary ovsdb-server failed to start with the backup: ${this.#end}\n${await this.#tail()}`,
        );
      if (signal?.aborted) throw new BackupError("ABORTED", "the restore test was canceled", { cause: signal.reason });
      if (performance.now() > endMs)
        throw new BackupError(
          "LIMIT",
          `the temporary ovsdb-server did not load the backup within ${formatDuration(startMs)}: ${last}\n${await this.#tail()}`,
        );
      const session = new RowSession(`unix:${this.socket}`, { connectMs: 30_000, signal });
      try {
        const row = await session.serverRow(database);
        if (row.connected && row.leader && row.hasSchema) return session;
        last = "the database is not ready yet";
      } catch (error) {
        last = (error as Error).message;
      }
      // If the signal has closed the session, the next round of the loop ends.
      await session.session.close();
      await delay(POLL_MS);
    }
  }

  /** Ends the server at once. It would not act on SIGTERM while it loads a file or makes a reply. */
  kill(): void {
    if (this.#end !== undefined) return;
    this.#stop.abort();
    try {
      const pid = Number(readFileSync(this.#pidFile, "utf8"));
      if (pid > 0) process.kill(pid, "SIGKILL");
    } catch {
      // It has not started yet, or has ended.
    }
  }

  async #tail(): Promise<string> {
    return (await readFile(this.#log, "utf8").catch(() => "")).slice(-2_000);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#ended;
  }
}
