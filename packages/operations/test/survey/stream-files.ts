/** Writes small files in the format of the continuous backup. */
import { createHash, randomUUID } from "node:crypto";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { STREAM_DIRECTORY, type StreamState } from "@ovnha/backup/internal";
import { onTestFinished } from "vitest";
import { CLUSTER, NB } from "../rehearse/states.ts";

function record(value: object): string {
  const text = `${JSON.stringify(value)}\n`;
  return `OVSDB JSON ${text.length} ${createHash("sha1").update(text).digest("hex")}\n${text}`;
}

export function switchRecord(): string {
  return record({ _date: 1_000, Logical_Switch: { [randomUUID()]: { name: "switch" } } });
}

export function backupDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), "ovnha-stream-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  mkdirSync(join(directory, STREAM_DIRECTORY));
  return directory;
}

/** Writes a file with two switches, its state and its copy of the site file. Returns its path. */
export function writeStream(backups: string, given: Partial<StreamState> = {}, network: string = "10.0.0"): string {
  const { database = NB, startMs = 1_000 } = given;
  const tables = { Logical_Switch: { columns: { name: { type: "string" } }, isRoot: true } };
  const snapshot = record({ name: database, version: "7.0.0", tables }) + switchRecord();
  const text = snapshot + switchRecord();
  const state: StreamState = {
    format: "ovnha-stream",
    formatVersion: 1,
    database,
    clusterId: CLUSTER,
    startMs,
    currentMs: 9_000,
    index: 40,
    snapshotBytes: snapshot.length,
    syncedBytes: text.length,
    gaps: [],
    ...given,
  };
  const time = new Date(startMs).toISOString().replaceAll(/[-:]/g, "");
  const path = join(backups, STREAM_DIRECTORY, `${database}-${time}.db`);
  const members = [1, 2, 3].map((number) => ({
    name: `m${number}`,
    address: `${network}.${number}`,
    ssh: `m${number}`,
  }));
  writeFileSync(path, text);
  writeFileSync(`${path}.stream.json`, JSON.stringify(state));
  writeFileSync(`${path}.site.yaml`, JSON.stringify({ members }));
  return path;
}
