/**
 * The lock that ovsdb-server and ovsdb-tool take on `.NAME.~lock~` beside a database file.
 *
 * Node.js has no `fcntl`. On Linux a lock can belong to an open file instead of a process (F_OFD_SETLK, fcntl(2)). So Perl,
 * which most distributions install, takes it on our descriptor and exits. The lock lasts until we close the descriptor or die.
 * Without Linux or Perl, other programs do not see our lock, and theirs is looked up. Where that is impossible too, the lock
 * file itself counts as the lock, and we remove the one that we have made.
 */
import { spawn } from "node:child_process";
import { closeSync, existsSync, openSync, realpathSync, rmSync } from "node:fs";
import { DbFileError } from "@ovnha/dbfile";
import { lockFileOf, lockState } from "@ovnha/dbfile/internal";

const TAKEN = 75;
/** 37 is F_OFD_SETLK. A `struct flock` that starts with F_WRLCK and is zero otherwise covers the whole file. */
const SCRIPT = `open(F, ">&=3") or exit 1; $lock = pack("s x62", 1); fcntl(F, 37, $lock) or exit($! == 11 ? ${TAKEN} : 1)`;
const PERL_MS = 30_000;

const held = new Set<string>();

/**
 * Locks a database file until the result is disposed. `isOwn`: the caller has stopped the server that left the lock file.
 *
 * @throws DbFileError `LOCKED` if a server or a tool has locked it, or may have.
 */
export async function lockFile(
  path: string,
  { isOwn = false }: { readonly isOwn?: boolean } = {},
): Promise<Disposable> {
  const name = await lockFileOf(path);
  const isNew = !existsSync(name);
  const inUse = new DbFileError(
    "LOCKED",
    `${path} is locked by another server or tool; stop it first, or use another file`,
    { path },
  );
  if (!isNew && held.has(realpathSync(name))) throw inUse;
  const descriptor = openSync(name, "a", 0o600);
  const lock = realpathSync(name);
  held.add(lock);
  const exitCode = process.platform === "linux" ? await runPerl(descriptor) : undefined;
  const found = exitCode === 0 || exitCode === TAKEN ? undefined : await lockState(path);
  const release = (): void => {
    held.delete(lock);
    closeSync(descriptor);
    if (found?.state === "unknown" && isNew) rmSync(name, { force: true });
  };
  if (exitCode === TAKEN || found?.state === "held") {
    release();
    throw inUse;
  }
  if (found?.state === "unknown" && !isNew && !isOwn) {
    release();
    throw new DbFileError(
      "LOCKED",
      `${path} may be in use: it has a lock file, and ${found.reason}; if no server or tool is using the database file, remove ${name}`,
      { path },
    );
  }
  return { [Symbol.dispose]: release };
}

function runPerl(descriptor: number): Promise<number | undefined> {
  return new Promise((done) => {
    // The option `timeout` would keep this process alive for that long if Perl is missing.
    const signal = AbortSignal.timeout(PERL_MS);
    spawn("perl", ["-e", SCRIPT], { stdio: ["ignore", "ignore", "ignore", descriptor], signal })
      .once("error", () => done(undefined))
      .once("exit", (code) => done(code ?? undefined));
  });
}
