/** `ovnha file history`: every change of one row that a database file holds. */
import type { Value } from "@ovnha/client/core";
import { differenceOf } from "@ovnha/client/internal/core";
import { history, type RowChange } from "@ovnha/dbfile";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { printEach } from "../terminal/each.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { visibleLine } from "../terminal/output.ts";
import { count, print } from "../terminal/text.ts";
import { wrap } from "../terminal/wrap.ts";
import { chooseRow, missingText, withFile } from "./find.ts";
import { dateText, listText, plainValue, UUID } from "./text.ts";

/** No person reads more changes of one row. The newest ones are kept. */
const CHANGES_MAX = 100_000;

/** A change of a larger set or map is printed as its difference. */
const WHOLE_ELEMENTS_MAX = 20;

type Collection = Extract<Value, object>;
type Atom = Exclude<Value, object | undefined>;

const HELP = `
Changes from before the file's last compaction appear as one snapshot.
Example: ovnha file history /var/lib/ovn/ovnnb_db.db Logical_Router edge`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("<file>", "a standalone or clustered database file")
    .argument("<table>", "a table name, such as Logical_Switch_Port")
    .argument("<row>", "the name or UUID prefix of an existing or deleted row")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action((path: string, table: string, row: string, { json }: { readonly json?: boolean }) =>
      withFile(path, table, terminal, async (open) => {
        const { file, beginsMs } = open;
        const options = { includeUncommitted: true, signal: terminal.signal };
        // A uuid can also be a name, as for the ports of Neutron.
        const found = await chooseRow(terminal, file, { table, row }, options);
        const uuid = found?.uuid ?? (UUID.test(row) ? row : undefined);
        const all = uuid === undefined ? [] : history(file, { table, uuid }, options);
        // The values of a large row need much memory, so each change is reduced to its text at once.
        const { changes, leftOut } = await newest(all, (change) => ({
          kind: change.kind,
          shown: json === true ? toJson(change) : changeText(change),
        }));
        end(changes.length > 0 ? EXIT.good : EXIT.warning);
        if (json === true)
          return printJson(terminal, {
            path,
            table,
            uuid: uuid ?? "",
            changes: changes.map(({ shown }) => shown),
            leftOut,
            beginsMs,
          });
        if (changes.length === 0) print(terminal, missingText(open, table, row));
        if (leftOut > 0) print(terminal, `${count(leftOut, "older change")} not shown.\n`);
        if (changes[0]?.kind === "snapshot") print(terminal, `The log begins at ${dateText(beginsMs)}.\n`);
        await printEach(terminal, changes, ({ shown }) => wrap(terminal, String(shown)));
      }),
    );
}

async function newest<Kept>(
  all: AsyncIterable<RowChange> | Iterable<RowChange>,
  reduce: (change: RowChange) => Kept,
): Promise<{ changes: Kept[]; leftOut: number }> {
  const ring: Kept[] = [];
  let total = 0;
  for await (const change of all) ring[total++ % CHANGES_MAX] = reduce(change);
  const oldest = total % CHANGES_MAX;
  return { changes: [...ring.slice(oldest), ...ring.slice(0, oldest)], leftOut: total - ring.length };
}

function toJson({ columns, ...change }: RowChange): object {
  const plain = Object.entries(columns).map(([name, { before, after }]) => [
    name,
    { before: plainValue(before), after: plainValue(after) },
  ]);
  return { ...change, columns: Object.fromEntries(plain) };
}

function changeText({ kind, index, dateMs, comment, isCommitted, columns }: RowChange): string {
  const note = isCommitted ? "" : "  (possibly uncommitted)";
  const head = `${dateText(dateMs)}  ${kind}  entry ${index}${note}${comment === undefined ? "" : `  ${visibleLine(comment)}`}\n`;
  const isNew = kind === "insert" || kind === "snapshot";
  const lines = Object.entries(columns).map(([name, { before, after }]) => {
    const difference = kind === "modify" ? differenceText(before, after) : undefined;
    if (difference !== undefined) return `    ${name}: ${difference}\n`;
    const values = isNew ? [after] : kind === "delete" ? [before] : [before, after];
    return `    ${name}: ${values.map((value) => listText(value)).join(" → ")}\n`;
  });
  return head + lines.join("");
}

/** Returns what a large set or map has lost and gained. Undefined for any other value, which is printed whole. */
function differenceText(before: Value, after: Value): string | undefined {
  if (typeof before !== "object" || typeof after !== "object") return undefined;
  if (Math.max(before.size, after.size) <= WHOLE_ELEMENTS_MAX) return undefined;
  const { removed, added } = differenceOf(before, after);
  const parts = Object.entries({ removed: partOf(before, removed), added: partOf(after, added) })
    .filter(([, elements]) => elements.size > 0)
    .map(([what, elements]) => `${what} ${listText(elements)}`);
  return `${parts.join(", ")} (now ${after.size})`;
}

function partOf(value: Collection, keys: readonly Atom[]): Collection {
  return value instanceof Map ? new Map(keys.map((key) => [key, value.get(key)])) : new Set(keys);
}
