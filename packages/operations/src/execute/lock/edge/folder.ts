/** The claims in one database folder of one member. */
import { type FileOperation, Host } from "@ovnha/backup/internal";
import { ClusterError } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { type Runner, RunnerError } from "@ovnha/runner";
import { placesOf, type Runners } from "../../../survey/edge/places.ts";
import { ownName } from "../../../plan/places.ts";
import { CLAIM_PREFIX, type Claim, claimFolders, type Copy, parseCopies } from "../claim.ts";

/** Limit for one command, in ms. Hosts that are down must not delay a recovery for long. */
export const COMMAND_MS = 10_000;
const OUTPUT_BYTES_MAX: number = 256 * 1024;

/** Prints `none` if the folder can be read and no name in it begins with the prefix, with or without a dot. It opens no file, so it is safe with the rights of root. */
const GLANCE =
  '[ -r "$1" ] && [ -x "$1" ] && for file in "$1/$2"* "$1/.$2"*; do case $file in *\\*) ;; *) exit ;; esac; done && echo none';

/** Removes a small file of ovnha, whether or not its name has a dot before it. */
export function removals(folder: string, name: string): FileOperation[] {
  return [name, `.${name}`].map((either) => ["remove", `${folder}/${either}`]);
}

/** No method rejects: a host that fails has `failure` set, and no copies. Calls run one after the other. */
export class ClaimFolder {
  readonly member: string;
  /** What the last call found. */
  copies: readonly Copy[] = [];
  failure: Error | undefined;
  /** When the last write that succeeded was sent, in ms since 1970. Unlike the monotonic clock, that counts while a laptop sleeps. */
  writtenMs = 0;
  /** The claim of that write, unless the disk had no room for its text. */
  stored: Claim | undefined;
  /** The limit for one command, in ms. */
  timeoutMs: number;
  readonly #path: string;
  /** Of the names that this process writes. */
  readonly #prefix: string;
  readonly #usesSudo: boolean;
  readonly #host: Host;
  readonly #closed = new AbortController();
  #queue: Promise<unknown> = Promise.resolve();
  #calls = 0;

  constructor(
    member: string,
    path: string,
    runner: Runner,
    timeoutMs: number,
    usesSudo: boolean,
    prefix: string = CLAIM_PREFIX,
  ) {
    this.#prefix = prefix;
    this.#usesSudo = usesSudo;
    this.member = member;
    this.#path = path;
    this.timeoutMs = timeoutMs;
    const run: Runner["run"] = (program, args, options) =>
      runner.run(program, args, {
        ...options,
        timeoutMs: this.timeoutMs,
        outputBytesMax: OUTPUT_BYTES_MAX,
        isRepeatable: true,
      });
    this.#host = new Host(member, { name: runner.name, run }, this.#closed.signal);
  }

  /** False if no command reaches the member by design. A refusal of sudo is a fault, and no reason for a weaker lock. */
  get hasRunner(): boolean {
    return this.#usesSudo || !(this.failure instanceof RunnerError && this.failure.code === "NOT_STARTED");
  }

  get isBusy(): boolean {
    return this.#calls > 0;
  }

  async list(): Promise<void> {
    await this.#call([]);
  }

  /** Like {@link list}, with one command instead of up to four if there is no claim. It does not find out whether one could be written. */
  async glance(): Promise<void> {
    try {
      const { stdout } = await this.#host.exec(["sh", "-c", GLANCE, "ovnha", this.#path, CLAIM_PREFIX], {
        readsOnly: true,
        printsText: true,
      });
      if (stdout !== "none\n") await this.list();
    } catch (error) {
      this.failure = error as Error;
    }
  }

  async write(token: string, claim: Claim): Promise<void> {
    const sentMs = Date.now();
    // Only a claim that outlives its process must survive a power cut. The others must not wait for a slow disk.
    const sync = claim.isHalfDone === true || claim.hold !== undefined ? "sync" : "";
    const [answer] = await this.#call([["claim", this.#file(token), JSON.stringify(claim), sync]]);
    if (answer === undefined) return;
    this.writtenMs = sentMs;
    this.stored = answer === "done" ? claim : undefined;
  }

  async remove(tokens: readonly string[]): Promise<void> {
    if (tokens.length > 0) await this.#call(tokens.flatMap((token) => removals(this.#path, CLAIM_PREFIX + token)));
  }

  /** Ends the commands that still wait for the host. */
  close(): void {
    this.#closed.abort();
  }

  #file(token: string): string {
    return `${this.#path}/${this.#prefix}${token}`;
  }

  #call(operations: readonly FileOperation[]): Promise<string[]> {
    this.#calls++;
    const done = this.#queue.then(async () => {
      try {
        const lines = await this.#host.files(this.#path, [...operations, ["claims", `${this.#path}/${CLAIM_PREFIX}`]]);
        [this.copies, this.failure] = [parseCopies(lines.slice(operations.length)), undefined];
        return lines;
      } catch (error) {
        [this.copies, this.failure] = [[], error as Error];
        return [];
      } finally {
        this.#calls--;
      }
    });
    this.#queue = done;
    return done;
  }
}

export interface ListOptions {
  readonly runners?: Runners | undefined;
  /** Ends only the first listing: a claim must be removed even after the signal. */
  readonly signal?: AbortSignal | undefined;
  readonly timeoutMs?: number;
}

/** Returns the database folders of all members, with the claims that are in them now. @throws ClusterError `ABORTED` */
export async function listFolders(
  site: Site,
  { runners, signal, timeoutMs = COMMAND_MS }: ListOptions,
  how: "list" | "glance" = "list",
): Promise<ClaimFolder[]> {
  const { host } = placesOf(site, runners, undefined);
  const folders = site.members.flatMap((member) =>
    claimFolders(site, member).map(
      (path) =>
        new ClaimFolder(
          member.name,
          path,
          host(member.name).runner,
          timeoutMs,
          "sudo" in member.host && member.host.sudo === true,
          ownName(site, CLAIM_PREFIX),
        ),
    ),
  );
  const close = (): void => {
    for (const folder of folders) folder.close();
  };
  signal?.addEventListener("abort", close);
  if (!signal?.aborted) await Promise.all(folders.map((folder) => folder[how]()));
  signal?.removeEventListener("abort", close);
  if (signal?.aborted) throw new ClusterError("ABORTED", "the operation was interrupted");
  return folders;
}

/** Counts the members that these folders belong to. */
export function countMembers(folders: readonly ClaimFolder[]): number {
  return new Set(folders.map(({ member }) => member)).size;
}
