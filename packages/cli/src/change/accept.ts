/** `--accept WARNING` of the commands that pass the gate. */
import { ClusterError } from "@ovnha/cluster/core";
import { checkAccepted } from "@ovnha/operations/internal";
import { type Command, InvalidArgumentError } from "commander";
import { riskName } from "../terminal/risk.ts";

/** Adds the option. A wrong name is refused before any member is asked. */
export function addAcceptOption(command: Command): Command {
  const about = "proceed despite the warning with this code";
  return command.option("--accept <warning>", about, (text: string, before: readonly string[] | undefined) => {
    const name = riskName(text);
    try {
      checkAccepted([name]);
    } catch (error) {
      throw error instanceof ClusterError ? new InvalidArgumentError(error.message) : error;
    }
    return [...(before ?? []), name];
  });
}
