/** The off-site copy on a real S3 server: following 100 MB with upload, and the memory for copying 1 GB in both directions. */
import { linkSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import type { Manifest } from "@ovnha/backup";
import { digestFile, UPLOAD_STEP_MS } from "@ovnha/backup/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { bundle } from "@ovnha/testkit/bundle";
import { realS3, startS3Server } from "@ovnha/testkit/s3";
import { measureFollow } from "./follow.ts";
import { ContinuousFile } from "./support/continuous-file.ts";
import { timed } from "./support/programs.ts";
import { limitRow, type Row } from "./support/table.ts";

const DATABASE = "OVN_Southbound";
/** It uses names that the built package does not export. Stripping the types of the sources would count as its memory. */
const CHILD = await bundle(new URL("children/offsite-ours.mjs", import.meta.url));
const MEGABYTES = Number(process.env["MEGABYTES"] ?? 1_000);

export async function run(): Promise<Row[]> {
  if (realS3() === "skip") throw new Error("offsite needs root, and minio and curl in PATH");
  await using s3 = await startS3Server();
  // The caller's own variables must not send the data elsewhere.
  for (const name of Object.keys(process.env)) if (name.startsWith("AWS_")) delete process.env[name];
  Object.assign(process.env, s3.env);
  const address = `s3://${s3.bucket}`;
  // A resumed backup uploads at once, so its next upload falls inside the measured turn.
  const turns = { rounds: 40, turnMs: UPLOAD_STEP_MS, catchUpMs: 400 };
  const followRows = await measureFollow({ ...turns, megabytesMax: 180, offsite: `${address}/follow` });
  return [...followRows, ...(await transferRows(address))];
}

async function transferRows(address: string): Promise<Row[]> {
  const backups = temporaryFolder();
  const { path } = new ContinuousFile(backups, { database: DATABASE, startMs: Date.now(), index: 1 }, MEGABYTES * 1e6);
  const { bytes, sha256 } = await digestFile(path);
  const name = basename(path);
  linkSync(path, join(backups, name));
  const manifest = manifestOf({ name, compression: "none", bytes, sha256, contentBytes: bytes });
  writeFileSync(join(backups, `${name}.manifest.json`), JSON.stringify(manifest));

  const rows: Row[] = [];
  for (const [kind, file] of Object.entries({ periodic: name, continuous: relative(backups, path) })) {
    const into = temporaryFolder();
    for (const [direction, directory] of Object.entries({ upload: backups, download: into }))
      for (const { wallMs, rssMiB } of timed(process.execPath, [
        CHILD,
        direction,
        kind,
        `${address}/${kind}`,
        directory,
      ])) {
        const what = `${direction} of a ${MEGABYTES} MB ${kind} backup (${(wallMs / 1_000).toFixed(0)} s)`;
        rows.push(limitRow(`${what}: peak memory`, (rssMiB * 2 ** 20) / 1e6, 300, "MB"));
      }
    if ((await digestFile(join(into, file))).sha256 !== sha256) throw new Error(`the ${kind} download differs`);
    removeFolder(into);
  }
  removeFolder(backups);
  return rows;
}

function manifestOf(file: Manifest["file"]): Manifest {
  return {
    format: "ovnha-backup",
    formatVersion: 1,
    createdAt: new Date().toISOString(),
    durationMs: 0,
    database: DATABASE,
    schema: {},
    rows: {},
    file,
    source: { kind: "server", place: "benchmark", model: "standalone", warnings: [] },
    tool: { name: "ovnha", version: "0", engine: "native" },
    set: { id: "benchmark", databases: [DATABASE] },
  };
}
