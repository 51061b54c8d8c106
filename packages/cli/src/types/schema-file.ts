/** An `.ovsschema` file or a database file that the command line names. */
import { stat } from "node:fs/promises";
import { DbFile, schemaOf } from "@ovnha/dbfile/internal";
import { type Json, parseJsonExact, parseSchema } from "@ovnha/client/core";
import { UsageError } from "../terminal/errors.ts";
import { readText } from "../terminal/read.ts";

const SCHEMA_BYTES_MAX = 16 * 2 ** 20;

/** Returns the schema as JSON. @throws UsageError if the file cannot be read or is not a valid schema. */
export async function readSchemaFile(path: string, remedy = "pass an .ovsschema file"): Promise<Json> {
  if (await isDatabase(path))
    return await schemaOf(path).catch((cause: Error) => Promise.reject(new UsageError(cause.message, { cause })));
  const text = (await readText(path, { bytesMax: SCHEMA_BYTES_MAX, remedy })) ?? "";
  if (text.startsWith("OVSDB "))
    throw new UsageError(
      `${path} looks like a database file, but cannot be read; pass an intact regular file, not a pipe`,
    );
  let json: Json | undefined;
  try {
    json = parseJsonExact(text);
    parseSchema(json);
    return json;
  } catch (error) {
    throw new UsageError(
      `${path} is not ${json === undefined ? "valid JSON" : "a valid schema"}: ${(error as Error).message}`,
    );
  }
}

async function isDatabase(path: string): Promise<boolean> {
  // A pipe can be read only once. An entry of an archive has no file of its own.
  if ((await stat(path).catch(() => undefined))?.isFile() === false) return false;
  return (await DbFile.find(path).catch(() => [])).length > 0;
}
