/** Northbound rows that an administrator has added. No controller owns them, so only a database file or a backup can bring them back. */
import type { PodServer } from "./server.ts";

const PREFIX = "handmade_";
const COUNT = 20;

export async function addHandmadeRows(server: PodServer): Promise<void> {
  const rows = Array.from({ length: COUNT }, (_, index) => ({ name: PREFIX + index, addresses: `192.0.2.${index}` }));
  await server.transact(rows.map((row) => ({ op: "insert", table: "Address_Set", row })));
}

/** Returns a line of text for each of these rows on a Northbound server. */
export async function handmadeRowsOn(server: PodServer): Promise<string[]> {
  const rows = await server.select("Address_Set", ["_uuid", "name", "addresses"]);
  return rows
    .filter(({ name }) => String(name).startsWith(PREFIX))
    .map(({ _uuid, name, addresses }) => `Address_Set ${JSON.stringify([name, addresses, _uuid])}`);
}
