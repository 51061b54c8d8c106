/** Creates the files of all members of a new cluster from one reading of the rows. */
import { createHash, randomBytes } from "node:crypto";
import { type FileHandle, rm } from "node:fs/promises";
import { basename } from "node:path";
import { stringifyJson } from "@ovnha/client/core";
import { type DiskImage, encodeHeader, encodeRecord } from "@ovnha/raft";
import { type FromFile, readSchema, schemaText, withoutEphemeral } from "../../content/content.ts";
import { DbFileError } from "../../error.ts";
import { DbFile, openDbFile } from "../../file/edge/db-file.ts";
import { readableOf, sha1Hex, WINDOW_BYTES } from "../../file/edge/file.ts";
import { Pace, runPaced } from "../../file/edge/pace.ts";
import { placeNew, refuseTaken } from "../../file/edge/place.ts";
import { type Proved, proveSound } from "../../quick-check/edge/quick-check.ts";
import { transactionEnd } from "../../record/annotations.ts";
import { writeAll } from "../../record/edge/record-writer.ts";
import type { TransactionPlace } from "../../record/file-record.ts";
import { formatRecord, formatRecordHeader } from "../../record/record.ts";
import type { Step } from "../../replay/replay.ts";
import { baseOf } from "../../replay/replay-in-place.ts";
import type { Readable, Span } from "../../scan/window.ts";
import type { StandaloneSurvey } from "../../survey/survey.ts";
import { type NewMemberFile, memberImages } from "../member-images.ts";
import { refuseLost } from "./content-of.ts";
import type { CreateClusterOptions } from "./create.ts";
import { flatten } from "./flatten.ts";
import { drawUuid } from "./create.ts";
import { sha256Of } from "./sha256.ts";
import { whileSyncing } from "./while-syncing.ts";

export type ClusterFilesOptions = FromFile &
  Pick<CreateClusterOptions, "clusterId" | "entryId" | "index" | "electionTimerMs" | "signal"> & {
    /** All members of the cluster. */
    readonly members: readonly NewMemberFile[];
    /** Also computes the SHA-256 of each new file, in parallel with its verification. Default: false. */
    readonly sha256?: boolean | undefined;
  };

export type ClusterFiles = {
  readonly clusterId: string;
  /** The number of rows in each table that has any. */
  readonly rows: ReadonlyMap<string, number>;
  /** With the option `sha256`: the hexadecimal hash of each new file, by its path. */
  readonly sha256?: ReadonlyMap<string, string>;
};

/** A standalone file with one transaction whose rows were checked. */
type Checked = Proved & { readonly file: DbFile };

/** A text, or a part of the source. */
type Part = Buffer | Span;

/**
 * Creates a file for every member of a new cluster, so that none has to join. The rows are checked as by `createCluster`, but
 * only once, and are not kept in memory; see `flatten`. Each file is read again and compared with the source before it appears.
 *
 * @throws DbFileError as `createCluster` does. After an error there is no file.
 */
export async function createClusterFiles(options: ClusterFilesOptions): Promise<ClusterFiles> {
  const { source, members, includeUncommitted, signal } = options;
  const { clusterId = drawUuid(), entryId = drawUuid() } = options;
  const imagesOf = memberImages({ ...options, clusterId, entryId });
  for (const { path } of members) await refuseTaken(path);
  const write = async (checked: Checked): Promise<ClusterFiles> => {
    const sha256 = await writeMembers(checked, imagesOf(checked.schema.name), options);
    return {
      clusterId,
      rows: new Map([...checked.rows].filter(([, size]) => size > 0)),
      ...(options.sha256 === true && { sha256 }),
    };
  };
  using file = await openDbFile(source, { signal });
  const sound = await proveSound(file, { signal });
  if (sound !== undefined) return await write({ file, ...sound });
  refuseLost(source, (await file.survey({ signal })).damage);
  const path = `${members[0]?.path}.rows-${randomBytes(4).toString("hex")}`;
  try {
    const { rows } = await flatten(file, path, { includeUncommitted, signal });
    using flat = await openDbFile(path, { signal });
    const survey = (await flat.survey({ signal })) as StandaloneSurvey;
    const schema = readSchema(flat.json({ start: survey.place.bodyOffset, end: survey.place.endOffset }));
    const base = baseOf(survey, (of) => flat.reread(of));
    const { tables } = ((await runPaced(base, signal)) as Step).transaction as TransactionPlace;
    const spans = new Map(tables.map(({ name, span }) => [name, span]));
    return await write({ file: flat, schema, rows: new Map(Object.entries(rows)), spans });
  } finally {
    await rm(path, { force: true });
  }
}

