/** Works on the files of one host through its runner. */
import { channel } from "node:diagnostics_channel";
import { createReadStream, statSync } from "node:fs";
import type { Runner, RunOptions, RunResult } from "@ovnha/runner";
import { BackupError } from "../../error.ts";
import { folderOf, type Owner } from "@ovnha/cluster/internal/core";
import { parseSpace, SPACE_FORMAT, usableBytes } from "@ovnha/cluster/internal";
import type { HostFile } from "../host-file.ts";
import { type FileOperation, IN_THE_WAY, NOT_THE_SAME, scriptArguments } from "../host-script.ts";
import { deviceText, parseLocks } from "../locks.ts";
import { inPlace, type Place, placeOf } from "./place.ts";

/** Limit for reading or writing a whole database file, in ms. */
const BULK_MS = 3_600_000;
const QUICK_MS = 30_000;
/** Limit for other operations on files, in ms. A busy disk can need minutes to sync. */
const FILES_MS = 600_000;

/** Prints inode and device of every file that a process has open. */
const OPEN_FILES = 'stat -L -c "%i|%d" "/proc/$1/fd/"* 2>/dev/null';

export interface Found extends HostFile {
  readonly isFolder: boolean;
  /** Decimal, as stat(1) prints them. */
  readonly inode: string;
  readonly device: string;
  readonly uid: number;
  readonly gid: number;
}

/** A host of a cluster. Every method rejects with a `BackupError` that names the host and the path. */
export class Host {
  readonly name: string;
  readonly runner: Runner;
  /** Cancels everything that runs on this host. */
  readonly signal: AbortSignal | undefined;
  readonly #places = new Map<string, Promise<Place>>();

  constructor(name: string, runner: Runner, signal?: AbortSignal) {
    this.name = name;
    this.runner = runner;
    this.signal = signal;
  }

  /** Runs a program until it exits or the signal is aborted. */
  exec(command: readonly string[], options: Omit<RunOptions, "signal">): Promise<RunResult> {
    const [program = "", ...args] = command;
    const { signal } = this;
    return this.runner.run(program, args, { ...options, ...(signal === undefined ? {} : { signal }) });
  }

  /** Runs a program that only looks, with English messages, because some of them are parsed. In a pod it may run twice. */
  run(command: readonly string[], timeoutMs: number = QUICK_MS): Promise<RunResult> {
    return this.exec(["env", "LC_ALL=C", ...command], { timeoutMs, isRepeatable: true });
  }

  error(code: "IO" | "EXISTS" | "NOT_FOUND" | "DAMAGED", path: string, message: string, remedy?: string): BackupError {
    return new BackupError(code, `${this.name} (${this.runner.name}): ${message}`, { path, remedy });
  }

  /**
   * Runs operations in a folder with the rights of its owner (see path-owner.ts), in one command. Returns the line that each
   * operation printed.
   * @throws BackupError `EXISTS`, `DAMAGED`, `IO`
   */
  async files(
    folder: string,
    operations: readonly FileOperation[],
    options: Omit<RunOptions, "signal"> = {},
  ): Promise<string[]> {
    const result = await this.#script(folder, operations, options);
    const { exitCode, stdout, stderr } = result;
    if (exitCode === 0) return stdout.replace(/\n$/, "").split("\n");
    const reason = stderr.trim() || `exit code ${exitCode ?? result.signal}`;
    if (exitCode === IN_THE_WAY)
      throw this.error(
        "EXISTS",
        folder,
        reason,
        "ovnha does not overwrite files. Inspect the existing file. If no server uses it, move it elsewhere and keep it",
      );
    if (exitCode === NOT_THE_SAME) throw this.error("DAMAGED", folder, reason, "try again");
    const remedy = /No space left|quota/i.test(reason) ? `free space on ${this.name}` : undefined;
    throw this.error("IO", folder, `a file operation failed in ${folder}: ${reason}`, remedy);
  }

  /** Runs a program with the rights of a folder's owner. Arguments that are paths in the folder are adapted to that. */
  async execIn(folder: string, command: readonly string[], options: Omit<RunOptions, "signal">): Promise<RunResult> {
    const place = await this.#place(folder);
    // A process with fewer rights must not share the caller's terminal, because it could type commands into it (TIOCSTI).
    const ownGroup = place.prefix.length > 0 && this.runner.name === "local";
    return this.exec([...place.prefix, ...command.map((word) => inPlace(place, word))], { ownGroup, ...options });
  }

