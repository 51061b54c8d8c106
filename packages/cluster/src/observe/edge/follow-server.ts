/** Follows the row of one database in `_Server` until the signal is aborted. It connects again after a restart. */
import { type Json, OvsdbError, openSession, type RawSession, type TlsSource } from "@ovnha/client";
import type { Dialer } from "@ovnha/client/transport";
import { ClusterError } from "../../error.ts";
import type { Target } from "../../site/targets.ts";
import { readServerRow, selectServer } from "../server-row.ts";
import type { Answer, ServerRow } from "../types.ts";
import { sessionOptions, timed } from "./ask.ts";
import { wasDropped } from "./dropped.ts";
import { pause } from "./pause.ts";
import { findClosingRaftPort, unlessRaftPort } from "./raft-port.ts";

export type FollowOptions = {
  readonly timeoutMs: number;
  readonly pollMs: number;
  readonly tls?: TlsSource | undefined;
  readonly transport?: Dialer | undefined;
  readonly signal: AbortSignal;
  /** Receives each answer. `isNews`: the monitor reported it. */
  readonly take: (server: Answer<ServerRow | undefined>, isNews: boolean) => void;
};

/** Without "index", which changes with every commit and is asked for regularly. */
const MONITORED = ["name", "model", "connected", "leader", "cid", "sid"];

export async function followServer(target: Target, options: FollowOptions): Promise<void> {
  const { signal, pollMs } = options;
  while (!signal.aborted) {
    const session = openSession([...target.remotes], sessionOptions(options));
    try {
      await followSession(session, target, options);
    } finally {
      await session.close();
    }
    await pause(pollMs, signal);
  }
}

async function startMonitor(session: RawSession, target: Target, options: FollowOptions): Promise<void> {
  const { timeoutMs } = options;
  try {
    await unlessRaftPort(session, session.call("monitor", monitorParams(), { timeoutMs }));
  } catch (error) {
    if (!wasDropped(error)) throw error;
    throw (await findClosingRaftPort([...target.remotes], sessionOptions(options), timeoutMs)) ?? error;
  }
}

/** Returns when the session ends or does not answer. */
async function followSession(session: RawSession, target: Target, options: FollowOptions): Promise<void> {
  const { signal, timeoutMs, pollMs } = options;
  const via = target.remotes.join(",");
  let last: Answer<ServerRow | undefined> | undefined;
  const reading = readUpdates(session, target.database, (told) => {
    if (last?.ok !== true || signal.aborted) return;
    last = { ...last, value: told(last.value), atMs: Date.now() };
    options.take(last, true);
  });
  reading.catch(() => {});
  let isMonitored = false;
  let wake: (() => void) | undefined;
  let isOver = false;
  void session.closed.then(() => {
    isOver = true;
    wake?.();
  });
  try {
    while (!signal.aborted) {
      last = await timed(via, async () => {
        if (!isMonitored) await startMonitor(session, target, options);
        isMonitored = true;
        return selectServer(session, target.database, timeoutMs);
      });
      if (signal.aborted) return;
      options.take(last, false);
      if (!last.ok) return;
      if (isOver) continue;
      await pause(pollMs, signal, (poke) => {
        wake = poke;
      });
    }
  } finally {
    void session.close();
    await reading;
  }
}

function monitorParams(): Json[] {
  return ["_Server", "ovnha", { Database: [{ columns: [...MONITORED] }] }];
}

async function readUpdates(
  session: RawSession,
  database: string,
  tell: (change: (before: ServerRow | undefined) => ServerRow | undefined) => void,
): Promise<void> {
  try {
    for await (const { method, params } of session.notifications()) {
      if (method !== "update") continue;
      for (const { old, new: row } of updatesOf(params[1])) {
        if (row?.["name"] === database) tell((before) => merged(before, row));
        else if (row === undefined && old?.["name"] === database) tell(() => undefined);
      }
    }
  } catch (error) {
    // The next question reports the end of the session or the invalid row.
    if (!(error instanceof OvsdbError || error instanceof ClusterError)) throw error;
  }
}

type Row = Readonly<Record<string, Json>>;

function updatesOf(tables: Json | undefined): { readonly old?: Row; readonly new?: Row }[] {
  const rows = (tables as { Database?: Record<string, { old?: Row; new?: Row }> } | null | undefined)?.Database;
  return Object.values(rows ?? {});
}

function merged(before: ServerRow | undefined, row: Row): ServerRow {
  const next = readServerRow(row, before?.hasSchema ?? true);
  return before?.index === undefined ? next : { ...next, index: before.index };
}
