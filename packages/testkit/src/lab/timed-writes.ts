/** Frequent writes up to a power cut. The labs' own clients write too rarely to measure a loss of seconds. */
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { setTimeout as pause } from "node:timers/promises";
import type { Server } from "./server.ts";

const WRITE_PAUSE_MS = 100;
/** How long the writes go on before the period that may be lost. */
const WRITING_MS = 3_000;

type Northbound = Pick<Server, "transact">;
type Write = { readonly name: string; readonly acknowledgedMs: number };

/** Only the writes of the last `lossMs` before the cut may be lost. */
export type PowerCut = { readonly writes: readonly Write[]; readonly atMs: number; readonly lossMs: number };

/** Adds an address set, which ovn-northd copies to Southbound. */
export async function timedWrite(server: Northbound): Promise<Write> {
  const name = `timed_${randomUUID().replaceAll("-", "")}`;
  await server.transact([{ op: "insert", table: "Address_Set", row: { name } }]);
  return { name, acknowledgedMs: Date.now() };
}

export async function cutPowerDuringWrites(
  server: Northbound,
  machines: readonly { powerOff(): Promise<void> }[],
  lossMs: number,
): Promise<PowerCut> {
  const writes: Write[] = [];
  while (Date.now() - (writes[0]?.acknowledgedMs ?? Date.now()) < WRITING_MS + lossMs) {
    await pause(WRITE_PAUSE_MS);
    writes.push(await timedWrite(server));
  }
  const atMs = Date.now();
  await Promise.all(machines.map((machine) => machine.powerOff()));
  return { writes, atMs, lossMs };
}

/** Throws if a required write, or one of the `earlier` ports and address sets, is missing. Returns a line for the transcript. */
export async function mustHaveWrites(server: Northbound, cut: PowerCut, earlier: readonly string[]): Promise<string> {
  const tables = ["Logical_Switch_Port", "Address_Set"];
  const rows = await server.transact(tables.map((table) => ({ op: "select", table, where: [], columns: ["name"] })));
  const restored = new Set(rows.flat().map((row) => row["name"]));
  const due = cut.writes.filter(({ acknowledgedMs }) => acknowledgedMs < cut.atMs - cut.lossMs).map(({ name }) => name);
  const missing = [...earlier, ...due].filter((name) => !restored.has(name));
  assert.deepEqual(missing, [], `${missing.length} writes from more than ${cut.lossMs} ms before the cut are lost`);
  const lost = cut.writes.filter(({ name }) => !restored.has(name));
  const lostMs = cut.atMs - (lost[0]?.acknowledgedMs ?? cut.atMs);
  return `${cut.writes.length - lost.length} of ${cut.writes.length} timed writes are back, ${due.length} of them required; the last ${lostMs} ms are lost`;
}
