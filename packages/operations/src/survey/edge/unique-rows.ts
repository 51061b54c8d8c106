/** Compares the Northbound rows of the sides of a question. */
import { rowsIn } from "@ovnha/backup/internal";
import { HERE } from "@ovnha/cluster/internal/core";
import type { Side } from "../sides.ts";
import type { RowSample, Survey } from "../survey.ts";
import { withMemberFile } from "./member-file.ts";
import type { Places } from "./places.ts";

const EXAMPLES_MAX = 5;
/** Each side costs a whole read of its file. */
const SIDES_MAX = 6;

type Names = ReadonlySet<string>;
export type RowComparison = Pick<Survey, "uniqueRows" | "comparedRows">;

/** Compares sides, and reads each file once. Rows are matched by table and name, because a refill gives them new UUIDs. */
export class RowComparer {
  readonly #places: Places;
  readonly #names = new Map<string, Names | undefined>();

  constructor(places: Places) {
    this.#places = places;
  }

  /** A side that cannot be read is left out. */
  async compare(sides: readonly Side[]): Promise<RowComparison> {
    const read = new Map<string, Names>();
    for (const side of sides.slice(0, SIDES_MAX)) {
      const names = await this.#read(side);
      if (names !== undefined) read.set(side.id, names);
    }
    const against = (names: Names): Record<string, RowSample> =>
      Object.fromEntries(
        [...read].flatMap(([id, others]) => (others === names ? [] : [[id, difference(names, others)]])),
      );
    return {
      uniqueRows: Object.fromEntries([...read].map(([id, names]) => [id, against(names)])),
      comparedRows: Object.fromEntries([...read].map(([id, { size }]) => [id, size])),
    };
  }

  async #read({ at, path, sizeBytes }: Side): Promise<Names | undefined> {
    const place = `${at}:${path}`;
    if (!this.#names.has(place)) {
      const host = this.#places.host(at);
      const read = (file: string): Promise<Names | undefined> => rowsIn(file, host.signal);
      const reading = at === HERE ? read(path) : withMemberFile(host, path, sizeBytes, read);
      this.#names.set(place, await reading.catch(() => undefined));
      host.signal?.throwIfAborted();
    }
    return this.#names.get(place);
  }
}

/** Returns the names that the others lack. */
export function difference(names: Names, others: Names): RowSample {
  const unique = [...names].filter((name) => !others.has(name)).sort();
  return { count: unique.length, examples: examplesOf(unique).map((name) => name.slice(0, 100)) };
}

/** Chooses among sorted names. Rows with a name of their own come first, and their tables take turns. */
function examplesOf(names: readonly string[]): string[] {
  const { named = [], numbered = [] } = Object.groupBy(names, (name) =>
    /^\w+ #\d+$/.test(name) ? "numbered" : "named",
  );
  const tables = [...Map.groupBy(named, (name) => name.slice(0, name.indexOf(" "))).values()];
  const inTurns = Array.from({ length: EXAMPLES_MAX }, (_none, turn) => tables.flatMap((rows) => rows[turn] ?? []));
  return [...inTurns.flat().slice(0, EXAMPLES_MAX).sort(), ...numbered.slice(0, EXAMPLES_MAX)].slice(0, EXAMPLES_MAX);
}
