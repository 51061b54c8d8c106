/** The terminal of this process. */
import { subscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { stripVTControlCharacters } from "node:util";
import { setFlagsFromString } from "node:v8";
import { EXIT } from "./exit.ts";
import { type Advance, Meter, type ProgressLine, TICK_MS } from "./meter.ts";
import { liveLine, visible, writer } from "./output.ts";
import { askOn } from "./prompt.ts";
import type { Keys, Screen, Terminal } from "./terminal.ts";
import { wrap } from "./wrap.ts";

/** The reader has gone (EPIPE), or the terminal was closed (EIO). */
const GONE: ReadonlySet<string> = new Set(["EPIPE", "EIO"]);
/** A terminal and a launcher such as npm can both pass on the same Ctrl-C. Signals within this time count as one. */
const SAME_SIGNAL_MS = 300;
/** Marks prose on standard error, which is wrapped. JSON and commands are written there too, and must stay intact. */
const MESSAGE = /^(?:ovnha|error|warning|note|problem): /;
const CTRL_C = "\u0003";
const ESCAPE = 0x1b;
const NO_PROGRESS: ProgressLine = { show: () => {}, clear: () => {} };

/**
 * The first Ctrl-C aborts `signal`, so that the command ends gracefully; a second one ends the process. The command goes on
 * if the reader of its output has gone, because it may be in the middle of a change.
 */
export function processTerminal(): Terminal {
  const { stdin, stdout, stderr } = process;
  const [abort, closed] = [new AbortController(), new AbortController()];
  const meter = startMeter();
  let isAsking = false;
  const above = (stream: NodeJS.WriteStream): ((text: string) => void) => {
    const write = writer(stream);
    return (text) => {
      // Colours at the end of a text come after its last newline.
      if (text !== "") meter?.makeRoom(isAsking || !stripVTControlCharacters(text.slice(-32)).endsWith("\n"));
      write(text);
    };
  };
  const writeError = above(stderr);
  const err = (text: string): void =>
    writeError(
      MESSAGE.test(text) ? wrap({ isTerminal: stderr.isTTY === true, columns: stderr.columns || 80 }, text) : text,
    );
  let abortedMs: number | undefined;
  const onSignal = (): void => {
    const nowMs = performance.now();
    abortedMs ??= nowMs;
    abort.abort();
    if (nowMs - abortedMs > SAME_SIGNAL_MS) process.exit(EXIT.interrupted);
  };
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, onSignal);
  stdout.on("error", (error: NodeJS.ErrnoException) => {
    if (closed.signal.aborted) return;
    closed.abort();
    if (GONE.has(error.code ?? "")) return;
    err(`ovnha: cannot write to standard output: ${error.message}\n`);
    process.exitCode = EXIT.unknown;
  });
  // There is no other place to report it.
  stderr.on("error", () => {});
  subscribe("ovnha:ovsdb:warning", (event) =>
    err(`ovnha: warning: ${(event as { readonly message: string }).message}\n`),
  );
  return {
    out: above(stdout),
    err,
    pipeIn: () => (stdin.isTTY === true ? undefined : stdin),
    pipeOut: () => (stdout.isTTY === true ? undefined : stdout),
    isTerminal: stdout.isTTY === true,
    get columns() {
      // A terminal that does not know its size reports 0.
      return stdout.columns || stderr.columns || 80;
    },
    get rows() {
      return stdout.rows || 24;
    },
    signal: abort.signal,
    outputClosed: closed.signal,
    // By default, V8 collects garbage only when the heap has grown to as much as four times the live data.
    limitHeapGrowth: () => setFlagsFromString("--heap-growing-percent=50 --semi-space-growth-factor=1"),
    drained: async () => {
      if (!stdout.writableNeedDrain) return;
      // An error of the stream is reported above.
      await once(stdout, "drain", { signal: AbortSignal.any([abort.signal, closed.signal]) }).catch(() => {});
    },
    environment: process.env,
    ask:
      stdin.isTTY === true && stderr.isTTY === true
        ? (question, signal) => {
            isAsking = true;
            meter?.makeRoom(true);
            return askOn(stdin, stderr, visible(question), signal).finally(() => {
              isAsking = false;
              meter?.makeRoom(false);
            });
          }
        : undefined,
    progress: meter ?? NO_PROGRESS,
    openScreen: async (keys): Promise<Screen> => {
      const { default: logUpdate } = await import("log-update");
      const release = onKeys(stdin, { q: () => abort.abort(), ...keys, [CTRL_C]: onSignal });
      return {
        show: (text) => logUpdate(visible(text)),
        close: () => {
          logUpdate.done();
          release();
        },
      };
    },
  };
}

/** Returns undefined if no progress is wanted. */
function startMeter(): Meter | undefined {
  const { stderr, env } = process;
  if (env["OVNHA_PROGRESS"] === "off") return undefined;
  const meter = new Meter({
    nowMs: () => performance.now(),
    columns: () => stderr.columns || 80,
    to: stderr.isTTY === true ? liveLine(stderr) : writer(stderr),
  });
  subscribe("ovnha:progress", (event) => meter.advance(event as Advance));
  setInterval(() => meter.tick(), TICK_MS).unref();
  return meter;
}

/** Calls a function for each key, until the returned function is called. Meanwhile, Ctrl-C is a key and not a signal. */
function onKeys(stdin: NodeJS.ReadStream, keys: Keys): () => void {
  if (stdin.isTTY !== true) return () => {};
  const onData = (pressed: Buffer): void => {
    // An arrow or a function key is a sequence that ends with a letter or has digits.
    if (pressed[0] === ESCAPE) return;
    for (const key of pressed.toString()) keys[key]?.();
  };
  stdin.setRawMode(true).on("data", onData).resume();
  return () => {
    stdin.off("data", onData).setRawMode(false);
    stdin.pause();
  };
}
