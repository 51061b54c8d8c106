/** Writes a file of a continuous backup without a cluster. Its rows are logical flows, so it compresses as real data does. */
import { createHash, randomUUID } from "node:crypto";
import { appendFileSync, mkdirSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { STREAM_DIRECTORY, type StreamState } from "@ovnha/backup/internal";

const CLUSTER_ID = "00000000-0000-4000-8000-000000000001";

/** Returns a record that inserts rows of about 250 bytes each. */
export function flowsRecord(rows: number): Buffer {
  const flows = Array.from({ length: rows }, (_, row) => {
    const match = `inport == "namespace${row % 97}.pod-${row}" && ip4.src == 10.0.${row % 256}.1`;
    return [
      randomUUID(),
      { logical_datapath: ["uuid", randomUUID()], pipeline: "ingress", priority: 50, match, actions: "next;" },
    ];
  });
  const body = `${JSON.stringify({ Logical_Flow: Object.fromEntries(flows) })}\n`;
  return Buffer.from(`OVSDB JSON ${body.length} ${createHash("sha1").update(body).digest("hex")}\n${body}`);
}

export class ContinuousFile {
  readonly path: string;
  state: StreamState;

  constructor(backups: string, start: Pick<StreamState, "database" | "startMs" | "index">, bytes: number) {
    const stamp = new Date(start.startMs).toISOString().replace(/[-:]/g, "");
    this.path = join(backups, STREAM_DIRECTORY, `${start.database}-${stamp}.db`);
    mkdirSync(dirname(this.path), { recursive: true });
    // The record is larger than gzip's window, so repeating it does not help the compression.
    const record = flowsRecord(1_000);
    let snapshotBytes = 0;
    for (; snapshotBytes < bytes; snapshotBytes += record.length) appendFileSync(this.path, record);
    writeFileSync(`${this.path}.site.yaml`, "members: []\n");
    const reach = { currentMs: start.startMs, snapshotBytes, syncedBytes: snapshotBytes, gaps: [] };
    this.state = { format: "ovnha-stream", formatVersion: 1, clusterId: CLUSTER_ID, ...start, ...reach };
    this.advance(start.startMs);
  }

  /** Saves the state at a later time, after appending a change if there is one. */
  advance(currentMs: number, change?: Buffer): void {
    const { index, syncedBytes } = this.state;
    if (change !== undefined) appendFileSync(this.path, change);
    this.state = {
      ...this.state,
      currentMs,
      ...(change && { index: index + 1, syncedBytes: syncedBytes + change.length }),
    };
    writeFileSync(`${this.path}.stream.json`, JSON.stringify(this.state));
  }

  remove(): void {
    for (const suffix of ["", ".stream.json", ".site.yaml"]) rmSync(this.path + suffix);
  }
}
