/** Runs the deprecated commands `ovn-ha`, `ovn-backup`, `quorum-sim` and `ovsdb-types`, by translating their arguments into those of `ovnha`. */
import { Command, CommanderError, Option } from "commander";
import { runOvnha } from "../program.ts";
import { quoted } from "../site/site.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { wrap } from "../terminal/wrap.ts";
import { OVN_BACKUP } from "./ovn-backup.ts";
import { OVN_HA } from "./ovn-ha.ts";
import { QUORUM_SIM } from "./quorum-sim.ts";
import { type Call, consumed, type Exits, type Flags, type OldProgram, operands, unchanged } from "./rules.ts";

const OVSDB_TYPES: OldProgram = {
  to: "types",
  exits: { 64: 2, 3: 1 },
  commands: {
    "": {
      to: "types",
      operands: "<remote|file>",
      // A file that cannot be used was the fault of the file, and not wrong usage.
      exits: ({ operands: [source = ""] }) => (/^p?(tcp|ssl|unix):|^cid:/.test(source) ? {} : { 64: 1 }),
      flags: unchanged("--db <name>", "--docs", "--import-from <module>"),
    },
  },
};

export type OldName = "ovn-ha" | "ovn-backup" | "quorum-sim" | "ovsdb-types";

const PROGRAMS: Readonly<Record<OldName, OldProgram>> = {
  "ovn-ha": OVN_HA,
  "ovn-backup": OVN_BACKUP,
  "quorum-sim": QUORUM_SIM,
  "ovsdb-types": OVSDB_TYPES,
};

type Translation = { readonly args: readonly string[]; readonly exits: Exits; readonly acts?: boolean };

const ABOUT: Flags = { "-h, --help": consumed, "-V, --version": consumed };

const wordsOf = (text: string): string[] => text.split(" ").filter((word) => word !== "");

/**
 * Returns the arguments of `ovnha` for an old command line, and how its exit codes are mapped back.
 * @throws UsageError that names the replacement, if there is no equivalent
 * @deprecated Use `ovnha`.
 */
export function translate(
  name: OldName,
  given: readonly string[],
  { environment, ask }: Pick<Terminal, "environment" | "ask">,
): Translation {
  const program = PROGRAMS[name];
  const args = given[0] === "help" && name !== "ovsdb-types" ? [...given.slice(1), "--help"] : given;
  const found = Object.entries(program.commands).find(([key]) => wordsOf(key).every((word, at) => args[at] === word));
  const [key = "", command] = found ?? [];
  const to = wordsOf((command ?? program).to);
  const { used, rest, unknown } = parse({ ...ABOUT, ...command?.flags }, args.slice(wordsOf(key).length));
  const all = (flag: string): string[] => used.filter((use) => use.flag === flag).map(({ value }) => value);
  const has = (flag: string): boolean => all(flag).length > 0;
  if (has("--version")) return { args: ["--version"], exits: program.exits };
  if (has("--help")) return { args: [...to, "--help"], exits: program.exits };

  const help = `see "${["ovnha", ...to, "--help"].join(" ")}"`;
  if (command === undefined)
    throw new UsageError(
      `missing or unknown command. Use one of ${Object.keys(program.commands).join(", ")}, or ${help}`,
    );
  if (unknown !== undefined) throw new UsageError(`there is no option ${unknown}; for the new options, ${help}`);
  const declared = wordsOf(command.operands ?? "");
  const least = declared.filter((word) => word.startsWith("<")).length;
  if (rest.length < least || (rest.length > declared.length && !declared.some((word) => word.includes("..."))))
    throw new UsageError(
      `wrong number of arguments. Use ${wordsOf(`${name} ${key} [options] ${declared.join(" ")}`).join(" ")}, or ${help}`,
    );

  const options = used.flatMap(({ translated }) => translated());
  const last = (flag: string): string | undefined => all(flag).at(-1);
  const call: Call = { operands: operands(rest), all, has, last, environment, canAsk: ask !== undefined };
  // The options come last, because some of the new ones take every word that follows.
  return {
    args: [...(command.begin?.(call, to) ?? [...to, ...call.operands]), ...options],
    exits: { ...program.exits, ...command.exits?.(call) },
    acts: has("--execute"),
  };
}

type Use = { readonly flag: string; readonly value: string; readonly translated: () => readonly string[] };

/** Reads the flags with the parser that the old commands had. */
function parse(flags: Flags, args: readonly string[]): { used: Use[]; rest: string[]; unknown: string | undefined } {
  const parser = new Command()
    .helpOption(false)
    .exitOverride()
    .configureOutput({ outputError: () => {} });
  const used: Use[] = [];
  for (const [declaration, rule] of Object.entries(flags)) {
    const declared = new Option(declaration);
    const flag = `--${declared.name()}`;
    parser.addOption(declared).on(`option:${declared.name()}`, (text?: string | null) => {
      const value = text ?? "";
      used.push({ flag, value, translated: () => rule(value, flag) });
    });
  }
  const { operands: rest, unknown } = parser.parseOptions([...args]);
  return { used, rest, unknown: unknown[0] };
}

/**
 * Runs an old command line, prints its new form on standard error, and returns the exit code that the old command had.
 * @deprecated Use `ovnha`.
 */
export async function runDeprecated(name: OldName, given: readonly string[], terminal: Terminal): Promise<number> {
  let translation: Translation;
  try {
    translation = translate(name, given, terminal);
  } catch (error) {
    if (!(error instanceof Error) || !("code" in error)) throw error;
    const message = error instanceof CommanderError ? error.message.replace(/^error: /, "") : error.message;
    terminal.err(wrap(terminal, `${name} is deprecated, and nothing was done: ${message}\n`));
    return PROGRAMS[name].exits[EXIT.usage] ?? EXIT.usage;
  }
  const { args, exits, acts = false } = translation;
  terminal.err(`${name} is deprecated; use: ovnha ${args.map(quoted).join(" ")}\n`);
  let outcome = "";
  const onOutcome = (word: string): void => {
    outcome = word;
  };
  // A copy would freeze the size of the terminal, which is read through getters.
  const code = await runOvnha(
    args,
    Object.assign(terminal, { onOutcome, isDeprecated: true, mustNotStartPods: !acts }),
  );
  return exits[`${code} ${outcome}`] ?? exits[code] ?? code;
}
