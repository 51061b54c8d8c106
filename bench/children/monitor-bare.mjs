// The cheapest possible monitor of every table: it discards the updates without parsing them. `SOCKET SCHEMA_FILE`
import { readFileSync } from "node:fs";
import { connect } from "node:net";

const [path, schemaFile] = process.argv.slice(2);
const { name, tables } = JSON.parse(readFileSync(schemaFile, "utf8"));
const requests = Object.fromEntries(Object.keys(tables).map((table) => [table, [{ select: { initial: false } }]]));
const params = [name, 0, requests, "00000000-0000-0000-0000-000000000000"];
const socket = connect(path);
socket.write(JSON.stringify({ id: 1, method: "monitor_cond_since", params }));
socket.once("data", (reply) => console.log(reply.includes('"error":null') ? "ready" : `${reply}`));
