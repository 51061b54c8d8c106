/** Estimates from a server's log how much of its time it is busy. */
import type { Line } from "../observe/log-lines.ts";
import { longTurnMs } from "./delays.ts";
import { QUIET_MS } from "./expiry.ts";
import { groupBy } from "./group.ts";

/** A period that ends with the last logged sign of load. */
export type BusyPeriod = {
  readonly durationMs: number;
  /** From 0 to 1. */
  readonly share: number;
  readonly lines: readonly Line[];
};

/** A process is overloaded if it is busy for this share of at least this time. */
export const OVERLOAD = { leastShare: 0.8, leastMs: 120_000 } as const;

/** The main thread logs this when it wakes up while its CPU usage is above 50%. */
export const CPU_USAGE: RegExp = /\|poll_loop\|INFO\|wakeup due to .{0,600}\((\d{1,4})% CPU usage\)/;
/** After an initial burst, the rate limit allows one such line in this time. */
const CPU_LINE_EVERY_MS = 6_000;
/** Older load says little about the present. */
const PERIOD_MAX_MS = 600_000;
/** One freeze or one burst of lines is not sustained load. */
const SAMPLES_LEAST = 5;
const SAMPLE_LEAST_MS = 500;

type Sample = { readonly line: Line; readonly startMs: number; readonly endMs: number; readonly busyMs: number };

/** Returns the stalls and the times of high CPU usage. They do not overlap, although a stall often has both kinds of line. */
function samplesOf(lines: readonly Line[]): Sample[] {
  const samples: Sample[] = [];
  for (const line of lines) {
    const stallMs = longTurnMs(line, undefined);
    const percent = stallMs > 0 ? 100 : Number(CPU_USAGE.exec(line.text)?.[1] ?? 0);
    const endMs = line.atMs;
    if (percent === 0 || endMs === undefined) continue;
    const startMs = Math.max(endMs - (stallMs || CPU_LINE_EVERY_MS), samples.at(-1)?.endMs ?? 0);
    if (startMs > endMs) continue;
    samples.push({ line, startMs, endMs, busyMs: (endMs - startMs) * Math.min(1, percent / 100) });
  }
  return samples;
}

/** Returns the longest period in which the server was busy for at least `leastShare` of the time, if that load continues. */
export function busyPeriod(lines: readonly Line[], nowMs: number, leastShare: number): BusyPeriod | undefined {
  const samples = samplesOf(lines).filter(({ endMs }) => nowMs - endMs < PERIOD_MAX_MS);
  const lastMs = samples.at(-1)?.endMs ?? 0;
  let longest: Omit<BusyPeriod, "lines"> | undefined;
  let laterMs = nowMs;
  let busyMs = 0;
  let counted = 0;
  for (const sample of samples.toReversed()) {
    if (laterMs - sample.endMs > QUIET_MS) break;
    laterMs = sample.startMs;
    busyMs += sample.busyMs;
    if (sample.busyMs >= SAMPLE_LEAST_MS) counted++;
    const durationMs = lastMs - sample.startMs;
    const share = busyMs / durationMs;
    if (counted >= SAMPLES_LEAST && share >= leastShare) longest = { durationMs, share };
  }
  if (longest === undefined) return undefined;
  const fromMs = lastMs - longest.durationMs;
  return { ...longest, lines: samples.filter(({ startMs }) => startMs >= fromMs).map(({ line }) => line) };
}

const CONNECTION = /\|poll_loop\|.{0,100} on fd \d{1,9} \((\S{1,50}):(\d{1,5})<->([\da-f.:[\]]{1,50}):(\d{1,5})\)/;

type Connection = { readonly localHost: string; readonly peerHost: string; readonly ports: readonly number[] };

/** Returns the network connection that woke the server, if a line names one. */
export function wakingConnection({ text }: Line): Connection | undefined {
  const [, localHost, localPort, peerHost, peerPort] = CONNECTION.exec(text) ?? [];
  if (localHost === undefined || peerHost === undefined) return undefined;
  return { localHost, peerHost, ports: [Number(localPort), Number(peerPort)] };
}

/** Returns a sentence about the peer that the lines name most often. */
export function describeBusiestPeer(lines: readonly Line[], raftPorts: readonly number[]): string | undefined {
  const connections = lines.flatMap((line) => wakingConnection(line) ?? []);
  const peers = groupBy(connections, ({ peerHost, ports }) =>
    ports.some((port) => raftPorts.includes(port)) ? `the Raft peer ${peerHost}` : peerHost,
  );
  const [busiest] = [...peers].sort(([, one], [, other]) => other.length - one.length);
  if (busiest === undefined) return undefined;
  const [peer, own] = busiest;
  const wakeups = lines.filter(({ text }) => CPU_USAGE.test(text)).length;
  return `${own.length} of ${wakeups} logged wakeups came from ${peer}`;
}
