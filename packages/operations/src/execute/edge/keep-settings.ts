/** Writes the listeners and the SSL row of the running servers into the data that is restored. */
import { createHash, randomUUID } from "node:crypto";
import { appendFile, copyFile, rm } from "node:fs/promises";
import { ioError } from "@ovnha/backup/internal";
import type { DatabaseKey } from "@ovnha/cluster/internal/core";
import { flatten, type Flattened, openDbFile } from "@ovnha/dbfile";
import { formatRecord } from "@ovnha/dbfile/core";
import { schemaOf } from "@ovnha/dbfile/internal";
import { type Json, type JsonObject, parseSchema } from "@ovnha/client/core";
import { isSamePort, type ServerSettings, settingsToKeep } from "../../plan/server-settings.ts";
import { readSettingsTable } from "../../survey/edge/server-settings.ts";

type Change = { readonly kept: ServerSettings; readonly transaction: JsonObject };

/** Rewrites a standalone file in the work directory. Returns undefined if the file already has equivalent settings. */
export async function keepSettings(
  path: string,
  key: DatabaseKey,
  current: ServerSettings,
  signal: AbortSignal | undefined,
): Promise<Pick<Change & Flattened, "kept" | "rows"> | undefined> {
  const change = await prepareChange(path, key, current, signal);
  if (change === undefined) return undefined;
  const sha1Hex = (bytes: Uint8Array): string => createHash("sha1").update(bytes).digest("hex");
  const draft = `${path}.settings`;
  try {
    // The file may be a hard link to the fetched source, which another attempt needs unchanged.
    await copyFile(path, draft);
    await appendFile(draft, formatRecord("JSON", JSON.stringify(change.transaction), sha1Hex));
    await rm(path);
    const { rows } = await flatten(draft, path, { comment: "restored with the current server settings", signal });
    return { kept: change.kept, rows };
  } catch (error) {
    throw ioError(error, path);
  } finally {
    await rm(draft, { force: true });
  }
}

async function prepareChange(
  path: string,
  key: DatabaseKey,
  current: ServerSettings,
  signal: AbortSignal | undefined,
): Promise<Change | undefined> {
  using file = await openDbFile(path, { signal });
  const connections = await readSettingsTable(file, "Connection", signal);
  const ssl = current.ssl === undefined ? [] : await readSettingsTable(file, "SSL", signal);
  const kept = settingsToKeep(current, { connections, ssl });
  if (kept === undefined) return undefined;

  // The backup may have an older schema than the running servers.
  const { tables } = parseSchema(await schemaOf(file, { signal }));
  const newRow = (table: string, row: JsonObject): [string, JsonObject] => [
    randomUUID(),
    Object.fromEntries(Object.entries(row).filter(([column]) => tables.get(table)?.columns.has(column))),
  ];
  const deletion = ({ uuid }: { readonly uuid: string }): [string, null] => [uuid, null];
  const references = (uuids: readonly string[]): Json => ["set", uuids.map((uuid) => ["uuid", uuid])];

  const replaced = connections.filter(({ columns }) =>
    kept.listeners.some(({ target }) => isSamePort(target, columns["target"])),
  );
  const unchanged = connections.filter((row) => !replaced.includes(row));
  const added = kept.listeners.map(({ target, columns }) => newRow("Connection", { ...columns, target }));
  const addedSsl = kept.ssl && newRow("SSL", kept.ssl);
  const globalTable = key === "nb" ? "NB_Global" : "SB_Global";
  const [globalRow] = await readSettingsTable(file, globalTable, signal);
  const transaction = {
    Connection: Object.fromEntries<Json>([...replaced.map(deletion), ...added]),
    ...(addedSsl && { SSL: Object.fromEntries<Json>([...ssl.map(deletion), addedSsl]) }),
    [globalTable]: {
      [globalRow?.uuid ?? randomUUID()]: {
        connections: references([...unchanged.map(({ uuid }) => uuid), ...added.map(([uuid]) => uuid)]),
        ...(addedSsl && { ssl: references([addedSsl[0]]) }),
      },
    },
  };
  return { kept, transaction };
}
