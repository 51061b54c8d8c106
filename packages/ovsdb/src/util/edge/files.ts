/** Writes files so that a crash leaves either the old state or the new one. All functions throw the errors of Node.js. */
import { randomBytes } from "node:crypto";
import { link, open, rename, rm, unlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";

export type Permissions = {
  readonly mode: number;
  /** Sets exactly this mode. Otherwise the umask of the process can narrow it. */
  readonly ignoresUmask?: boolean;
};

/** Error codes of file systems without hard links. */
const NO_LINKS: readonly unknown[] = ["EPERM", "ENOTSUP", "EOPNOTSUPP", "ENOSYS", "EXDEV", "EMLINK"];

/** Creates or replaces a file, and makes its content and its name durable. */
export async function replaceFile(path: string, text: string, permissions: Permissions): Promise<void> {
  const draft = draftPath(path);
  try {
    await writeNewFile(draft, text, permissions);
    await rename(draft, path);
  } catch (error) {
    await rm(draft, { force: true }).catch(() => {});
    throw error;
  }
  await syncDirectory(dirname(path));
}

/** Returns a hidden, temporary name beside a file. The rotation of backups recognizes leftovers by this form. */
export function draftPath(path: string): string {
  return join(dirname(path), `.${basename(path)}.partial-${randomBytes(4).toString("hex")}`);
}

/** Creates a file that must not exist yet, and syncs its content. */
export async function writeNewFile(path: string, text: string, { mode, ignoresUmask }: Permissions): Promise<void> {
  await using file = await open(path, "wx", mode);
  if (ignoresUmask === true) await file.chmod(mode);
  await file.writeFile(text);
  await file.sync();
}

/** Renames a file, and fails with `EEXIST` if the new name is taken. It does not sync the directory. */
export async function renameWithoutReplacing(from: string, to: string): Promise<void> {
  try {
    // Unlike rename(2), link(2) never replaces a file.
    await link(from, to);
  } catch (error) {
    if (!NO_LINKS.includes((error as NodeJS.ErrnoException).code)) throw error;
    return await renameOverReservation(from, to);
  }
  // The file has its new name. An old name that remains does no harm.
  await unlink(from).catch(() => {});
}

/** Without hard links, an empty file reserves the name, and is then replaced. */
async function renameOverReservation(from: string, to: string): Promise<void> {
  await (await open(to, "wx", 0o640)).close();
  try {
    await rename(from, to);
  } catch (error) {
    await rm(to, { force: true });
    throw error;
  }
}

/** Syncs a directory, so that new names in it survive a power failure. */
export async function syncDirectory(path: string): Promise<void> {
  await using directory = await open(path, "r");
  await directory.sync();
}
