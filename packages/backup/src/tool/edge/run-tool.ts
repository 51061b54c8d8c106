/** Runs ovsdb-tool, and turns its failures into errors. */
import { localRunner, type Runner, RunnerError, type RunResult } from "@ovnha/runner";
import { BackupError } from "../../error.ts";
import type { CallOptions, ToolOptions, ToolVersion } from "./types.ts";

const TIMEOUT_MS = 600_000;
const OUTPUT_BYTES_MAX = 256 * 2 ** 20;
const INSTALL =
  "install Open vSwitch (on Debian: openvswitch-common), set `command` to the path of ovsdb-tool, or use the native engine";

export class ToolRunner {
  readonly runner: Runner;
  readonly #command: string;
  readonly #timeoutMs: number;
  readonly #outputBytesMax: number;
  #version: ToolVersion | undefined;

  constructor(options: ToolOptions) {
    this.runner = options.runner ?? localRunner();
    this.#command = options.command ?? "ovsdb-tool";
    this.#timeoutMs = options.timeoutMs ?? TIMEOUT_MS;
    this.#outputBytesMax = options.outputBytesMax ?? OUTPUT_BYTES_MAX;
  }

  /**
   * Returns the result for any exit status. The first call asks for the version, because another program, such as `true`, would
   * look like ovsdb-tool without findings.
   *
   * @throws BackupError `NO_TOOL`, `LIMIT`, `ABORTED`, `TOOL_FAILED`
   */
  async attempt(args: readonly string[], options: CallOptions = {}): Promise<RunResult> {
    await this.version(options);
    return this.#run(this.#command, args, options);
  }

  /** Returns the output without the final line feed. @throws BackupError `TOOL_FAILED` if the exit status is not 0 */
  async text(args: readonly string[], options: CallOptions = {}): Promise<string> {
    return this.#textOf(args, await this.attempt(args, options));
  }

  #textOf(args: readonly string[], result: RunResult): string {
    if (result.exitCode !== 0) throw this.failed(args, result);
    return result.stdout.replace(/\n$/, "");
  }

  /** Returns true for exit status 0, and false for 2. Any other status is an error. */
  async question(args: readonly string[], options: CallOptions = {}): Promise<boolean> {
    const result = await this.attempt(args, options);
    if (result.exitCode === 0) return true;
    if (result.exitCode === 2 && result.stderr === "") return false;
    throw this.failed(args, result);
  }

  failed(args: readonly string[], result: RunResult, remedy?: string): BackupError {
    const [subcommand = ""] = args.filter((arg) => !arg.startsWith("-"));
    const end =
      result.exitCode === undefined ? `was killed by ${result.signal}` : `failed with exit status ${result.exitCode}`;
    const option = /unrecognized option '(--[a-z-]+)/.exec(result.stderr)?.[1];
    if (option !== undefined)
      return new BackupError("UNSUPPORTED", `the installed ovsdb-tool ${subcommand} does not support ${option}`, {
        remedy: NEWER,
      });
    const said = result.stderr.replace(/^ovsdb-tool: /gm, "").trim() || result.stdout.trim() || "no message";
    return new BackupError("TOOL_FAILED", `ovsdb-tool ${subcommand} ${end}: ${said.slice(0, 2_000)}`, { remedy });
  }

  /** Runs another program in the same place: `test`, `ln`, `rm`. */
  async other(command: string, args: readonly string[]): Promise<RunResult> {
    return this.#run(command, args, {});
  }

  async version(options: CallOptions = {}): Promise<ToolVersion> {
    this.#version ??= await this.#askVersion(options);
    return this.#version;
  }

  /** @throws BackupError `UNSUPPORTED` if the program that is installed has no such subcommand. */
  async needs(subcommand: string, options: CallOptions = {}): Promise<void> {
    const { version, commands } = await this.version(options);
    if (commands.has(subcommand)) return;
    throw new BackupError("UNSUPPORTED", `ovsdb-tool ${version} does not support ${subcommand}`, {
      remedy: KUBE_OVN.has(subcommand) ? "use Kube-OVN's build of ovsdb-tool" : NEWER,
    });
  }

  async #askVersion(options: CallOptions): Promise<ToolVersion> {
    const ask = async (args: readonly string[]): Promise<string> =>
      this.#textOf(args, await this.#run(this.#command, args, options));
    const about = await ask(["--version"]);
    const version = /\(Open vSwitch\) (\S+)/.exec(about)?.[1];
    if (version === undefined)
      throw new BackupError(
        "TOOL_FAILED",
        `${this.#command} is not ovsdb-tool: with --version it prints ${JSON.stringify(about.slice(0, 200))}`,
        { remedy: "set `command` to the path of ovsdb-tool" },
      );
    const list = await ask(["list-commands"]);
    const commands = new Set([...list.matchAll(/^ {2}([a-z][a-z-]*)/gm)].map(([, name = ""]) => name));
    return { version, commands };
  }

  async #run(command: string, args: readonly string[], { signal }: CallOptions): Promise<RunResult> {
    try {
      return await this.runner.run(command, args, {
        timeoutMs: this.#timeoutMs,
        outputBytesMax: this.#outputBytesMax,
        // If the command is a script, its children must end with it.
        ownGroup: true,
        signal,
      });
    } catch (cause) {
      if (!(cause instanceof RunnerError)) throw cause;
      throw this.#broken(command, cause);
    }
  }

  #broken(command: string, cause: RunnerError): BackupError {
    const place = this.runner.name === "local" ? "" : ` (${this.runner.name})`;
    switch (cause.code) {
      case "NOT_FOUND":
        return new BackupError("NO_TOOL", `${command} is not installed${place}`, { cause, remedy: INSTALL });
      case "CANCELED":
        return new BackupError("ABORTED", `${command}${place} was canceled`, { cause });
      case "TIMED_OUT":
        return new BackupError("LIMIT", `${command}${place}: ${cause.message}`, { cause, remedy: "raise timeoutMs" });
      case "TOO_MUCH_OUTPUT":
        return new BackupError("LIMIT", `${command}${place}: ${cause.message}`, {
          cause,
          remedy: "raise outputBytesMax",
        });
      case "BAD_ARGUMENT":
        return new BackupError("ARGUMENT", cause.message, { cause });
      default:
        return new BackupError("TOOL_FAILED", `${command}${place}: ${cause.message}`, { cause });
    }
  }
}

const NEWER = "use a newer Open vSwitch, or the native engine";
const KUBE_OVN = new Set(["fix-cluster", "db-raft-header", "rejoin-cluster"]);
