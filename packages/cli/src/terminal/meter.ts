/** Decides what progress is shown, and when. It has no clock, timer or stream of its own. */
import { type LiveLine, visibleLine } from "./output.ts";
import { size } from "./units.ts";

/** How far the work on one file has come. The libraries publish this on the diagnostics channel `ovnha:progress`. */
export type Advance = {
  /** A verb, such as "read" or "send". */
  readonly work: string;
  readonly path: string;
  readonly host?: string | undefined;
  readonly doneBytes: number;
  readonly totalBytes?: number | undefined;
  /** In a replay: the present entry of the log, and how many it has. */
  readonly entry?: number | undefined;
  readonly entries?: number | undefined;
};

/** `show` names the present work until `clear`, and a terminal shows that at once. */
export type ProgressLine = LiveLine & {
  /** Names the work for the times without `show`. It appears only after a silence. Undefined: silence is normal from now on. */
  readonly setWork?: (text: string | undefined) => void;
  readonly advance?: (advance: Advance) => void;
};

export type MeterOptions = {
  /** Monotonic. */
  readonly nowMs: () => number;
  readonly columns: () => number;
  /** A line of a terminal that replaces itself, or a function that writes whole lines. */
  readonly to: LiveLine | ((line: string) => void);
};

/** How often {@link Meter.tick} should be called, and how often a terminal gets new figures, in ms. */
export const TICK_MS = 250;
/** Shorter work shows no figures, in ms. */
const QUIET_MS = 2_000;
/** The silence before a line in a pipe, in ms. A healthy `doctor` waits for 2 s, and a log should not get a line for that. */
const PIPE_MS = { firstWait: 5_000, next: 10_000, late: 60_000, lateAfter: 120_000 };
/** A smaller file is done before a person can read its name. */
const FILE_BYTES_MIN = 4 << 20;
/** A reader that moves by more than this has jumped, so its speed until then shows nothing about the rest. */
const STEP_BYTES = { back: 4 << 20, forward: 64 << 20 };
/** A speed is measured over at least this time, in ms. */
const RATE_MS = 1_000;
const FILES_MAX = 64;
const COLUMNS_MAX = 80;
const NAME_MAX = 24;

/** One pass over a file. */
type Pass = {
  readonly last: Advance;
  readonly lastMs: number;
  readonly startMs: number;
  readonly startBytes: number;
  /** Counts from 1. It tells the operator why the time left has grown. */
  readonly number: number;
};

export class Meter implements ProgressLine {
  readonly #options: MeterOptions;
  readonly #passes = new Map<string, Pass>();
  /** The number of the last pass that covered most of each file. A look into a file is not a pass. */
  readonly #numbers = new Map<string, number>();
  #label: string | undefined;
  #work: string | undefined;
  /** The start of the silence. */
  #sinceMs = 0;
  /** When progress was last shown in this silence. */
  #shownMs: number | undefined;
  #isDrawn = false;
  #isHeld = false;

  constructor(options: MeterOptions) {
    this.#options = options;
  }

