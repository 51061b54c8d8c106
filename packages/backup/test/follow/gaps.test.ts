/** The gaps of a writer that is starved of CPU. */
import { temporaryFolder } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { TwinSite, TwinWriter } from "./twin.ts";

test("overlapping delays are stored and reported as one gap", async () => {
  vi.useFakeTimers({ toFake: ["Date", "performance"] });
  onTestFinished(() => void vi.useRealTimers());
  const site = new TwinSite(temporaryFolder());
  await using writer = new TwinWriter(site, {});
  await writer.startFile();
  const file = writer.file!;
  const fromMs = Date.now();
  for (let delay = 0; delay < 15; delay++) {
    site.pass(2_100);
    file.append(site.write(), "");
    expect(file.reachTime(Date.now() - 500, Date.now())).toBeUndefined();
  }
  const gap = { fromMs, toMs: Date.now() };
  site.pass(100);
  expect(file.reachTime(Date.now(), Date.now())).toEqual(gap);
  expect(file.state.gaps).toEqual([gap]);
  expect(file.takeOpenGap()).toBeUndefined();
});
