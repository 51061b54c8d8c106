/** `ovnha status --listen`: samples the members at its own pace, so that readers of the page add no load to them. */
import { setTimeout as pause } from "node:timers/promises";
import { type Reply, serveHttp } from "../terminal/http-server.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { type Snapshot, statusPage } from "./status-page.ts";

/** Between two samples. */
const PAUSE_MS = 2_000;

/** The page has its own policy. A browser accepts this part only from a header. */
const HEADERS = { "content-type": "text/html; charset=utf-8", "content-security-policy": "frame-ancestors 'none'" };

/** Serves until the signal is aborted. @throws if the first sample fails, or if it cannot listen on the address */
export async function serveStatus(
  sample: () => Promise<Snapshot>,
  address: string,
  terminal: Pick<Terminal, "err" | "signal">,
): Promise<void> {
  let snapshot = await sample();
  let takenMs = performance.now();
  let failure: string | undefined;
  const ended = new AbortController();
  const keepSampling = async (): Promise<void> => {
    while (await pause(PAUSE_MS, true, { signal: ended.signal }).catch(() => false)) {
      try {
        snapshot = await sample();
        takenMs = performance.now();
        failure = undefined;
      } catch (error) {
        failure = `The last update failed: ${(error as Error).message}`;
      }
    }
  };
  const page = (): Reply => ({
    text: statusPage(snapshot, { ageMs: performance.now() - takenMs, failure }),
    headers: HEADERS,
  });
  const serving = serveHttp("the status page", { "/": page }, address, terminal).finally(() => ended.abort());
  await Promise.all([serving, keepSampling()]);
}
