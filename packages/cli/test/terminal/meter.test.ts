/** What progress is shown, and when, on a clock that the test moves. */
import { describe, expect, it } from "vitest";
import { type Advance, Meter, TICK_MS } from "../../src/terminal/meter.ts";

const MIB = 1 << 20;
const read = (mib: number, more: Partial<Advance> = {}): Advance => ({
  work: "read",
  path: "/var/lib/ovn/sb.db",
  doneBytes: mib * MIB,
  totalBytes: 400 * MIB,
  ...more,
});

function meterOn(kind: "terminal" | "pipe", columns = 200) {
  let nowMs = 7_000;
  const seen = { line: "", written: [] as string[] };
  const write = (text: string): void => {
    seen.line = text;
    seen.written.push(text);
  };
  const to = kind === "pipe" ? write : { show: write, clear: () => write("") };
  const meter = new Meter({ nowMs: () => nowMs, columns: () => columns, to });
  /** Lets time pass. With `work`, no timer runs, as in a long computation. */
  const pass = (seconds: number, work?: (second: number) => void): void => {
    for (let ms = TICK_MS; ms <= seconds * 1_000; ms += TICK_MS) {
      nowMs += TICK_MS;
      if (work === undefined) meter.tick();
      else work(ms / 1_000);
    }
  };
  return { meter, seen, pass };
}

describe("on a terminal", () => {
  it("a replay shows its entries, and not the rows that it reads from elsewhere in the file", () => {
    const { meter, seen, pass } = meterOn("terminal");
    meter.setWork("verifying");
    pass(3, (second) => {
      meter.advance(read(1));
      meter.advance(read(100 + 40 * second, { work: "replay", entry: 400 * second, entries: 3_000 }));
    });
    expect(seen.line).toMatch(/^verifying: replay sb.db: entry 1,[12]00 of 3,000, 5 s left$/);
  });

  it("short work shows nothing, and longer work the time so far", () => {
    const { meter, seen, pass } = meterOn("terminal");
    meter.setWork("asking the members");
    pass(1.75);
    expect(seen.written).toEqual([]);
    pass(1.25);
    expect(seen.line).toBe("asking the members: 3 s so far");
    meter.setWork(undefined);
    pass(5);
    expect(seen.line).toBe("");
  });

  it("a file shows its bytes and the time left, also while no timer runs", () => {
    const { meter, seen, pass } = meterOn("terminal");
    meter.show("checking …");
    expect(seen.line).toBe("checking …");
    pass(3, (second) => meter.advance(read(50 * second)));
    expect(seen.line).toBe("checking: read sb.db: 150.0 MiB of 400.0 MiB, 5 s left");
    const before = seen.written.length;
    for (let more = 1; more < 50; more++) meter.advance(read(150 + more));
    expect(seen.written).toHaveLength(before);
  });

  it("invents no time left: without a total, after a jump, or in a stall", () => {
    const { meter, seen, pass } = meterOn("terminal");
    meter.setWork("work");
    pass(3, (second) => meter.advance(read(50 * second, { totalBytes: undefined })));
    expect(seen.line).toBe("work: read sb.db: 150.0 MiB, 3 s so far");
    pass(3);
    expect(seen.line).toBe("work: 6 s so far");
    pass(4, (second) => meter.advance(read(second < 3.5 ? second : 300 + second)));
    expect(seen.line).toBe("work: read sb.db: 304.0 MiB of 400.0 MiB, 10 s so far");
  });

  it("says when a file is read again", () => {
    const { meter, seen, pass } = meterOn("terminal");
    meter.setWork("work");
    pass(4, (second) => meter.advance(read(100 * second)));
    pass(2, (second) => meter.advance(read(20 * second)));
    expect(seen.line).toBe("work: read sb.db, pass 2: 40.0 MiB of 400.0 MiB, 18 s left");
  });

  it("of several files, shows the one with the most to go", () => {
    const { meter, seen, pass } = meterOn("terminal");
    meter.setWork("work");
    pass(3, (second) => {
      for (const speed of [100, 10, 50]) meter.advance(read(speed * second, { work: "send", host: `m${speed}` }));
    });
    expect(seen.line).toMatch(/^work: send sb.db: 27.5 MiB of 400.0 MiB, 37 s left$/);
  });

  it("makes room for other output, and stays away from an open question", () => {
    const { meter, seen, pass } = meterOn("terminal");
    meter.setWork("work");
    pass(3);
    meter.makeRoom(true);
    expect(seen.line).toBe("");
    meter.show("more work");
    pass(60, (second) => meter.advance(read(second)));
    expect(seen.line).toBe("");
    meter.makeRoom(false);
    pass(3);
    expect(seen.line).toBe("more work: 3 s so far");
  });

  it.each([200, 80, 50])("keeps the numbers within %i columns, and within 80", (columns) => {
    const { meter, seen, pass } = meterOn("terminal", columns);
    meter.show(`checking ${"/folder".repeat(30)}`);
    pass(3, (second) => meter.advance(read(50 * second, { path: `/${"\u001B\n".repeat(40)}.db` })));
    expect(seen.line).toMatch(/^read .*: 150.0 MiB of 400.0 MiB, 5 s left$/);
    for (const line of seen.written) expect(line.length).toBeLessThan(Math.min(columns, 80));
    expect(seen.written.join("")).not.toMatch(/\p{Cc}/u);
  });
});

describe("in a pipe", () => {
  it("work on a file gets a line after 2 s, and then every 10 s", () => {
    const { meter, seen, pass } = meterOn("pipe");
    meter.show("checking …");
    pass(15, (second) => meter.advance(read(10 * second)));
    meter.clear();
    expect(seen.written).toEqual([
      "progress: checking: read sb.db: 20.0 MiB of 400.0 MiB, 38 s left\n",
      "progress: checking: read sb.db: 120.0 MiB of 400.0 MiB, 28 s left\n",
    ]);
  });

  it("a wait gets a line after 5 s, and a long one each minute", () => {
    const { meter, seen, pass } = meterOn("pipe");
    meter.setWork("waiting");
    pass(4.75);
    expect(seen.written).toEqual([]);
    pass(600);
    expect(seen.written[0]).toBe("progress: waiting: 5 s so far\n");
    expect(seen.written).toHaveLength(13 + 7);
  });

  it("a command that prints, or has named no work, gets none", () => {
    const { meter, seen, pass } = meterOn("pipe");
    pass(60, (second) => meter.advance(read(second)));
    meter.setWork("work");
    for (let line = 0; line < 10; line++) {
      pass(4);
      meter.makeRoom(false);
    }
    expect(seen.written).toEqual([]);
  });
});