  #script(
    folder: string,
    operations: readonly FileOperation[],
    options: Omit<RunOptions, "signal">,
  ): Promise<RunResult> {
    return this.execIn(folder, ["sh", ...scriptArguments(operations)], { timeoutMs: FILES_MS, ...options });
  }

  #place(folder: string): Promise<Place> {
    const known = this.#places.get(folder);
    if (known !== undefined) return known;
    const place = placeOf(this, folder);
    this.#places.set(folder, place);
    // An error can be temporary, such as a missing mount, so it is not kept.
    place.catch(() => this.#places.delete(folder));
    return place;
  }

  /** Returns the facts about a path, and follows symbolic links. Undefined: it does not exist. */
  async find(path: string): Promise<Found | undefined> {
    const { exitCode, stdout, stderr } = await this.run(["stat", "-L", "-c", "%f|%s|%u|%g|%U|%G|%Y|%i|%d", "--", path]);
    if (exitCode === 0 && FOUND.test(stdout)) return parseFound(stdout.trim());
    if (/No such file or directory|Not a directory/.test(stderr)) return undefined;
    throw this.error("IO", path, `cannot read ${path}: ${stderr.trim() || JSON.stringify(stdout)}`);
  }

  /** Returns the SHA-256 in hexadecimal digits. Undefined: the file does not exist. */
  async hash(path: string): Promise<string | undefined> {
    const [hash = ""] = await this.files(folderOf(path), [["hash", path]], { timeoutMs: BULK_MS });
    return hash === "missing" ? undefined : hash;
  }

  /** Returns the bytes that {@link files} can write to a directory. Root's reserve counts if root writes there. */
  async freeBytes(folder: string): Promise<number> {
    const script = `stat -f -c ${SPACE_FORMAT} -- "$1" && if [ -O "$1" ]; then id -u; fi`;
    const { exitCode, stdout, stderr } = await this.run(["sh", "-c", script, "ovnha", folder]);
    if (exitCode !== 0) throw this.error("IO", folder, `cannot read the free space of ${folder}: ${stderr.trim()}`);
    const [space = "", writerUid] = stdout.split("\n");
    return usableBytes(parseSpace(space), writerUid === "0");
  }

  /** Whether files can be created in the folder with the rights that {@link files} uses. */
  async isWritable(folder: string): Promise<boolean> {
    return (await this.files(folder, [["writable", folder]], { isRepeatable: true }))[0] === "yes";
  }

  /** Sends a file of this machine to the host. An existing file with the same content is kept. */
  async put(local: string, to: string, sha256: string, owner: Owner, mode: number, folder: string): Promise<void> {
    const [there] = await this.files(folder, [["hash", to]], { timeoutMs: BULK_MS });
    if (there === sha256) return;
    const operation = ["put", to, sha256, `0${mode.toString(8)}`, `${owner.user}:${owner.group}`] as const;
    await this.files(folder, [operation], { timeoutMs: BULK_MS, input: chunksOf(local, this.name) });
  }

  /** Whether a process holds the lock of a database file. */
  async lock(path: string): Promise<"free" | "held" | "unknown"> {
    const { exitCode, stdout } = await this.#script(folderOf(path), [["lock", path]], { isRepeatable: true });
    if (exitCode !== 0) return "unknown";
    const [first = "", ...locks] = stdout.split("\n");
    if (first === "free") return "free";
    const [inode, device = "0"] = first.split("|");
    for (const held of parseLocks(locks.join("\n"))) {
      if (held.inode !== inode) continue;
      if (held.device === deviceText(BigInt(device))) return "held";
      // Some file systems report another device in stat(2), and a file on another device can have the same inode.
      const { stdout: files } = await this.run(["sh", "-c", OPEN_FILES, "ovnha", held.pid]);
      if (files === "" ? await this.#isServer(held.pid) : files.split("\n").includes(first)) return "held";
    }
    return "free";
  }

  /** Used if this user may not see the open files of the process. */
  async #isServer(pid: string): Promise<boolean> {
    // A process that is ending has no open files either. It keeps its name, but not its command line.
    return /^[^\0]*ovsdb-/.test((await this.run(["cat", `/proc/${pid}/cmdline`])).stdout);
  }
}

const FOUND = /^[0-9a-f]+\|\d+\|\d+\|\d+\|[^|]*\|[^|]*\|-?\d+\|\d+\|\d+$/m;

function parseFound(line: string): Found {
  const [raw = "0", size = "0", uid = "0", gid = "0", user = "", group = "", time = "0", inode = "0", device = "0"] =
    line.split("|");
  const mode = Number.parseInt(raw, 16);
  const named = (name: string, id: string): string => (name === "" || name === "UNKNOWN" ? id : name);
  return {
    isFolder: (mode & 0o170000) === 0o040000,
    mode: mode & 0o7777,
    sizeBytes: Number(size),
    uid: Number(uid),
    gid: Number(gid),
    owner: { user: named(user, uid), group: named(group, gid) },
    modifiedMs: Number(time) * 1000,
    inode,
    device,
  };
}

/** Reports how far the work on a file has come; see docs/reference/commands.md#progress. */
const progress = channel("ovnha:progress");

async function* chunksOf(path: string, host: string): AsyncGenerator<Uint8Array> {
  const totalBytes = statSync(path).size;
  // Larger chunks leave so little other garbage that V8 collects them only when tens of megabytes have piled up.
  const stream = createReadStream(path, { highWaterMark: 256 * 1024 });
  for await (const chunk of stream) {
    yield chunk as Uint8Array;
    progress.publish({ work: "send", path, host, doneBytes: stream.bytesRead, totalBytes });
  }
}
