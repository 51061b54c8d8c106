/** Reads the reply of the script that joins commands. */

export interface Frame {
  readonly number: number;
  readonly kind: "ready" | "stdout" | "stderr" | "status" | "end";
  readonly value: Buffer;
}

/** Longer lines are not ours. */
const LINE_MAX = 4_096;

/** Returns a function that takes the reply in chunks. It skips other lines, such as those of a login script. */
export function frameReader(take: (frame: Frame) => void): (chunk: Uint8Array) => void {
  let rest = "";
  return (chunk) => {
    const lines = (rest + Buffer.from(chunk).toString("latin1")).split("\n");
    rest = (lines.pop() ?? "").slice(0, LINE_MAX);
    for (const line of lines) {
      const [, number, kind, value] = /^@ (\d+) (ready|stdout|stderr|status|end) (.+)$/s.exec(line) ?? [];
      if (value !== undefined)
        take({ number: Number(number), kind: kind as Frame["kind"], value: decode(kind, value) });
    }
  };
}

/** A piece of output is a line after a colon, a last line without a line feed after a semicolon, or else base64. */
function decode(kind: string | undefined, value: string): Buffer {
  if (value.startsWith(":")) return Buffer.from(`${value.slice(1)}\n`, "latin1");
  if (value.startsWith(";")) return Buffer.from(value.slice(1), "latin1");
  return Buffer.from(value, kind === "status" ? "latin1" : "base64");
}