/** Writes and verifies the files. Returns their hashes by path, if the options ask for them. */
async function writeMembers(
  { file, schema, spans }: Checked,
  images: readonly DiskImage[],
  options: ClusterFilesOptions,
): Promise<ReadonlyMap<string, string>> {
  const { source, members, comment = `created from ${basename(source)}`, dateMs = Date.now(), signal } = options;
  const shared: Part[] = [
    Buffer.from(`[${schemaText(withoutEphemeral(schema))},{`),
    ...[...spans].flatMap(([name, span]) => [Buffer.from(`${JSON.stringify(name)}:`), span, Buffer.from(",")]),
    Buffer.from(`${transactionEnd({ comment, dateMs })}]`),
  ];
  const sharedBytes = shared.reduce((sum, part) => sum + ("start" in part ? part.end - part.start : part.length), 0);
  const paths = members.map(({ path }) => path);
  const hashes = new Map<string, string>();
  await placeAll(paths, [], async (handles) => {
    const drafts = handles.map((handle, at) => new MemberDraft(handle, images[at] as DiskImage, sharedBytes));
    for await (const piece of piecesOf(file.file, shared, signal))
      await settled(drafts.map((draft) => draft.add(piece)));
    await settled(drafts.map((draft) => draft.finish()));
    const written = drafts.map((draft, at) => draft.open(paths[at] ?? ""));
    const files = handles.map((handle, at) => ({ handle, path: paths[at] ?? "" }));
    const verify = async (): Promise<void> => {
      for (const one of written) await checkRecords(one, signal);
      await compare(piecesOf(file.file, shared, signal), written);
    };
    // Each thread needs memory, and one keeps up with the verification.
    const hash = async (): Promise<void> => {
      for (const { file, fd } of options.sha256 === true ? written : [])
        hashes.set(file.path, await sha256Of(file, fd, signal));
    };
    await whileSyncing(files, () => settled([verify(), hash()]));
  });
  return hashes;
}

/** Waits for all tasks before it reports one that failed, so that none meets a closed file. */
async function settled(tasks: readonly Promise<void>[]): Promise<void> {
  for (const end of await Promise.allSettled(tasks)) if (end.status === "rejected") throw end.reason;
}

/** Creates all files, or none. */
async function placeAll(
  [path, ...others]: readonly string[],
  handles: readonly FileHandle[],
  write: (handles: readonly FileHandle[]) => Promise<void>,
): Promise<void> {
  if (path === undefined) return await write(handles);
  let placed: readonly string[] = [];
  try {
    await placeNew(path, async (handle) => {
      await placeAll(others, [...handles, handle], write);
      placed = others;
    });
  } catch (error) {
    for (const other of placed) await rm(other, { force: true });
    throw error;
  }
}

/** Each piece is valid until the next one is asked for. */
async function* piecesOf(
  source: Readable,
  parts: readonly Part[],
  signal: AbortSignal | undefined,
): AsyncGenerator<Buffer> {
  const pace = new Pace(signal);
  const window = Buffer.allocUnsafe(WINDOW_BYTES);
  for (const part of parts) {
    if (!("start" in part)) yield part;
    else
      for (let at = part.start; at < part.end; at += window.length) {
        if (pace.isDue) await pace.rest();
        const piece = window.subarray(0, Math.min(window.length, part.end - at));
        if (source.readAt(at, piece) < piece.length)
          throw new DbFileError("IO", "the file became shorter while it was being read", { offset: at });
        yield piece;
      }
  }
}

