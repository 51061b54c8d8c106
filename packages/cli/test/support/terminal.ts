/** A terminal that remembers what was printed, and `ovnha` run in it. */
import { waitFor } from "@ovnha/testkit";
import { runOvnha } from "../../src/program.ts";
import type { Keys, Screen, Terminal } from "../../src/terminal/terminal.ts";

export type FakeTerminal = Terminal & {
  readonly text: () => string;
  readonly errors: () => string;
  /** What the live screen showed, one after another. */
  readonly screens: readonly string[];
  /** Presses a key of the live screen. */
  readonly press: (key: string) => void;
  readonly abort: () => void;
  readonly isClosed: () => boolean;
};

export type FakeOptions = {
  readonly isTerminal?: boolean;
  readonly columns?: number;
  readonly rows?: number;
  readonly environment?: Record<string, string>;
  /** Answers the questions. Without it, there is no terminal to ask on. */
  readonly answer?: (question: string) => boolean | Promise<boolean>;
  /** Of a rehearsal. Default: 20. */
  readonly variationsMax?: number;
  /** Called whenever a command shows progress. */
  readonly onProgress?: (abort: () => void) => void;
};

/** The site files of the machine that runs the tests must not matter. */
const NO_SITE = { XDG_CONFIG_HOME: "/nonexistent" };

export function fakeTerminal(options: FakeOptions = {}): FakeTerminal {
  const controller = new AbortController();
  const screens: string[] = [];
  const { answer } = options;
  let [text, errors, isClosed] = ["", "", false];
  let keys: Keys = {};
  return {
    out: (more) => {
      text += more;
    },
    err: (more) => {
      errors += more;
    },
    isTerminal: options.isTerminal ?? false,
    columns: options.columns ?? 80,
    rows: options.rows ?? 100,
    signal: controller.signal,
    outputClosed: new AbortController().signal,
    environment: { ...NO_SITE, XDG_STATE_HOME: process.env["XDG_STATE_HOME"], ...options.environment },
    ask: answer === undefined ? undefined : async (question) => answer(question),
    progress: { show: () => options.onProgress?.(() => controller.abort()), clear: () => {} },
    variationsMax: options.variationsMax ?? 20,
    openScreen: async (given = {}): Promise<Screen> => {
      keys = given;
      return {
        show: (shown) => screens.push(shown),
        close: () => {
          isClosed = true;
        },
      };
    },
    press: (key) => keys[key]?.(),
    text: () => text,
    errors: () => errors,
    screens,
    abort: () => controller.abort(),
    isClosed: () => isClosed,
  };
}

export type Ran = { readonly code: number; readonly out: string; readonly err: string };

export async function run(...args: readonly string[]): Promise<Ran> {
  return runWith({}, ...args);
}

export async function runWith(options: FakeOptions, ...args: readonly string[]): Promise<Ran> {
  const terminal = fakeTerminal(options);
  const code = await runOvnha(args, terminal);
  return { code, out: terminal.text(), err: terminal.errors() };
}

/** What `--json` printed. */
export function parsed(out: string): Record<string, unknown> & { readonly version: number } {
  return JSON.parse(out);
}

/** Runs `ovnha watch` until it has printed a text, and returns all that it printed. */
export async function watchUntil(text: string, options: FakeOptions, ...args: readonly string[]): Promise<Ran> {
  const terminal = fakeTerminal({ ...options, columns: 500 });
  const ended = runOvnha(["watch", ...args], terminal);
  await waitFor(() => terminal.text().includes(text), { what: text, deadlineMs: 60_000 })
    .catch((cause: unknown) => {
      throw new Error(`watch does not print ${text}:\n${terminal.text()}${terminal.errors()}`, { cause });
    })
    .finally(terminal.abort);
  return { code: await ended, out: terminal.text(), err: terminal.errors() };
}
