/** Samples the rows of a replica, so that the session can recognize the same data on another server. */
import type { SampledRow } from "../session/index.ts";
import type { TableStore } from "./table-store.ts";

/** The server scans the table once for each sampled row. */
const ROWS_PER_TABLE = 32;

/** Returns rows from all parts of a table. A single-row table is skipped, because start scripts recreate its row. */
export function sampleRows(store: TableStore): SampledRow[] {
  const { name: table, schema, columns } = store.spec;
  if (schema.maxRows === 1) return [];
  const stride = Math.ceil(store.size / ROWS_PER_TABLE);
  const indexed = new Set(schema.indexes.flat());
  let seen = 0;
  return Array.from(
    store.select([], () => seen++ % stride === 0),
    (row) => {
      const names: SampledRow["where"][number][] = [];
      const labels: SampledRow["where"][number][] = [];
      const numbers: SampledRow["where"][number][] = [];
      for (const column of columns) {
        const type = schema.columns.get(column)?.type;
        const value: unknown = row[column];
        if (typeof value === "number" && indexed.has(column)) numbers.push([column, "==", value]);
        // Many rows share each value of an enumeration, such as the type of a datapath.
        if (type?.key.type !== "string" || type.key.enum !== undefined) continue;
        if (typeof value === "string" && value !== "") names.push([column, "==", value]);
        else if (type.value?.type === "string" && value instanceof Map && value.size > 0)
          labels.push([column, "includes", ["map", [...value]]]);
      }
      // Maps change more often than strings, so they identify only a row that has no string.
      const strings = names.length > 0 ? names : labels;
      // A refill gives out the same numbers, such as tunnel keys, but to other rows. So a number alone identifies nothing.
      return { table, uuid: row._uuid, where: strings.length > 0 ? [...strings, ...numbers] : [] };
    },
  );
}
