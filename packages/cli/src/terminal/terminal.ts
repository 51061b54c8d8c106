/** What a command reads from and prints to. Tests pass their own. */
import type { Readable, Writable } from "node:stream";
import { styleText } from "node:util";
import type { ProgressLine } from "./meter.ts";

export type Terminal = {
  /** Standard output, for text that is printed as it is: JSON, metrics, files. Text for people goes through `print`. */
  readonly out: (text: string) => void;
  /** Standard error: progress, warnings, errors. */
  readonly err: (text: string) => void;
  /** The replacement that `out` makes in its text. `print` applies it early, so that lines are wrapped at their final length. */
  readonly shown?: (text: string) => string;
  /** Standard input and output for bytes that are no text. Each returns undefined for a terminal. */
  readonly pipeIn?: () => Readable | undefined;
  readonly pipeOut?: () => Writable | undefined;
  /** Standard output is a terminal: it gets colours, a live screen and lines that fit. */
  readonly isTerminal: boolean;
  readonly columns: number;
  readonly rows: number;
  /** Aborted by Ctrl-C, SIGTERM and SIGHUP. */
  readonly signal: AbortSignal;
  /** Aborted when the reader of standard output has gone, as `head` does. Commands that print until they are stopped end then. */
  readonly outputClosed: AbortSignal;
  /** Resolves when the reader of standard output has caught up, or has gone. */
  readonly drained?: () => Promise<void>;
  /** Trades some speed for a small heap, for a command that runs permanently or reads whole databases. */
  readonly limitHeapGrowth?: () => void;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Asks a question with the answers yes and no. Undefined without a terminal. An aborted signal means no. */
  readonly ask: ((question: string, signal: AbortSignal) => Promise<boolean>) | undefined;
  /** Progress on standard error: one line that replaces itself on a terminal, and a line now and then in a pipe. */
  readonly progress: ProgressLine;
  /** The most variations in which a plan is rehearsed. Tests lower it. */
  readonly variationsMax?: number;
  /** Text that replaces itself; for `watch` and `sandbox`. `keys` are called by their letters; by default, `q` is like Ctrl-C. */
  readonly openScreen: (keys?: Keys) => Promise<Screen>;
};

export type Keys = Readonly<Record<string, () => void>>;

export type Screen = { readonly show: (text: string) => void; readonly close: () => void };

const STYLES = ["bold", "dim", "inverse", "red", "green", "yellow", "blue", "magenta", "cyan"] as const;

export type Colours = Readonly<Record<(typeof STYLES)[number], (text: string) => string>>;

/** Colours for terminals only. `NO_COLOR` turns them off (no-color.org). */
export function colours({ isTerminal, environment }: Terminal): Colours {
  const isOn = isTerminal && (environment["NO_COLOR"] ?? "") === "";
  const styles = STYLES.map((style) => [
    style,
    (text: string) => (isOn ? styleText(style, text, { validateStream: false }) : text),
  ]);
  return Object.fromEntries(styles) as Colours;
}
