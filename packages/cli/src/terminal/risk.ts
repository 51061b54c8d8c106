/** `--accept RISK`: goes on although a named risk was found. */
import { type Command, InvalidArgumentError } from "commander";

export type RiskFlags = { readonly accept?: readonly string[] };

/** Risks are written as in messages, `STILL_ALIVE`, or as `still-alive`. */
export function riskName(code: string): string {
  return code.toLowerCase().replaceAll("_", "-");
}

/** `risks`: the names, each with what is accepted, for the help. */
export function addRiskOption(command: Command, about: string, risks: readonly string[]): Command {
  return command.option("--accept <risk>", about, (text: string, before: readonly string[] | undefined) => {
    const name = riskName(text);
    if (risks.includes(name)) return [...(before ?? []), name];
    throw new InvalidArgumentError(`Unknown risk. Choose from: ${risks.join(", ")}.`);
  });
}
