/** The errors of work on a database file. */
import { fromDbFile } from "@ovnha/backup/internal";
import { DbFileError } from "@ovnha/dbfile";

/** Runs work on a file; its errors name the file and say what to do. */
export async function onFile<T>(path: string, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw error instanceof DbFileError ? fromDbFile(error, path) : error;
  }
}
