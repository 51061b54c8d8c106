/**
 * A simulated site that remembers its rows at every moment, and a writer that backs it up with the real file, lock, retention
 * and upload code. Only the servers, the clock and the amount of missing disk space are simulated.
 */
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { vi } from "vitest";
import { History } from "../../src/follow/edge/history.ts";
import { RecordLog } from "../../src/follow/edge/record-log.ts";
import { StreamFile } from "../../src/follow/edge/stream-file.ts";
import { WriterLock } from "../../src/follow/edge/writer-lock.ts";
import type { FollowEvent } from "../../src/follow/events.ts";
import type { RetentionRequest } from "../../src/follow/policy.ts";
import { StreamUploader } from "../../src/offsite/edge/stream-uploader.ts";
import { backupName } from "../../src/store/names.ts";
import { MemoryBucket } from "../offsite/memory-bucket.ts";

export const DATABASE = "Lab";
const SCHEMA = { name: DATABASE, version: "1.0.0", tables: { Row: { columns: { n: { type: "integer" } } } } };

type Cluster = { readonly clusterId: string; readonly index: number; readonly rows: readonly string[] };

export class TwinSite {
  readonly backups: string;
  readonly bucket = new MemoryBucket();
  readonly events: FollowEvent[] = [];
  /** The site's rows at each moment that the test checks. */
  readonly moments = new Map<number, readonly string[]>();
  cluster: Cluster = { clusterId: "first", index: 1, rows: [] };

  constructor(backups: string) {
    this.backups = backups;
    mkdirSync(join(backups, "continuous"), { recursive: true });
  }

  /** Lets time pass, and remembers the moment in the middle. */
  pass(ms: number): void {
    this.moments.set(Date.now() + ms / 2, this.cluster.rows);
    vi.advanceTimersByTime(ms);
  }

  /** Inserts a row, and returns the update that a monitor would receive. */
  write() {
    this.pass(100);
    const { index, rows } = this.cluster;
    const uuid = `00000000-0000-4000-8000-${String(this.moments.size).padStart(12, "0")}`;
    this.cluster = { ...this.cluster, index: index + 1, rows: [...rows, uuid] };
    return { Row: { [uuid]: { insert: { n: 1 } } } };
  }
}

export class TwinWriter implements AsyncDisposable {
  readonly lock: WriterLock;
  readonly history: History;
  readonly uploader: StreamUploader;
  file: StreamFile | undefined;
  readonly #site: TwinSite;

  constructor(site: TwinSite, retention: RetentionRequest) {
    const { backups, bucket, events } = site;
    const place = { backups, directory: join(backups, "continuous"), database: DATABASE };
    this.#site = site;
    this.lock = new WriterLock(place.directory, DATABASE);
    this.history = new History({ ...place, retention, emit: (event) => events.push(event) });
    this.uploader = new StreamUploader({
      ...place,
      bucket,
      expired: this.history.expiryIn(bucket),
      onRemoved: (entry, remaining) => this.history.reportRemoval(entry, remaining, "expired"),
      onProblem: () => {},
    });
  }

  /** Identifies the cluster, and starts a file with a snapshot. Returns its path. */
  async startFile(): Promise<string> {
    this.#site.pass(100);
    const { clusterId, index, rows } = this.#site.cluster;
    const identity = { clusterId, globalRow: "site" };
    await this.history.identify(identity);
    const path = join(this.#site.backups, "continuous", backupName(DATABASE, new Date(), false));
    const log = new RecordLog(path, "wx+");
    log.append(SCHEMA);
    log.append({ _date: Date.now(), Row: Object.fromEntries(rows.map((uuid) => [uuid, { n: 1 }])) });
    const period = { startMs: Date.now(), currentMs: Date.now(), gaps: [] };
    const content = { database: DATABASE, index, snapshotBytes: log.sizeBytes, syncedBytes: log.sizeBytes };
    const state = { format: "ovnha-stream", formatVersion: 1, ...identity, ...period, ...content } as const;
    this.file?.[Symbol.dispose]();
    this.file = new StreamFile(path, log, state, "", "");
    await this.confirm();
    return path;
  }

  /** Syncs the file after the members have confirmed that it is up to date. */
  async confirm(): Promise<void> {
    this.#site.pass(100);
    this.file?.reachTime(Date.now(), Date.now());
    await this.file?.sync();
  }

  /** Ends like a killed process, without a last sync or upload. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.file?.[Symbol.dispose]();
    this.file = undefined;
    await this.lock[Symbol.asyncDispose]();
  }
}
