/** The shape of a command: one entry in the table of `commands.ts`, and one file that defines its options and its action. */
import type { Command } from "commander";
import type { Terminal } from "./terminal/terminal.ts";

export type CommandContext = {
  readonly terminal: Terminal;
  /** Sets the exit code. */
  readonly end: (code: number) => void;
  /** What follows `--` on the command line; undefined without `--`. */
  readonly rest: readonly string[] | undefined;
  /** Loads all commands. */
  readonly definition: () => Promise<Command>;
};

/** A command file exports `define`, which gives the command its arguments, options and action. */
export type CommandModule = { readonly define: (command: Command, context: CommandContext) => void };

export type CommandEntry = {
  readonly name: string;
  /** One line, without a full stop. */
  readonly summary: string;
  /** The heading under which the help lists the command. Default: "Commands". */
  readonly task?: string;
  /**
   * What progress shows while the command, or one of the group, is silent. A command that serves, reads standard input or runs
   * the user's program has none, and shows progress only where it asks for that.
   */
  readonly work?: string;
} & (
  | { readonly load: () => Promise<CommandModule> }
  /** A group has commands and no action. */
  | { readonly commands: readonly CommandEntry[] }
);
