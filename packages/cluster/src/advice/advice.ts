/** Advice as data. Code selects and checks sentences by their fields, and renders the text last. */
import { shellWord } from "@ovnha/client/util/shell-word";

/** A command of `ovnha`, without the options that select the site. */
export interface AdvisedCommand {
  /** For example, `recover` or `backup take`. */
  readonly name: string;
  /** Unquoted words. A word in capitals, such as `MEMBER`, is a placeholder that the operator replaces. */
  readonly args: readonly string[];
}

/** One part of a remedy. A part that may be left out, or replaced by a refusal, must be a whole sentence. */
export interface Advice {
  /** Contains `{command}` where the command belongs. */
  readonly text: string;
  readonly command?: AdvisedCommand | undefined;
  /**
   * `site-file`: the operator has to edit the site file. `earlier-steps`: the command is a later step of a procedure, so its
   * planner may still refuse it. `no-backup`: the last resort, for an operator who has no backup.
   */
  readonly needs?: "site-file" | "earlier-steps" | "no-backup" | undefined;
  /** The refused command that this part replaces. */
  readonly insteadOf?: AdvisedCommand | undefined;
  /** Marks a warning, and names what is lost if the operator ignores it. */
  readonly protects?: "data" | "traffic" | undefined;
}

/** Advice as the source code writes it. A string is a part that has only a text. */
export type Sentences = string | Advice | readonly Sentences[];

/** The remedy of a notice or of a plan's blocker. */
export type Advised = { readonly remedy: string; readonly advice: readonly Advice[] };

/** Returns an `ovnha` command. */
export function ovnha(name: string, ...args: readonly string[]): AdvisedCommand {
  return { name, args };
}

const GROUPS: readonly string[] = ["backup", "file", "sim"];

/** Returns the command in a list of words, such as that of a notice. Returns undefined for another program. */
export function commandOfWords([program, ...words]: readonly string[]): AdvisedCommand | undefined {
  if (program !== "ovnha") return undefined;
  const length = GROUPS.includes(words[0] ?? "") ? 2 : 1;
  return { name: words.slice(0, length).join(" "), args: words.slice(length) };
}

/** Returns the parts as a flat list, without empty strings. */
export function partsOf(sentences: Sentences): Advice[] {
  if (typeof sentences === "string") return sentences === "" ? [] : [{ text: sentences }];
  return "text" in sentences ? [sentences] : sentences.flatMap(partsOf);
}

/** Returns a command as a line for a shell. */
export function commandLine({ name, args }: AdvisedCommand): string {
  return ["ovnha", name, ...args.map(shellWord)].join(" ");
}

/** Returns advice as text. `lineOf` can add the user's options to each command. */
export function renderAdvice(sentences: Sentences, lineOf: (command: AdvisedCommand) => string = commandLine): string {
  return partsOf(sentences)
    .map(({ text, command }) =>
      command === undefined ? text : text.replace("{command}", () => `\`${lineOf(command)}\``),
    )
    .join(" ");
}

/** Returns the fields of a notice or a blocker: the remedy as text and as data. */
export function advised(sentences: Sentences): Advised {
  return { remedy: renderAdvice(sentences), advice: partsOf(sentences) };
}

/** Returns the fields of a finding's remedy: the same as {@link advised}, under the names that findings use. */
export function remedyText(sentences: Sentences): { readonly text: string; readonly advice: readonly Advice[] } {
  return { text: renderAdvice(sentences), advice: partsOf(sentences) };
}

type WithAdvice = { readonly advice?: readonly Advice[] | undefined };

/** A finding, a notice or a blocker. */
export type WithRemedy = WithAdvice & {
  readonly remedy?: string | (WithAdvice & { readonly text: string }) | undefined;
};

/** Returns the parts of a remedy. If a program has set only the text, or has replaced it, that text is the only part. */
export function adviceOf({ remedy = "", advice }: WithRemedy): readonly Advice[] {
  if (typeof remedy !== "string") return adviceOf({ remedy: remedy.text, advice: remedy.advice });
  return advice !== undefined && renderAdvice(advice) === remedy ? advice : partsOf(remedy);
}

/** Returns whether a remedy recommends one of the named commands. */
export function recommends(item: WithRemedy, ...names: readonly string[]): boolean {
  return adviceOf(item).some(({ command }) => command !== undefined && names.includes(command.name));
}

/** Returns a remedy without the parts that recommend a command, so that the command does not recommend itself. */
export function adviceWithout(item: WithRemedy, name: string): Advice[] {
  return adviceOf(item).filter(({ command }) => command?.name !== name);
}

/** Returns a remedy for a user who has no site file, such as one who pastes text or passes addresses. */
export function withoutSiteFile(item: WithRemedy): Advice[] {
  return adviceOf(item).filter(({ needs }) => needs !== "site-file");
}

/** Ends the last sentence with a full stop, which the remedies of plans leave out. */
export function withFullStop(sentences: Sentences): Advice[] {
  const parts = partsOf(sentences);
  const last = parts.at(-1);
  return last === undefined || last.text.endsWith(".") ? parts : parts.with(-1, { ...last, text: `${last.text}.` });
}

/** Joins sentences that lack their full stops. Empty ones are skipped, and the last one stays as it is. */
export function joinSentences(...sentences: readonly Sentences[]): Advice[] {
  const present = sentences.map(partsOf).filter((parts) => parts.length > 0);
  return present.flatMap((parts, index) => (index === present.length - 1 ? parts : withFullStop(parts)));
}
