/** A backup directory with a simulated writer and clock, and a real uploader. Its files are valid databases. */
import { createHash } from "node:crypto";
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import type { BackupError } from "../../src/error.ts";
import type { Bucket } from "../../src/offsite/bucket.ts";
import { StreamUploader, type StreamUploadOptions } from "../../src/offsite/edge/stream-uploader.ts";
import { UPLOAD_STEP_MS } from "../../src/offsite/edge/upload-loop.ts";
import type { Manifest } from "../../src/store/manifest.ts";
import { formatMark } from "../../src/store/mark.ts";
import { backupName, manifestName, siteName, streamStateName, verifiedName } from "../../src/store/names.ts";
import type { StreamState } from "../../src/store/stream-state.ts";

const DATABASE = "Lab";
const SCHEMA = { name: DATABASE, version: "1.0.0", tables: { Row: { columns: { text: { type: "string" } } } } };

function record(value: unknown): string {
  const body = `${JSON.stringify(value)}\n`;
  return `OVSDB JSON ${body.length} ${createHash("sha1").update(body).digest("hex")}\n${body}`;
}

export function uuid(number: number): string {
  return `${String(number).padStart(8, "0")}-0000-4000-8000-000000000000`;
}

export class SimulatedSite {
  readonly backups: string = temporaryFolder();
  readonly problems: BackupError[] = [];
  readonly options: StreamUploadOptions;
  nowMs: number = Date.UTC(2025, 0, 1);
  clusterId: string = uuid(1);
  uploader: StreamUploader;
  /** The current continuous file, and its state. Call `startFile` first. */
  path!: string;
  state!: StreamState;
  #index: number = 0;

  constructor(bucket: Bucket, options: Partial<StreamUploadOptions> = {}) {
    mkdirSync(join(this.backups, "continuous"));
    this.options = {
      bucket,
      backups: this.backups,
      database: DATABASE,
      expired: () => [],
      onProblem: (error) => this.problems.push(error),
      now: () => this.nowMs,
      ...options,
    };
    this.uploader = new StreamUploader(this.options);
  }

  restartUploader(): void {
    this.uploader = new StreamUploader(this.options);
  }

  /** Starts a continuous file with one row of about this size, and returns its path. */
  startFile(bytes: number = 10): string {
    const startMs = ++this.nowMs;
    const snapshot = record(SCHEMA) + this.#row(bytes);
    this.path = join(this.backups, "continuous", backupName(DATABASE, new Date(startMs), false));
    writeFileSync(this.path, snapshot);
    writeFileSync(siteName(this.path), "members: []\n");
    const identity = {
      format: "ovnha-stream",
      formatVersion: 1,
      database: DATABASE,
      clusterId: this.clusterId,
    } as const;
    const sizes = { snapshotBytes: snapshot.length, syncedBytes: snapshot.length };
    this.#save({ ...identity, ...sizes, startMs, currentMs: startMs, index: this.#index, gaps: [] });
    return this.path;
  }

  /** Advances the clock by one step of the uploader, and appends a row unless `bytes` is 0. */
  write(bytes: number = 10): void {
    this.nowMs += UPLOAD_STEP_MS;
    const change = bytes === 0 ? "" : this.#row(bytes);
    appendFileSync(this.path, change);
    const syncedBytes = this.state.syncedBytes + change.length;
    this.#save({ ...this.state, syncedBytes, currentMs: this.nowMs, index: this.#index });
  }

  /** Writes and uploads for a number of steps. */
  async run(steps: number, bytes: number = 10): Promise<void> {
    for (let step = 0; step < steps; step++) {
      this.write(bytes);
      await this.uploader.step();
    }
  }

  /** Adds a verified periodic backup an hour later, and returns its path. */
  addBackup(bytes: number = 10, rows: number = 1): string {
    this.nowMs += 3_600_000;
    const createdAt = new Date(this.nowMs).toISOString();
    const path = join(this.backups, backupName(DATABASE, new Date(this.nowMs), false));
    const text = record(SCHEMA) + this.#row(bytes);
    const sha256 = createHash("sha256").update(text).digest("hex");
    const manifest: Manifest = {
      format: "ovnha-backup",
      formatVersion: 1,
      createdAt,
      durationMs: 1,
      database: DATABASE,
      schema: { version: SCHEMA.version },
      cluster: { cid: this.clusterId, index: this.#index },
      rows: { Row: rows },
      file: { name: basename(path), compression: "none", bytes: text.length, sha256, contentBytes: text.length },
      source: { kind: "server", place: "simulation", model: "clustered", warnings: [] },
      tool: { name: "ovnha", version: "0", engine: "native" },
      set: { id: createdAt, databases: [DATABASE] },
    };
    const mark = formatMark({
      format: "ovnha-verified",
      formatVersion: 1,
      sha256,
      verifiedAt: createdAt,
      level: "verified",
    });
    writeFileSync(path, text);
    writeFileSync(siteName(path), "members: []\n");
    writeFileSync(verifiedName(path), mark);
    writeFileSync(manifestName(path), JSON.stringify(manifest));
    return path;
  }

  #row(bytes: number): string {
    return record({ Row: { [uuid(++this.#index)]: { text: "x".repeat(bytes) } }, _date: this.nowMs });
  }

  #save(state: StreamState): void {
    this.state = state;
    // ext4 flushes a file that is overwritten, which is much slower.
    rmSync(streamStateName(this.path), { force: true });
    writeFileSync(streamStateName(this.path), JSON.stringify(state));
  }
}
