/**
 * Runs commands locally, in a pod or over ssh, with limits on time and output.
 * @module
 */
export type { KubectlOptions, SshOptions } from "./command-line.ts";
export type { Surroundings } from "./edge/execute.ts";
export { joiningRunner } from "./edge/joining.ts";
export { kubectlRunner, localRunner, sshRunner, sudoRunner } from "./edge/runners.ts";
export { RunnerError, type RunnerErrorCode } from "./error.ts";
export { failureOf, type RunFailure } from "./failure.ts";
export type { Runner, RunOptions, RunResult } from "./types.ts";
