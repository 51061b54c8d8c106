/**
 * The simulator's page in Chromium: the time from a changed choice to its verdict, and memory over an hour of play.
 * The rival is the page's own script in Node.js, which gets the request that the page sent to its worker.
 */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { parseScenario, simulatorPage } from "@ovnha/simulator";
import { removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import { type Browser, hasBrowser, startBrowser } from "@ovnha/testkit/browser";
import { median, type Row, verdict } from "./support/table.ts";

const WARM_UP_ROUNDS = 3;
const ROUNDS = 15;
const RATIO_MAX = 1.5;
const GROWN_MAX_BYTES = 8 * 2 ** 20;
/** Seconds of the run. By then the page has shown every kind of event once. */
const SETTLED_S = 300;
const HOUR_S = 3600;

/** Keeps the requests of the page, and the workers that have not answered yet. */
const WATCH_WORKERS = `
  window.requests = [];
  window.working = new Set();
  window.Worker = class extends Worker {
    constructor(url) { super(url); this.addEventListener("message", () => working.delete(this)); }
    postMessage(request) { requests.push(request); working.add(this); super.postMessage(request); }
    terminate() { working.delete(this); super.terminate(); }
  };`;

/** Holds back the next run of the band until `release` is called. */
const HOLD_BAND = `{
  const post = Worker.prototype.postMessage;
  window.release = undefined;
  Worker.prototype.postMessage = function (request) {
    if (request.method !== "trySeed") return post.call(this, request);
    Worker.prototype.postMessage = post;
    window.release = () => post.call(this, request);
  };
}`;
const IS_AT_REST = `document.querySelector("#app[data-busy=false]") !== null &&
  (release !== undefined || document.getElementById("others").ariaBusy === "false")`;

/** The trace hash is drawn together with the verdict, and differs for every run. */
const choose = (waitMs: number): string => `new Promise((resolve) => {
  requests.length = 0;
  const hashOf = () => document.getElementById("hash").textContent;
  const [before, field] = [hashOf(), document.getElementById("choice-wait")];
  new MutationObserver((_, observer) => {
    if (hashOf() === before) return;
    resolve({ ms: performance.now() - startMs, hash: hashOf(), request: requests[0] });
    observer.disconnect();
  }).observe(document.body, { subtree: true, childList: true, characterData: true });
  field.value = "${waitMs}";
  const startMs = performance.now();
  field.dispatchEvent(new Event("change", { bubbles: true }));
})`;

type Round = { readonly ms: number; readonly hash: string; readonly request: { readonly args: readonly unknown[] } };
type Reply = { readonly value?: { readonly overview?: { readonly traceHash: string } } };

export async function run(): Promise<Row[]> {
  if (!hasBrowser()) throw new Error("the part page needs Chromium: apt-get install chromium");
  const folder = temporaryFolder();
  try {
    await using browser = await startBrowser();
    const open = async (html: string): Promise<void> => {
      const path = join(folder, `${html.length}.html`);
      writeFileSync(path, html);
      await browser.open(pathToFileURL(path).href);
      await until(browser, 'document.querySelector("#app[data-busy=false] #verdict") !== null');
    };
    await browser.call("Page.enable");
    // Otherwise the page plays by itself.
    await browser.call("Emulation.setEmulatedMedia", {
      features: [{ name: "prefers-reduced-motion", value: "reduce" }],
    });
    const { identifier } = await browser.call("Page.addScriptToEvaluateOnNewDocument", { source: WATCH_WORKERS });
    await open(simulatorPage());
    const time = await verdictRow(browser);
    await browser.call("Page.removeScriptToEvaluateOnNewDocument", { identifier });
    await open(simulatorPage({ scenario: hourOfRestarts() }));
    return [time, await memoryRow(browser)];
  } finally {
    removeFolder(folder);
  }
}

/** Asks seldom, because each question takes the page's time. */
function until(browser: Browser, expression: string): Promise<unknown> {
  return waitFor(() => browser.evaluate(expression), { what: expression, deadlineMs: 200_000, pauseMs: () => 250 });
}

/** Runs the script of the page as its worker does. Returns the function that answers a request. */
function workerIn(script: string): (data: unknown) => Promise<Reply> {
  let listener = (_event: object): void => {};
  let answer = (_reply: Reply): void => {};
  const listen = (_type: string, given: typeof listener): void => {
    listener = given;
  };
  new Function("addEventListener", "postMessage", script)(listen, (reply: Reply) => answer(reply));
  return (data) =>
    new Promise((resolve) => {
      answer = resolve;
      listener({ data });
    });
}

async function verdictRow(browser: Browser): Promise<Row> {
  const ask = workerIn(String(await browser.evaluate('document.querySelector("script:not([type])").textContent')));
  const [ours, theirs]: [number[], number[]] = [[], []];
  // The band of other seeds follows a verdict after a pause. The first one is waited for; later rounds come within that pause.
  await until(browser, "requests.length > 1 && working.size === 0");
  for (let i = 0; i < WARM_UP_ROUNDS + ROUNDS; i++) {
    const expression = choose(i % 2 === 0 ? 30_000 : 20_000);
    const { result } = await browser.call("Runtime.evaluate", { expression, awaitPromise: true, returnByValue: true });
    const { value, description } = result as { readonly value?: Round; readonly description?: string };
    if (value?.request === undefined) throw new Error(`the choice was not made: ${description}`);
    const { ms, hash, request } = value;
    // On its way here, undefined has become null.
    const data = { ...request, args: request.args.map((each) => each ?? undefined) };
    const startMs = performance.now();
    const reply = await ask(data);
    const nodeMs = performance.now() - startMs;
    if (reply.value?.overview?.traceHash !== hash) throw new Error("Node.js and Chromium made different runs");
    if (i < WARM_UP_ROUNDS) continue;
    ours.push(ms);
    theirs.push(nodeMs);
  }
  const ratio = median(ours) / median(theirs);
  return {
    promise: "page: from a changed choice to its verdict",
    rival: "the same run in Node.js",
    ours: `${median(ours).toFixed(1)} ms`,
    theirs: `${median(theirs).toFixed(1)} ms`,
    ratio: ratio.toFixed(2),
    bar: `≤ ${RATIO_MAX}`,
    verdict: verdict(ratio <= RATIO_MAX),
  };
}

function hourOfRestarts(): ReturnType<typeof parseScenario> {
  const schedule = Array.from({ length: 59 }, (_, i) => ({ at: `${60 * (i + 1)}s`, restart: "leader", down: "20s" }));
  const clients = [{ kind: "writer", rate: "2/s" }];
  const hour = { version: 1, name: "hour", cluster: { members: 3 }, clients, schedule, run: { for: `${HOUR_S}s` } };
  return parseScenario(JSON.stringify(hour));
}

async function memoryRow(browser: Browser): Promise<Row> {
  const slider = 'document.getElementById("slider")';
  await browser.evaluate(`Object.assign(${slider}, { value: 0 }).dispatchEvent(new Event("input", { bubbles: true }))`);
  await browser.evaluate(`{
    const speed = document.getElementById("speed");
    speed.selectedIndex = speed.length - 1;
    speed.dispatchEvent(new Event("change", { bubbles: true }));
    document.getElementById("play").click();
  }`);
  await until(browser, `${slider}.valueAsNumber >= ${SETTLED_S}`);
  const pressPlay = 'document.getElementById("play").click()';
  await browser.evaluate(pressPlay);
  const before = await bytesInUse(browser);
  await browser.evaluate(pressPlay);
  await until(browser, `${slider}.valueAsNumber >= ${HOUR_S}`);
  const grown = (await bytesInUse(browser)) - before;
  const text = (bytes: number): string => `${(bytes / 2 ** 20).toFixed(1)} MiB`;
  return {
    promise: "page: memory, an hour of play against five minutes",
    rival: "—",
    ours: `${text(grown)} more than ${text(before)}`,
    theirs: "",
    ratio: "",
    bar: `flat (≤ ${GROWN_MAX_BYTES / 2 ** 20} MiB)`,
    verdict: verdict(grown <= GROWN_MAX_BYTES),
  };
}

/** Returns what the page and its workers hold after a garbage collection, with the nodes of the document. */
async function bytesInUse(browser: Browser): Promise<number> {
  // A worker that computes makes new garbage between the collection and the count.
  await browser.evaluate(`${HOLD_BAND}; 0`);
  await until(browser, IS_AT_REST);
  // Without this, a worker does not answer in its session.
  await browser.call("Target.setAutoAttach", { autoAttach: true, waitForDebuggerOnStart: false, flatten: true });
  const { targetInfos } = await browser.call("Target.getTargets");
  const workers = (targetInfos as { type: string; targetId: string }[]).filter(({ type }) => type === "worker");
  if (workers.length === 0) throw new Error("Chromium lists no worker of the page");
  const sessions: unknown[] = [undefined];
  for (const { targetId } of workers)
    sessions.push((await browser.call("Target.attachToTarget", { targetId, flatten: true }))["sessionId"]);
  let bytes = 0;
  for (const session of sessions) {
    await browser.call("HeapProfiler.collectGarbage", {}, session);
    const {
      usedSize,
      embedderHeapUsedSize = 0,
      backingStorageSize = 0,
    } = await browser.call("Runtime.getHeapUsage", {}, session);
    bytes += Number(usedSize) + Number(embedderHeapUsedSize) + Number(backingStorageSize);
  }
  await browser.evaluate("release?.()");
  return bytes;
}
