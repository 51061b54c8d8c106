/**
 * One ssh connection for all commands of this process to a host. By default sshd drops logins if ten are under way (`MaxStartups`),
 * and allows ten commands on a connection (`MaxSessions`). So commands wait for the first login, and then for a free session.
 */
import { mkdirSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { SshOptions } from "../command-line.ts";
import type { RunResult } from "../types.ts";

const SESSIONS_MAX = 9;
/** After this time a command logs in itself, so that commands that hang do not keep it from running. In ms. */
const WAIT_MS_MAX = 3_000;
const POLL_MS = 10;
/** With more, the connection that was opened first is forgotten. */
const CONNECTIONS_MAX = 256;

const connections = new Map<string, SshConnection>();

/** Runners with different keys or options do not share a connection. */
export function connectionOf(options: SshOptions): SshConnection {
  const key = JSON.stringify(options);
  const connection = connections.get(key) ?? new SshConnection();
  connections.set(key, connection);
  for (const old of [...connections.keys()].slice(0, -CONNECTIONS_MAX)) connections.delete(old);
  return connection;
}

export class SshConnection {
  readonly #name = `${++socketFolders}`;
  #running = 0;
  /** The last command left no connection: the host is down, or does not share one. Waiting for a login would be in vain. */
  #wasInVain = false;

  /** Calls `run` with the folder for the socket, when the host can take another command. */
  async use(run: (sockets: string | undefined) => Promise<RunResult>, signal?: AbortSignal): Promise<RunResult> {
    const sockets = socketFolder(this.#name);
    const isFull = (): boolean =>
      this.#running >= SESSIONS_MAX || (this.#running > 0 && !this.#wasInVain && !isOpen(sockets));
    const endMs = performance.now() + WAIT_MS_MAX;
    while (isFull() && performance.now() < endMs && signal?.aborted !== true) await pause(POLL_MS);
    this.#running++;
    try {
      return await run(sockets);
    } finally {
      this.#running--;
      this.#wasInVain = !isOpen(sockets);
    }
  }
}

function isOpen(sockets: string | undefined): boolean {
  try {
    // ssh gives the socket a temporary name with a dot first.
    return sockets !== undefined && readdirSync(sockets).some((name) => !name.includes("."));
  } catch {
    return false;
  }
}

let socketFolders = 0;
let socketsOf: string | undefined;

/** Makes the folder of a connection. All folders are removed when this process exits; ssh exits some time after its last command. */
function socketFolder(name: string): string | undefined {
  try {
    if (socketsOf === undefined) {
      const made = mkdtempSync(join(tmpdir(), "ovnha-ssh-"));
      process.once("exit", () => rmSync(made, { recursive: true, force: true }));
      socketsOf = made;
    }
    const folder = join(socketsOf, name);
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    // `%C` has 40 characters, and ssh appends 17 while it connects.
    return Buffer.byteLength(folder) + 58 < SOCKET_PATH_BYTES_MAX ? folder : undefined;
  } catch {
    // Without a folder for sockets, each command opens its own connection.
    return undefined;
  }
}

/** The smallest size of `sun_path` on any system (unix(7)). */
const SOCKET_PATH_BYTES_MAX = 104;
