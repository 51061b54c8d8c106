/** `ovnha file history`: every change of one row that a database file holds. */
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
        const { changes, leftOut } = await newest(uuid === undefined ? [] : history(file, { table, uuid }, options));
        end(changes.length > 0 ? EXIT.good : EXIT.warning);
        if (json === true)
          return printJson(terminal, {
            path,
            table,
            uuid: uuid ?? "",
            changes: changes.map(toJson),
            leftOut,
            beginsMs,
          });
        if (changes.length === 0) print(terminal, missingText(open, table, row));
        if (leftOut > 0) print(terminal, `${count(leftOut, "older change")} not shown.\n`);
        if (changes[0]?.kind === "snapshot") print(terminal, `The log begins at ${dateText(beginsMs)}.\n`);
        await printEach(terminal, changes, (change) => wrap(terminal, changeText(change)));
      }),
    );
}

async function newest(all: AsyncIterable<RowChange> | []): Promise<{ changes: RowChange[]; leftOut: number }> {
  const ring: RowChange[] = [];
  let total = 0;
  for await (const change of all) ring[total++ % CHANGES_MAX] = change;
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
    const values = isNew ? [after] : kind === "delete" ? [before] : [before, after];
    return `    ${name}: ${values.map((value) => listText(value)).join(" → ")}\n`;
  });
  return head + lines.join("");
}
