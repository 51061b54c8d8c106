/**
 * Checks that writes with `retryWrites` commit exactly once, and in order. Several clients write through faults, and each call has
 * a unique comment. The members' Raft logs then show how often each call was committed, and in which order.
 */
import { openDatabase } from "@ovnha/client";
import { FAULTS } from "./faults.ts";
import { insertFirstRows, Northbound, readModel } from "./model.ts";
import { findViolations, type Violations } from "./oracle.ts";
import { RaftLog } from "./raft-log.ts";
import { pause, type Stage, untilCaughtUp } from "./stage.ts";
import { outcomeOf, Writer } from "./writer.ts";

export type Report = {
  readonly violations: Violations;
  /** How often each fault has happened, in the cluster and on the clients' connections. */
  readonly faults: Counts;
  /** For each kind of write, how many calls have ended in which way. */
  readonly outcomes: Readonly<Record<string, Counts>>;
};
type Counts = Readonly<Record<string, number>>;

export type Size = {
  readonly faults: number;
  readonly callsPerFault: number;
  /** With bursts, the embedded members would compact their logs before the entries are collected. */
  readonly hasBursts: boolean;
};

const SERVERS = ["leader", "leader", "leader", "any", "any", "any"] as const;
const POLL_MS = 50;

export async function check(stage: Stage, size: Size): Promise<Report> {
  const { cluster, clock } = stage;
  const options = { remote: cluster.remote, transport: cluster.transport, clock };
  await using db = await openDatabase(Northbound, { ...options, retryWrites: true });
  await insertFirstRows(db);
  await cluster.untilSettled();

  await using stack = new AsyncDisposableStack();
  const writers: Writer[] = [];
  for (const [at, server] of SERVERS.entries())
    writers.push(stack.use(await Writer.open(stage, `${server}${at}`, server)));
  cluster.delay(stage.delayMs);
  const log = new RaftLog();
  const stop = new AbortController();
  const [faults] = await Promise.all([
    causeFaults(stage, size, writers, log, stop.signal).finally(() => stop.abort()),
    ...writers.map((writer) => writer.run(stop.signal, size.hasBursts).finally(() => stop.abort())),
  ]);

  // A request that is still on its way must get its chance to commit.
  await Promise.all(writers.map(({ link }) => link.untilDelivered()));
  await db.transact((tx) => tx.where("Mirror", { name: "sum" }).mutate((row) => row.index.add(0)));
  const rows = await readModel(db);
  await cluster.untilSettled();
  log.collect(cluster.members);

  const calls = writers.flatMap((writer) => writer.calls);
  const byKind = [...Map.groupBy(calls, ({ kind }) => kind)];
  return {
    violations: findViolations(calls, log.comments(), rows),
    faults: count([...faults, ...writers.flatMap(({ link }) => link.losses)]),
    outcomes: Object.fromEntries(byKind.map(([kind, ofKind]) => [kind, count(ofKind.map(outcomeOf))])),
  };
}

/** Causes each kind of fault in turn, and returns their names. */
async function causeFaults(
  stage: Stage,
  size: Size,
  writers: readonly Writer[],
  log: RaftLog,
  stop: AbortSignal,
): Promise<string[]> {
  const { cluster, clock } = stage;
  const until = async (isDone: () => boolean): Promise<void> => {
    while (!isDone() && !stop.aborted) await pause(clock, POLL_MS);
  };
  const untilCallsEnd = async (): Promise<void> => {
    const before = new Map(writers.map((writer) => [writer, writer.rounds]));
    await until(() => [...before].every(([writer, rounds]) => writer.rounds > rounds));
  };
  const ended = (): number => writers.reduce((sum, { calls }) => sum + calls.length, 0);
  const links = writers.map(({ link }) => link);
  const kinds = Object.entries(FAULTS);
  const caused: string[] = [];
  while (caused.length < size.faults && !stop.aborted) {
    const [name, cause] = kinds[caused.length % kinds.length] as (typeof kinds)[number];
    await untilCaughtUp(cluster);
    await untilCallsEnd();
    await until(() => ended() >= (caused.length + 1) * size.callsPerFault);
    log.collect(cluster.members);
    await cause({ ...stage, leader: await cluster.untilLed(), log, links, untilCallsEnd });
    caused.push(name);
  }
  await untilCallsEnd();
  return caused;
}

function count(names: readonly string[]): Counts {
  return Object.fromEntries([...Map.groupBy(names, (name) => name)].map(([name, all]) => [name, all.length]));
}
