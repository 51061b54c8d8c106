/** The safety options of the runners. */
import { checkSafetyOptions, type SafetyRules } from "@ovnha/client/util/safety-options";
import { RunnerError } from "./error.ts";
import type { RunOptions } from "./types.ts";

/** Without one of these options, kubectl would use another cluster or namespace. */
export const KUBERNETES_PLACE: SafetyRules = {
  options: { context: "string", kubeconfig: "string", namespace: "string" },
};

export function argumentError(message: string): RunnerError {
  return new RunnerError("BAD_ARGUMENT", message);
}

/** Refuses a dry run of a command that can write. */
export function checkRunOptions(options: RunOptions | undefined): void {
  checkSafetyOptions("run", options, { writes: options?.readsOnly !== true }, argumentError);
}
