/** Files on the operator's machine. */
import { constants } from "node:fs";
import { access, readdir, rm } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { ioError } from "@ovnha/backup/internal";

export async function isThere(path: string): Promise<boolean> {
  try {
    await access(path, constants.F_OK);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
    throw ioError(error, path);
  }
}

/** What `@ovnha/dbfile` adds to the name of a file while it writes that file, or the rows for it. */
const DRAFT = /^\.(.+?)(?:\.rows-[0-9a-f]{8})?\.[0-9a-f]{12}\.tmp$|^(.+)\.rows-[0-9a-f]{8}$/;

/** Removes what a killed process has written for a file of the work folder. Each draft can be as large as the database. */
export async function removeDrafts(path: string): Promise<void> {
  const folder = dirname(path);
  try {
    for (const name of await readdir(folder)) {
      const [, hidden, rows] = DRAFT.exec(name) ?? [];
      if ((hidden ?? rows) === basename(path)) await rm(join(folder, name), { force: true });
    }
  } catch (error) {
    throw ioError(error, folder);
  }
}
