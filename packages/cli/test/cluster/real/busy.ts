/** Keeps healthy clusters busy, and collects every alarm of status, doctor, watch, metrics and gate. */
import { pace } from "@ovnha/testkit/pace";
import { freePort, rawCall, waitFor } from "@ovnha/testkit";
import { type Loopback, type LoopbackServer, startLoopback } from "@ovnha/testkit/loopback";
import { textOf } from "@ovnha/testkit/processes";
import { runOvnha } from "../../../src/program.ts";
import { burnCores, knock, playChassis, startNorthds, startRelay } from "./busy-neighbours.ts";
import { fakeTerminal, runWith } from "../../support/terminal.ts";

export type BusyOptions = {
  /** Every command runs at least once. */
  readonly ms: number;
  readonly timerMs: number;
  readonly gateArguments?: readonly string[];
  /** Adds TLS, a relay, ovn-northd, hand-overs of the leadership, and strangers at all ports. */
  readonly isFull?: boolean;
  /** For how long all cores are kept busy, in ms. Default: 0. */
  readonly burnMs?: number;
  /** Called before the commands start. */
  readonly fault?: (lab: Loopback) => Promise<void>;
  readonly onAlarm?: (alarm: Alarm) => void;
};
export type Alarm = { readonly command: string; readonly text: string };
export type BusyResult = { readonly alarms: readonly Alarm[]; readonly counts: Readonly<Record<string, number>> };

const WRITE_GAP_MS = 30;
const COMMAND_GAP_MS = 2_000;
/** Of each Northbound server; a fourth one within the hour is a finding. Southbound is left to compact automatically. */
const COMPACTIONS = 3;

/** Of each database, at most. A hand-over interrupts the settle time of the gate, which tries three times. */
const HAND_OVERS = 6;
const HAND_OVER_GAP_MS = 40_000;

export async function runBusy(given: BusyOptions): Promise<BusyResult> {
  const { ms, timerMs, gateArguments = [], isFull = false, burnMs = 0, fault, onAlarm } = given;
  await using lab = await startLoopback({ switches: 100, tls: isFull });
  for (const key of lab.keys) await raiseTimer(lab, key, timerMs);
  const relay = isFull ? await startRelay(lab) : undefined;
  if (isFull) await startNorthds(lab);
  await fault?.(lab);
  const alarms: Alarm[] = [];
  const counts: Record<string, number> = {};
  const count = (what: string, alarm?: string): void => {
    counts[what] = (counts[what] ?? 0) + 1;
    if (alarm === undefined) return;
    alarms.push({ command: what, text: alarm });
    onAlarm?.({ command: what, text: alarm });
  };
  const options = { environment: { ...lab.environment } };
  const site = ["--site", lab.path];
  const [watch, exporter] = [fakeTerminal(options), fakeTerminal(options)];
  const address = `127.0.0.1:${await freePort()}`;
  const background = Promise.all([
    runOvnha(["watch", "--lines", ...site], watch),
    runOvnha(["metrics", "--listen", address, ...site], exporter),
    keepWriting(lab.servers("nb"), "NB_Global", watch.signal, () => count("writes")),
    relay === undefined
      ? keepWriting(lab.servers("sb"), "SB_Global", watch.signal, () => count("writes"))
      : playChassis(relay, watch.signal, () => count("writes through the relay")),
    burnCores(burnMs, watch.signal),
  ]);
  const endMs = performance.now() + ms;
  const repeat = async (name: string, ask: () => Promise<string | undefined>): Promise<void> => {
    do count(name, await ask());
    while (performance.now() < endMs && (await pace(COMMAND_GAP_MS)));
  };
  const command = (name: string, ...more: string[]): Promise<void> =>
    repeat(name, async () => {
      const { code, out, err } = await runWith(options, name, ...more, ...site);
      return code === 0 ? undefined : out + err;
    });
  const compact = async (): Promise<void> => {
    const servers = Array.from({ length: COMPACTIONS }, () => lab.servers("nb")).flat();
    for (const server of servers.filter((one) => one.isAwake())) {
      await pace(ms / (servers.length + 1));
      // A server refuses a compaction if it has applied no entry since the last one.
      const before = (await server.row())?.index ?? 0;
      await waitFor(async () => ((await server.row())?.index ?? 0) > before, { what: "a new entry" });
      await rawCall(`unix:${server.run}.ctl`, "ovsdb-server/compact", [], 60_000);
      count("requested compactions");
    }
  };
  const handOver = async (): Promise<void> => {
    const times = Math.min(HAND_OVERS, Math.ceil(ms / HAND_OVER_GAP_MS));
    for (let turn = 0; turn < times; turn++) {
      await pace(ms / (times + 1));
      for (const key of lab.keys) {
        const leader = await lab.leader(key);
        await rawCall(`unix:${leader.run}.ctl`, "cluster/failure-test", ["transfer-leadership"], 60_000);
        count("requested handovers");
      }
    }
  };
  try {
    await Promise.all([
      ...(isFull ? [handOver(), repeat("visits of strangers", () => knock(lab).then(() => undefined))] : []),
      command("status"),
      command("doctor"),
      command("gate", "--no-reboot", ...gateArguments),
      repeat("metrics", () => scrape(address)),
      compact(),
    ]);
    await waitFor(() => watch.text() !== "" && counts["writes"] !== undefined, {
      what: "a line of watch, and a write",
    });
  } finally {
    watch.abort();
    exporter.abort();
    await background;
  }
  for (const line of watch.text().trimEnd().split("\n"))
    count("watch", / (warning|critical|unknown)\b/.test(line) ? line : undefined);
  const logs = lab.servers("sb").map(({ log }) => textOf(log));
  counts["handovers for a compaction"] = logs.join("").split("Transferring leadership").length - 1;
  return { alarms, counts };
}

async function scrape(address: string): Promise<string | undefined> {
  const text = await waitFor(async () => (await fetch(`http://${address}/metrics`)).text(), { what: "the exporter" });
  const lines = text.split("\n").filter((line) => /^ovn_cluster_(health|finding)\b/.test(line));
  const raised = lines.filter((line) => !line.endsWith(" 0") && !line.includes('severity="info"'));
  return lines.length === 0 ? text : raised.join("\n") || undefined;
}

/** A server accepts at most twice its present timer. */
async function raiseTimer(lab: Loopback, key: "nb" | "sb", timerMs: number): Promise<void> {
  const step = async (): Promise<boolean> => {
    const leader = await lab.leader(key);
    const nowMs = Number(/Election timer: (\d+)\n/.exec(await leader.status())?.[1]);
    if (nowMs < timerMs)
      await rawCall(`unix:${leader.run}.ctl`, "cluster/change-election-timer", [
        leader.database,
        String(Math.min(timerMs, 2 * nowMs)),
      ]);
    return nowMs === timerMs;
  };
  await waitFor(step, { what: `an election timer of ${timerMs} ms` });
  await lab.writeToAll(key);
}

async function keepWriting(
  servers: readonly LoopbackServer[],
  table: string,
  signal: AbortSignal,
  onWrite: () => void,
): Promise<void> {
  const write = { op: "mutate", table, where: [], mutations: [["nb_cfg", "+=", 1]] };
  while (!signal.aborted)
    for (const server of servers) {
      // A write fails if the leader hands over meanwhile.
      await server.transact([write]).then(onWrite, () => {});
      await pace(WRITE_GAP_MS);
    }
}
