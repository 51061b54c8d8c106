/** The parts of the tables that translate the command lines of the four deprecated commands into those of `ovnha`. */
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** Returns the new arguments for one use of an old flag. `value` is empty if the flag has none. */
export type Rule = (value: string, flag: string) => readonly string[];

/** The rules by the old declarations of the flags, such as `-m, --members <file>`. */
export type Flags = Readonly<Record<string, Rule>>;

/** An old command line. Flags are named by their long forms. */
export type Call = Pick<Terminal, "environment"> & {
  readonly operands: readonly string[];
  readonly has: (flag: string) => boolean;
  readonly all: (flag: string) => readonly string[];
  readonly last: (flag: string) => string | undefined;
  /** There is a terminal to ask on. */
  readonly canAsk: boolean;
};

/** The old exit codes by the new ones. A key such as `2 permanent` also names an outcome, and comes first. */
export type Exits = Readonly<Record<string, number>>;

export type OldCommand = {
  /** The words of the new command. */
  readonly to: string;
  /** The old declaration, such as `<database> [members...]`. */
  readonly operands?: string;
  readonly flags: Flags;
  /** Returns the new command with its operands, and the options that depend on several flags. Default: the old operands. */
  readonly begin?: (call: Call, to: readonly string[]) => readonly string[];
  /** In addition to those of the program. */
  readonly exits?: (call: Call) => Exits;
};

export type OldProgram = {
  /** The words of the group of commands that replaces it. */
  readonly to: string;
  /** By their words. A program without commands has the key "". */
  readonly commands: Readonly<Record<string, OldCommand>>;
  readonly exits: Exits;
};

/** Ends the translation. `instead` names the replacement. */
export function refuse(what: string, instead: string): never {
  throw new UsageError(`${what} is not supported; ${instead}`);
}

/** An option with its value; nothing if the value is undefined. A value that begins with a dash must not become an option. */
export function option(flag: string, value: string | undefined): string[] {
  if (value === undefined) return [];
  return value.startsWith("-") ? [`${flag}=${value}`] : [flag, value];
}

/** Operands that begin with a dash would become options of the new command, such as `--yes`. */
export function operands(words: readonly string[]): readonly string[] {
  const dashed = words.find((word) => word.startsWith("-"));
  return dashed === undefined ? words : refuse(dashed, `if it is a file, write ./${dashed}`);
}

/** A flag without a value that is still there. */
export const kept: Rule = (_value, flag) => [flag];

/** A flag with a value that is still there. */
export const same: Rule = (value, flag) => option(flag, value);

/** The command's `begin` or `exits` reads the flag, or the new command does not need it. */
export const consumed: Rule = () => [];

export function renamed(flag: string): Rule {
  return (value) => option(flag, value);
}

export function becomes(...args: readonly string[]): Rule {
  return () => args;
}

/** A number of seconds gets its unit. */
export const seconds: Rule = (value, flag) => option(flag, /^[\d.]+$/.test(value) ? `${Number(value)}s` : value);

export function gone(instead: string): Rule {
  return (_value, flag) => refuse(flag, instead);
}

/** Only the listed values have an equivalent. */
export function byValue(values: Readonly<Record<string, readonly string[]>>, instead: string): Rule {
  return (value, flag) =>
    (Object.hasOwn(values, value) ? values[value] : undefined) ?? refuse(`${flag} ${value}`, instead);
}

/** A setting that is now fixed at its old default. */
export function fixed(value: string): Rule {
  return byValue({ [value]: [] }, `leave it out, because ovnha has no such setting`);
}

export function inSiteFile(key: string): Rule {
  return gone(`create a site file with "ovnha init", set ${key} in it, and pass it to ovnha with --site`);
}

/** Keeps each of these flags. */
export function unchanged(...declarations: readonly string[]): Flags {
  return Object.fromEntries(declarations.map((text) => [text, text.includes("<") ? same : kept]));
}

export const JSON_FLAG: Flags = unchanged("--json");

export const TLS: Flags = {
  "-C, --ca-cert <file>": inSiteFile("tls.ca"),
  "-c, --certificate <file>": inSiteFile("tls.certificate"),
  "-p, --private-key <file>": inSiteFile("tls.key"),
};

export function format(markdown: Readonly<Record<string, readonly string[]>> = {}): Rule {
  return byValue({ text: [], json: ["--json"], ...markdown }, 'use --json, or "ovnha runbook --markdown"');
}

/** The old commands preferred the variables to any other description of the cluster, and `ovnha` does not. */
export function remotes({ last, environment }: Call): { nb: string | undefined; sb: string | undefined } {
  return {
    nb: last("--nb") ?? (environment["OVN_NB_DB"] || undefined),
    sb: last("--sb") ?? (environment["OVN_SB_DB"] || undefined),
  };
}
