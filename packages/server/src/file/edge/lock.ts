/**
 * The lock that ovsdb-server and ovsdb-tool take on `.NAME.~lock~` beside a database file.
 *
 * Node.js has no `fcntl`. On Linux a lock can belong to an open file instead of a process (F_OFD_SETLK, fcntl(2)). So Perl,
 * which most distributions install, takes it on our descriptor and exits. The lock lasts until we close the descriptor or die.
 * Without Linux or Perl, only the servers in this process see the lock.
 */
import { spawn } from "node:child_process";
import { closeSync, existsSync, openSync, realpathSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { DbFileError, lockState } from "@ovnha/dbfile";

const TAKEN = 75;
/** 37 is F_OFD_SETLK. A `struct flock` that starts with F_WRLCK and is zero otherwise covers the whole file. */
const SCRIPT = `open(F, ">&=3") or exit 1; $lock = pack("s x62", 1); fcntl(F, 37, $lock) or exit($! == 11 ? ${TAKEN} : 1)`;
const PERL_MS = 30_000;

const held = new Set<string>();

/** Locks a database file until the result is disposed. @throws DbFileError `LOCKED` if a server or a tool has locked it. */
export async function lockFile(path: string): Promise<Disposable> {
  const real = existsSync(path) ? realpathSync(path) : resolve(path);
  const lock = join(dirname(real), `.${basename(real)}.~lock~`);
  const inUse = new DbFileError(
    "LOCKED",
    `${path} is locked by another server or tool; stop it first, or use another file`,
    { path },
  );
  if (held.has(lock)) throw inUse;
  const descriptor = openSync(lock, "a", 0o600);
  held.add(lock);
  const release = (): void => {
    held.delete(lock);
    closeSync(descriptor);
  };
  const exitCode = process.platform === "linux" ? await runPerl(descriptor) : undefined;
  if (exitCode === TAKEN || (exitCode !== 0 && (await lockState(path)).state === "held")) {
    release();
    throw inUse;
  }
  return { [Symbol.dispose]: release };
}

function runPerl(descriptor: number): Promise<number | undefined> {
  return new Promise((done) => {
    spawn("perl", ["-e", SCRIPT], { stdio: ["ignore", "ignore", "ignore", descriptor], timeout: PERL_MS })
      .once("error", () => done(undefined))
      .once("exit", (code) => done(code ?? undefined));
  });
}
