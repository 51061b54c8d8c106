/** Translates the errors of `@ovnha/dbfile`. */
import { DbFileError } from "@ovnha/dbfile";
import { BackupError } from "../../error.ts";
import { ioError } from "./io-error.ts";

/** Returns a `BackupError` for an error of `@ovnha/dbfile`, and any other error as it is. `path`: the file that was read. */
export function fromDbFile(error: unknown, path: string): unknown {
  if (!(error instanceof DbFileError)) return ioError(error, path);
  const options = { cause: error, path: error.path ?? path };
  if (error.found === "unopened") return new BackupError("UNSUPPORTED", error.message, options);
  if (error.found === "other") return new BackupError("NOT_DATABASE", error.message, options);
  switch (error.code) {
    case "ABORTED":
      return new BackupError("ABORTED", "reading the file was canceled", options);
    case "ARGUMENT":
    case "EXISTS":
    case "IO":
    case "LIMIT":
    case "NOT_FOUND":
      return new BackupError(error.code, error.message, options);
    case "JOINING":
    case "LOCKED":
    case "WRONG_FORMAT":
      return new BackupError("ARGUMENT", error.message, options);
    default:
      return new BackupError("DAMAGED", error.message, options);
  }
}