  readonly show = (text: string): void => {
    if (this.#text === undefined) this.#restart();
    this.#label = text;
    if (typeof this.#options.to === "function") this.tick();
    else if (!this.#isHeld) this.#draw(this.#options.nowMs());
  };

  readonly clear = (): void => {
    this.#label = undefined;
    this.#erase();
  };

  readonly setWork = (text: string | undefined): void => {
    if (this.#text === undefined) this.#restart();
    this.#work = text;
    if (this.#text === undefined) this.#erase();
  };

  readonly advance = (last: Advance): void => {
    if (this.#text === undefined || (last.totalBytes ?? FILE_BYTES_MIN) < FILE_BYTES_MIN) return;
    const [key, nowMs] = [`${last.work} ${last.host} ${last.path} ${last.totalBytes}`, this.#options.nowMs()];
    const before = this.#passes.get(key);
    const step = last.doneBytes - (before?.last.doneBytes ?? 0);
    const goesOn = before !== undefined && step >= -STEP_BYTES.back && step <= STEP_BYTES.forward;
    const start = { startMs: nowMs, startBytes: last.doneBytes, number: (this.#numbers.get(key) ?? 0) + 1 };
    const pass = { ...(goesOn ? before : start), last, lastMs: nowMs };
    if (2 * (last.doneBytes - pass.startBytes) > (last.totalBytes ?? Number.POSITIVE_INFINITY)) {
      if (this.#numbers.size >= FILES_MAX) this.#numbers.clear();
      this.#numbers.set(key, pass.number);
    }
    if (last.doneBytes === last.totalBytes) this.#passes.delete(key);
    else if (before !== undefined || this.#passes.size < FILES_MAX) this.#passes.set(key, pass);
    // Work that keeps the event loop busy lets no timer run.
    this.tick();
  };

  /** Call this before other output. `isLineOpen`: the output ends in the middle of a line, as a question does. */
  makeRoom(isLineOpen: boolean): void {
    this.#erase();
    this.#restart();
    this.#isHeld = isLineOpen;
  }

  /** Shows the progress, if that is due. */
  tick(): void {
    const nowMs = this.#options.nowMs();
    for (const [key, { lastMs }] of this.#passes) if (nowMs - lastMs > QUIET_MS) this.#passes.delete(key);
    if (this.#text !== undefined && !this.#isHeld && nowMs >= this.#dueMs()) this.#draw(nowMs);
  }

  get #text(): string | undefined {
    return this.#label ?? this.#work;
  }

  #dueMs(): number {
    const [sinceMs, shownMs] = [this.#sinceMs, this.#shownMs];
    if (typeof this.#options.to !== "function") return Math.max(sinceMs + QUIET_MS, (shownMs ?? 0) + TICK_MS);
    if (shownMs === undefined) return sinceMs + (this.#passes.size > 0 ? QUIET_MS : PIPE_MS.firstWait);
    return shownMs + (shownMs - sinceMs < PIPE_MS.lateAfter ? PIPE_MS.next : PIPE_MS.late);
  }

  #restart(): void {
    this.#sinceMs = this.#options.nowMs();
    this.#shownMs = undefined;
  }

  #erase(): void {
    const { to } = this.#options;
    if (this.#isDrawn && typeof to !== "function") to.clear();
    this.#isDrawn = false;
  }

  #draw(nowMs: number): void {
    const { to, columns } = this.#options;
    const elapsedMs = nowMs - this.#sinceMs;
    const figures = elapsedMs < QUIET_MS ? undefined : figuresOf([...this.#passes.values()], elapsedMs);
    const text = this.#text ?? "";
    if (typeof to === "function") to(`progress: ${fit(text, figures, COLUMNS_MAX - "progress: ".length)}\n`);
    else to.show(fit(text, figures, Math.min(columns(), COLUMNS_MAX) - 1));
    this.#shownMs = nowMs;
    this.#isDrawn = true;
  }
}

type Figures = { readonly file?: string; readonly numbers: string };

/** Of files that are worked on side by side, the one with the most bytes to go decides when the work ends. */
function figuresOf(passes: readonly Pass[], elapsedMs: number): Figures {
  const soFar = `${seconds(elapsedMs)} so far`;
  const rest = ({ last }: Pass): number => (last.totalBytes ?? last.doneBytes) - last.doneBytes;
  // A replay also reads rows from all over its file, and those reads show nothing about the time left.
  const replays = passes.filter(({ last }) => last.entries !== undefined);
  const [pass] = (replays.length > 0 ? replays : passes).toSorted(
    (first, second) => rest(second) - rest(first) || second.last.doneBytes - first.last.doneBytes,
  );
  if (pass === undefined) return { numbers: soFar };
  const { work, path, doneBytes, totalBytes, entry, entries } = pass.last;
  const name = shortened(visibleLine(path.slice(path.lastIndexOf("/") + 1)), NAME_MAX);
  const file = `${work} ${name}${pass.number > 1 ? `, pass ${pass.number}` : ""}`;
  if (totalBytes === undefined) return { file, numbers: `${size(doneBytes)}, ${soFar}` };
  const [tookMs, bytes] = [pass.lastMs - pass.startMs, doneBytes - pass.startBytes];
  const time = tookMs < RATE_MS || bytes <= 0 ? soFar : `${seconds((rest(pass) * tookMs) / bytes)} left`;
  const place =
    entry === undefined || entries === undefined
      ? `${size(doneBytes)} of ${size(totalBytes)}`
      : `entry ${entry.toLocaleString("en")} of ${entries.toLocaleString("en")}`;
  return { file, numbers: `${place}, ${time}` };
}

function seconds(ms: number): string {
  if (ms >= 7_200_000) return `${(ms / 3_600_000).toFixed(1)} h`;
  return ms < 120_000 ? `${Math.max(1, Math.round(ms / 1_000))} s` : `${Math.round(ms / 60_000)} min`;
}

/** The numbers are cut last. The name of the work is left out if the file leaves it too little room. */
function fit(text: string, figures: Figures | undefined, width: number): string {
  const line = visibleLine(text);
  if (figures === undefined) return shortened(line, width);
  const { file, numbers } = figures;
  const name = line.replace(/ …$/, "");
  const room = width - numbers.length - 2;
  const both = file === undefined ? name : `${name}: ${file}`;
  return `${shortened(both.length <= room ? both : (file ?? name), room)}: ${numbers}`.slice(0, width);
}

/** Cuts the middle, because paths differ at their ends. */
function shortened(text: string, width: number): string {
  if (text.length <= width) return text;
  const kept = Math.max(0, width - 1);
  return `${text.slice(0, Math.ceil(kept / 2))}…${text.slice(text.length - Math.floor(kept / 2))}`;
}
