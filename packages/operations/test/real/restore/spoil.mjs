// node spoil.mjs FILE HOW: changes the snapshot of a restored member's file, as a faulty start script might. Other files stay.
import { createHash } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";

const CHANGES = {
  "unknown table": (rows) => ({ ...rows, Unknown: {} }),
  // The rows can be parsed, but the switches refer to ports that do not exist.
  "broken references": ({ Logical_Switch_Port: _ports, ...rows }) => rows,
  "no rows": ({ _date, _comment }) => ({ _date, _comment }),
  "no switches": ({ Logical_Switch_Port: _ports, Logical_Switch: _switches, ...rows }) => rows,
};

const [file, how] = process.argv.slice(2);
const [, first, ...rest] = readFileSync(file, "utf8").split("\n");
const header = JSON.parse(first);
const [schema, rows] = header.prev_data ?? [];
if (rows?._comment?.includes(".standalone.db")) {
  const body = `${JSON.stringify({ ...header, prev_data: [schema, CHANGES[how](rows)] })}\n`;
  const hash = createHash("sha1").update(body).digest("hex");
  writeFileSync(file, `OVSDB CLUSTER ${Buffer.byteLength(body)} ${hash}\n${body}${rest.join("\n")}`);
}
