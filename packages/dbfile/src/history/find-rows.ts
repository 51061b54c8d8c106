/** Finds rows by their names or by the beginning of their uuids, also those that the log has deleted. */
import { readSchema } from "../content/content.ts";
import { indexAt, refuseJoining, type ReplayOptions, type Reread, type Step, steps } from "../replay/replay.ts";
import { scanRows } from "../rows/row-scanner.ts";
import { wordsText } from "../rows/table-rows.ts";
import { decodeText, isJsonObject, parseBytes, parseText } from "../scan/text.ts";
import type { Survey } from "../survey/survey.ts";
import { unknownTable } from "./history.ts";
import { textIn } from "./row-names.ts";

/** `row` is a name, a uuid, or at least four characters with which a uuid begins. */
export type RowName = { readonly table: string; readonly row: string };

export type FindOptions = Pick<ReplayOptions, "index" | "dateMs" | "includeUncommitted">;

export type FoundRow = {
  readonly uuid: string;
  /** The last name that it had. */
  readonly name: string | undefined;
  /** The entry that has deleted it; undefined if the row still exists. */
  readonly deleted:
    | { readonly index: number; readonly dateMs: number | undefined; readonly comment: string | undefined }
    | undefined;
};

/** With so many rows, a name is ambiguous whichever others have it too. */
const FOUND_MAX = 1_000;
const UUID_START = /^[0-9a-f]{4}[0-9a-f-]{0,32}$/i;

/**
 * Returns the rows that have this name. If none has, it returns those whose uuids begin so, as ovn-nbctl does.
 *
 * @throws DbFileError `NOT_FOUND` for an unknown table, `JOINING`.
 */
export function* findRows(
  survey: Survey,
  reread: Reread,
  { table, row }: RowName,
  options: FindOptions,
): Generator<undefined, FoundRow[]> {
  refuseJoining(survey);
  const last = yield* indexAt(survey, reread, options);
  const search = new Search(row);
  const tables = new Set<string>();
  for (const item of steps(survey, reread)) {
    yield undefined;
    if (item === undefined) continue;
    const { step, reader } = item;
    if (step.schema !== undefined)
      for (const name of readSchema(parseBytes(reader.window.view(step.schema))).tables.keys()) tables.add(name);
    if (step.index > last) break;
    for (const { name, span } of step.transaction?.tables ?? [])
      if (name === table)
        yield* scanRows(reader.window, name, span, { take: (uuid, bytes) => search.take(uuid, bytes, step) });
  }
  if (!tables.has(table)) throw unknownTable(table, [...tables]);
  return search.result();
}

class Search {
  readonly #wanted: string;
  readonly #start: string | undefined;
  readonly #found = new Map<string, FoundRow>();

  constructor(wanted: string) {
    this.#wanted = wanted;
    this.#start = UUID_START.test(wanted) ? wanted.toLowerCase() : undefined;
  }

  /** Follows one row of a transaction. Returns the number of bytes that were read. */
  take(words: Uint32Array, bytes: Uint8Array, { index, transaction }: Step): number {
    const uuid = wordsText(words);
    const text = decodeText(bytes);
    const known = this.#found.get(uuid);
    const hasUuid = this.#start !== undefined && uuid.startsWith(this.#start);
    // Escapes can spell a name in several ways.
    const mayHaveName = text.includes('"name"') && (text.includes(this.#wanted) || text.includes("\\"));
    if (known === undefined && (!(hasUuid || mayHaveName) || this.#found.size >= FOUND_MAX)) return bytes.length;
    const change = parseText(text);
    if (isJsonObject(change)) {
      const isKept = change["name"] === undefined && known?.deleted === undefined;
      const name = isKept ? known?.name : textIn(change["name"]);
      if (hasUuid || name === this.#wanted) this.#found.set(uuid, { uuid, name, deleted: undefined });
      else this.#found.delete(uuid);
    } else if (known !== undefined) {
      const deleted = { index, dateMs: transaction?.dateMs, comment: transaction?.comment };
      this.#found.set(uuid, { ...known, deleted });
    }
    return bytes.length;
  }

  result(): FoundRow[] {
    const all = [...this.#found.values()];
    const named = all.filter(({ name }) => name === this.#wanted);
    return named.length > 0 ? named : all;
  }
}