type Written = { readonly file: DbFile; readonly fd: number; readonly records: number; readonly dataOffset: number };

/** A member's file that is being written. Its first record is its own header around the data that all members share. */
class MemberDraft {
  readonly #handle: FileHandle;
  readonly #image: DiskImage;
  readonly #hash = createHash("sha1");
  readonly #before: Buffer;
  readonly #after: Buffer;
  readonly #bodyBytes: number;
  readonly #dataOffset: number;
  #offset: number;

  constructor(handle: FileHandle, image: DiskImage, dataBytes: number) {
    this.#handle = handle;
    this.#image = image;
    const name = '"prev_data":';
    const text = stringifyJson(encodeHeader(image.header));
    const at = text.indexOf(`${name}null`) + name.length;
    this.#before = Buffer.from(text.slice(0, at));
    this.#after = Buffer.from(`${text.slice(at + "null".length)}\n`);
    this.#bodyBytes = this.#before.length + dataBytes + this.#after.length;
    this.#dataOffset = this.#offset = this.#line("0".repeat(40)).length + this.#before.length;
    this.#hash.update(this.#before);
  }

  async add(piece: Buffer): Promise<void> {
    const writing = this.#append([piece]);
    this.#hash.update(piece);
    await writing;
  }

  async finish(): Promise<void> {
    const texts = this.#image.records.map((record) => stringifyJson(encodeRecord(record)));
    await this.#append([this.#after, ...texts.map((text) => Buffer.from(formatRecord("CLUSTER", text, sha1Hex)))]);
    await writeAll(this.#handle, [this.#line(this.#hash.update(this.#after).digest("hex")), this.#before], 0);
  }

  /** The handle stays with its owner, so the result must not be closed. */
  open(path: string): Written {
    const file = new DbFile(readableOf(this.#handle.fd, { path, sizeBytes: this.#offset, modifiedMs: 0 }));
    return { file, fd: this.#handle.fd, records: 1 + this.#image.records.length, dataOffset: this.#dataOffset };
  }

  async #append(buffers: readonly Buffer[]): Promise<void> {
    await writeAll(this.#handle, buffers, this.#offset);
    for (const { length } of buffers) this.#offset += length;
  }

  #line(sha1: string): Buffer {
    return Buffer.from(formatRecordHeader({ magic: "CLUSTER", bodyBytes: this.#bodyBytes, sha1 }));
  }
}

async function checkRecords({ file, records }: Written, signal: AbortSignal | undefined): Promise<void> {
  const found = await file.skim({ signal });
  const fault = found.damage ?? found.refusal ?? found.unloadable;
  if (fault !== undefined || found.records !== records)
    throw notAsWritten(file, fault?.message ?? "records are missing");
}

async function compare(pieces: AsyncIterable<Buffer>, files: readonly Written[]): Promise<void> {
  let window = Buffer.allocUnsafe(WINDOW_BYTES);
  let offset = 0;
  for await (const piece of pieces) {
    if (piece.length > window.length) window = Buffer.allocUnsafe(piece.length);
    const found = window.subarray(0, piece.length);
    for (const { file, dataOffset } of files)
      if (file.file.readAt(dataOffset + offset, found) < found.length || !found.equals(piece))
        throw notAsWritten(file, `its rows differ from the source near offset ${dataOffset + offset}`);
    offset += piece.length;
  }
}

function notAsWritten({ path }: DbFile, why: string): DbFileError {
  return new DbFileError(
    "IO",
    `${path} failed verification after it was written: ${why}. Check the disk, and try again`,
    { path },
  );
}
