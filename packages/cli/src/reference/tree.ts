/** The complete definition of the command line, as data: for shell completion and for the reference page. */
import type { Argument, Command, Option } from "commander";

export type CommandNode = {
  /** Without the program's name: `["backup", "take"]`. */
  readonly path: readonly string[];
  readonly summary: string;
  readonly usage: string;
  readonly arguments: readonly { readonly name: string; readonly about: string }[];
  readonly options: readonly OptionNode[];
  readonly commands: readonly CommandNode[];
};

export type OptionNode = {
  /** As in the help: `--seed <n>`. */
  readonly flags: string;
  readonly long: string;
  readonly about: string;
  /** As people write it. */
  readonly usually: string | undefined;
  readonly takesValue: boolean;
  /** The value is a path. */
  readonly takesFile: boolean;
};

/** Reads a command, and all commands below it. */
export function treeOf(command: Command, path: readonly string[] = []): CommandNode {
  const help = command.createHelp();
  return {
    path,
    summary: command.description(),
    usage: help.commandUsage(command),
    arguments: command.registeredArguments.map((argument) => ({
      name: argumentName(argument),
      about: argument.description,
    })),
    options: command.options.filter(({ hidden }) => !hidden).map(optionOf),
    commands: command.commands.map((child) => treeOf(child, [...path, child.name()])),
  };
}

function argumentName(argument: Argument): string {
  const name = `${argument.name()}${argument.variadic ? "..." : ""}`;
  return argument.required ? `<${name}>` : `[${name}]`;
}

function optionOf(option: Option): OptionNode {
  const { flags, long, description, defaultValue, defaultValueDescription } = option;
  const usually = defaultValueDescription ?? (defaultValue === undefined ? undefined : String(defaultValue));
  return {
    flags,
    long: long ?? flags,
    about: description,
    usually,
    takesValue: option.required || option.optional,
    takesFile: /[<[](?:file|files|dir|directory|folder|socket|path)(?:\.\.\.)?[>\]]/.test(flags),
  };
}

/** Every command that does something, in the order of the help. */
export function leavesOf(node: CommandNode): CommandNode[] {
  return node.commands.length === 0 ? [node] : node.commands.flatMap(leavesOf);
}
