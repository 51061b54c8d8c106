/** A cluster of three whose members do what a fake runner is told, and a clock that moves with each observation. */
import { HOST_SCRIPT } from "@ovnha/backup/internal";
import type { Observation } from "@ovnha/cluster/core";
import type { Runner, RunOptions, RunResult } from "@ovnha/runner";
import { SampleCluster, nameOf, AT_MS } from "@ovnha/testkit/sample-cluster";
import type { ExecuteOptions } from "../../src/index.ts";
import { SITE } from "./planned.ts";

export const LOOK_MS = 1_000;

type Run = (member: string, program: string, args: readonly string[], options: RunOptions) => unknown;

export class World {
  leader = 1;
  readonly down = new Set<number>();
  /** The commands in their order, each with its member. */
  readonly commands: string[] = [];
  looks = 0;
  /** Called before each observation, which it may change. */
  onLook: ((look: number) => void) | undefined;
  /** What a command does; undefined ends with 0. */
  onRun: Run = () => undefined;
  /** What is different from a healthy cluster. */
  edit: (built: SampleCluster) => unknown = () => undefined;

  readonly observe = async (): Promise<Observation> => {
    this.looks++;
    this.onLook?.(this.looks);
    const built = new SampleCluster(3, this.leader);
    for (const index of this.down) built.kill(index);
    this.edit(built);
    return built.observation(AT_MS + this.looks * LOOK_MS);
  };

  readonly runners: Readonly<Record<string, Runner>> = Object.fromEntries(
    [1, 2, 3].map(nameOf).map((name) => [name, { name, run: (...line) => this.#run(name, ...line) }]),
  );

  /** For `execute`, with an operation lock that is never lost. */
  get options(): ExecuteOptions {
    const lock = { signal: new AbortController().signal };
    return { site: SITE, runners: this.runners, observe: this.observe, lock, pollMs: 10 };
  }

  async #run(at: string, program: string, args: readonly string[], options: RunOptions = {}): Promise<RunResult> {
    const answer = (stdout: string, exitCode = 0): RunResult => ({
      exitCode,
      signal: undefined,
      stdout,
      stderr: exitCode === 0 ? "" : "No such file or directory",
      durationMs: 0,
    });
    // Files are moved with the rights of an ordinary user, and none exists yet when a command would make it.
    if (args.some((word) => word.startsWith("id -u "))) return answer("1000\n");
    if (args.includes("stat")) return answer("", 1);
    const isMove = args[1] === HOST_SCRIPT;
    this.commands.push(`${at}: ${(isMove ? ["mv", ...args.slice(4, 6)] : [program, ...args]).join(" ")}`);
    const result = (await this.onRun(at, program, args, options)) as Partial<RunResult> | undefined;
    return { ...answer(isMove ? "moved\n" : ""), ...result };
  }
}
