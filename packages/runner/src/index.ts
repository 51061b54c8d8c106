/** `@ovnha/runner`: runs commands on this machine, in a pod, or on another host, with limits on time and output. */
export {
  type CommandLine,
  type KubectlOptions,
  kubectlLine,
  quote,
  type SshOptions,
  sshLine,
} from "./command-line.ts";
export type { Surroundings } from "./edge/execute.ts";
export { joiningRunner } from "./edge/joining.ts";
export { ownClock } from "./edge/own-clock.ts";
export { kubectlRunner, localRunner, sshRunner, sudoRunner } from "./edge/runners.ts";
export { RunnerError, type RunnerErrorCode } from "./error.ts";
export { failureOf, type RunFailure, signalOf } from "./failure.ts";
export type { Runner, RunOptions, RunResult } from "./types.ts";
