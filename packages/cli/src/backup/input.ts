/** The backups of a command that are not local files yet: `-` for an archive on standard input, and `s3://` addresses. */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import { BackupError, type BucketProblem, downloadBucket } from "@ovnha/backup";
import {
  copyPathOf,
  isBucketAddress,
  problemsHidingData,
  receiveArchive,
  type Scratch,
  scratchFolder,
} from "@ovnha/backup/internal";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { CHECK_PREFIX, openAddress, showingAddresses, withAddresses } from "./bucket.ts";

export const INPUT_FILE = "standard-input.tar";

/** What is downloaded from a bucket. Default: the backups that a restore could choose. */
export type Selection = {
  readonly wanted?: "all";
  readonly atMs?: number | undefined;
  /** Selects one database, by its schema name. */
  readonly database?: string;
};

/** Stores a command's inputs in one directory, which is created when it is first needed. */
export class Inputs {
  /** Shows the addresses of downloads instead of their paths. */
  readonly terminal: Terminal;
  /** The selected backups that have missing or damaged objects. A warning has been printed for each. */
  readonly problems: BucketProblem[] = [];
  readonly #makeFolder: () => Scratch;
  #folder: Scratch | undefined;

  private constructor(terminal: Terminal, makeFolder: () => Scratch) {
    this.terminal = showingAddresses(terminal, () => this.directory);
    this.#makeFolder = makeFolder;
  }

  /** Runs a command, and then removes its inputs. */
  static async use<T>(
    terminal: Terminal,
    command: (inputs: Inputs) => Promise<T>,
    makeFolder: () => Scratch = scratchFolder,
  ): Promise<T> {
    const inputs = new Inputs(terminal, makeFolder);
    try {
      return await command(inputs);
    } catch (error) {
      // The message of a DOMException is read-only, so it cannot be assigned.
      if (error instanceof Error) Reflect.set(error, "message", withAddresses(error.message, inputs.directory));
      throw error;
    } finally {
      inputs.#folder?.[Symbol.dispose]();
    }
  }

  get directory(): string | undefined {
    return this.#folder?.path;
  }

  /** Returns the paths with a local copy in the place of `-` and of each address. */
  async fetch(paths: readonly string[], selection: Selection = {}): Promise<string[]> {
    const archive = paths.includes("-") ? await this.#receive() : "-";
    const local: string[] = [];
    for (const path of paths) {
      if (isBucketAddress(path)) local.push(await this.download(path, selection));
      else local.push(path === "-" ? archive : path);
    }
    return local;
  }

  /** Downloads the backups at an address, and returns the path of the copy. @throws BackupError */
  async download(address: string, selection: Selection = {}): Promise<string> {
    const { progress, signal, err } = this.terminal;
    progress.show(`downloading ${address} …`);
    const { bucket, name } = await openAddress(address, this.terminal);
    const into = copyPathOf(bucket.address, this.#ownDirectory());
    mkdirSync(into, { recursive: true, mode: 0o700 });
    const { database, wanted, atMs } = selection;
    const filter = (backup: { readonly database: string }): boolean =>
      name !== undefined || database === undefined || backup.database === database;
    const names = name === undefined ? undefined : [name];
    // Only the members' addresses are read from the site copies. They show whether a backup belongs to another site.
    const options = { into, wanted, atMs, names, filter, siteCopies: true, signal };
    const { entries, problems: all } = await downloadBucket(bucket, options).finally(progress.clear);
    const problems = all.filter(filter);
    for (const { message } of problems) err(`warning: ${message}\n`);
    this.problems.push(...(wanted ? problems : problemsHidingData(problems, entries, atMs)));
    const path = copyPathOf(address, this.#ownDirectory());
    const remedy = `To see what the bucket has, run \`ovnha backup list ${bucket.address}\``;
    if (entries.length === 0 && problems.length > 0)
      throw new BackupError("DAMAGED", `no intact backup was found at ${address}. ${remedy}`);
    if (entries.length === 0)
      throw new BackupError("NOT_FOUND", `no ${database ?? "usable"} backups found in ${address}. ${CHECK_PREFIX}`);
    if (!existsSync(path)) throw new BackupError("NOT_FOUND", `${address} does not exist. ${remedy}`);
    return path;
  }

  async #receive(): Promise<string> {
    const input = this.terminal.pipeIn?.();
    if (input === undefined)
      throw new UsageError(
        '"-" reads an archive from standard input, but nothing is piped in. Pipe an archive in, or pass a file',
      );
    const stored = join(this.#ownDirectory(), INPUT_FILE);
    await receiveArchive(input, stored, { signal: this.terminal.signal });
    return stored;
  }

  #ownDirectory(): string {
    this.#folder ??= this.#makeFolder();
    return this.#folder.path;
  }
}
