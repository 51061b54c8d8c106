/** The command that an answer ends with. */
import { quote } from "@ovnha/runner/internal";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";

/** Prints `purpose` and an `ovnha sim` command, with its arguments quoted for a shell. */
export function printNext(terminal: Terminal, purpose: string, args: readonly (string | number)[]): void {
  print(terminal, `\n${purpose}:\n  ovnha sim ${args.map((arg) => quote(String(arg))).join(" ")}\n`);
}
