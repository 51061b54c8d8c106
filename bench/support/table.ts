/** One promise of speed, as a row of the table of results. */
export type Row = {
  readonly promise: string;
  readonly rival: string;
  readonly bar: string;
  /** Our figure and the rival's, with their unit. */
  readonly ours: string;
  readonly theirs: string;
  readonly ratio: string;
  /** "measured": the row has no goal. */
  readonly verdict: "passed" | "FAILED" | "no rival" | "measured";
};

export function median(values: readonly number[]): number {
  const ascending = values.toSorted((a, b) => a - b);
  return ascending[Math.floor(ascending.length / 2)] ?? Number.NaN;
}

export function verdict(holds: boolean): Row["verdict"] {
  return holds ? "passed" : "FAILED";
}

/** The row of a figure that has an upper limit instead of a rival. */
export function limitRow(promise: string, value: number, limit: number, unit: string): Row {
  const ours = `${Number(value.toPrecision(3))} ${unit}`;
  return {
    promise,
    rival: "",
    ours,
    theirs: "",
    ratio: "",
    bar: `≤ ${limit} ${unit}`,
    verdict: verdict(value <= limit),
  };
}

/** The row of a promise whose rival is not installed. */
export function absent(promise: string, rival: string, bar: string, ours: string): Row {
  return { promise, rival, bar, ours, theirs: "not installed", ratio: "", verdict: "no rival" };
}

export function markdown(table: readonly Row[]): string {
  const head = ["promise", "rival", "ours", "rival's", "ratio", "bar", "verdict"];
  const rows = table.map(({ promise, rival, ours, theirs, ratio, bar, verdict: word }) => [
    promise,
    rival,
    ours,
    theirs,
    ratio,
    bar,
    word,
  ]);
  const widths = head.map((title, column) => Math.max(title.length, ...rows.map((row) => (row[column] ?? "").length)));
  const line = (cells: readonly string[]): string =>
    `| ${cells.map((cell, column) => cell.padEnd(widths[column] ?? 0)).join(" | ")} |`;
  return [line(head), `|${widths.map((width) => "-".repeat(width + 2)).join("|")}|`, ...rows.map(line)].join("\n");
}
