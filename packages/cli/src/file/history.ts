/** `ovnha file history`: every change of one row that a database file holds. */
import { history, type RowChange } from "@ovnha/dbfile";
import type { Command } from "commander";
import type { CommandContext } from "../command.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import { visibleLine } from "../terminal/output.ts";
import { print } from "../terminal/text.ts";
import { dateText, plainValue, valueText } from "./text.ts";
import { onFile } from "../backup/on-file.ts";

/** No person reads more changes of one row. */
const CHANGES_MAX = 100_000;

const HELP = `
A compaction of the file joins the older changes into one.
Example: ovnha file history /var/lib/ovn/ovnnb_db.db Logical_Switch_Port UUID`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("<file>", "a standalone or clustered database file")
    .argument("<table>", "such as Logical_Switch_Port")
    .argument("<uuid>", "of the row")
    .option("--json", "print JSON")
    .addHelpText("after", HELP)
    .action(async (path: string, table: string, uuid: string, { json }: { readonly json?: boolean }) => {
      const changes: RowChange[] = [];
      await onFile(path, async () => {
        for await (const change of history(path, { table, uuid }, { signal: terminal.signal })) {
          changes.push(change);
          if (changes.length >= CHANGES_MAX) break;
        }
      });
      end(changes.length > 0 ? EXIT.good : EXIT.warning);
      if (json === true) return printJson(terminal, { path, table, uuid, changes: changes.map(toJson) });
      if (changes.length === 0) print(terminal, `${path} has no change of ${table} ${uuid}\n`);
      for (const change of changes) print(terminal, changeText(change));
    });
}

function toJson({ columns, ...change }: RowChange): object {
  const plain = Object.entries(columns).map(([name, { before, after }]) => [
    name,
    { before: plainValue(before), after: plainValue(after) },
  ]);
  return { ...change, columns: Object.fromEntries(plain) };
}

function changeText({ kind, index, dateMs, comment, isCommitted, columns }: RowChange): string {
  const note = isCommitted ? "" : "  (perhaps not committed)";
  const head = `${dateText(dateMs)}  ${kind}  entry ${index}${note}${comment === undefined ? "" : `  ${visibleLine(comment)}`}\n`;
  const isNew = kind === "insert" || kind === "snapshot";
  const lines = Object.entries(columns).map(
    ([name, { before, after }]) =>
      `    ${name}: ${isNew ? valueText(after) : `${valueText(before)} → ${valueText(after)}`}\n`,
  );
  return head + lines.join("");
}
