/** Small Northbound files as text. */
import { createHash, randomUUID } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { StreamState } from "@ovnha/backup/internal";

export function record(json: object): string {
  const body = `${JSON.stringify(json)}\n`;
  return `OVSDB JSON ${body.length} ${createHash("sha1").update(body).digest("hex")}\n${body}`;
}

export const SCHEMA: string = record({
  name: "OVN_Northbound",
  version: "7.0.0",
  tables: { Logical_Switch: { isRoot: true, columns: { name: { type: "string" } } } },
});

export const minute = (number: number): number => Date.UTC(2026, 0, 1, 9, number);

/** A transaction that adds one switch at the given minute. */
export function addsSwitch(at: number): object {
  return { Logical_Switch: { [randomUUID()]: { name: `minute${at}` } }, _date: minute(at) };
}

/** Writes a file of the continuous backup that adds a switch in each of the minutes, and returns its path. */
export function writeStream(backups: string, minutes: readonly number[], more: Partial<StreamState> = {}): string {
  const records = minutes.map((at) => record(addsSwitch(at)));
  const text = SCHEMA + records.join("");
  const state: StreamState = {
    format: "ovnha-stream",
    formatVersion: 1,
    database: "OVN_Northbound",
    clusterId: "c1000000-0000-4000-8000-000000000000",
    startMs: minute(Math.min(...minutes)),
    currentMs: minute(Math.max(...minutes) + 1),
    index: Math.max(...minutes),
    snapshotBytes: (SCHEMA + records[0]).length,
    syncedBytes: text.length,
    gaps: [],
    ...more,
  };
  const stamp = new Date(state.startMs).toISOString().replace(/[-:]/g, "");
  const path = join(backups, "continuous", `OVN_Northbound-${stamp}.db`);
  mkdirSync(join(backups, "continuous"), { recursive: true });
  writeFileSync(path, text);
  writeFileSync(`${path}.stream.json`, JSON.stringify(state));
  return path;
}
