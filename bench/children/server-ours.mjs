// Serves one database until its parent ends. Prints how long the import and the start took.
import { readFileSync } from "node:fs";

const { schema, ...options } = JSON.parse(process.argv[2]);
const importMs = performance.now();
const { startServer } = await import("@ovnha/ovsdb/server");
const startMs = performance.now();
const { remote } = await startServer({ ...options, schema: schema && JSON.parse(readFileSync(schema, "utf8")) });
console.log(JSON.stringify({ remote, importMs: startMs - importMs, readyMs: performance.now() - startMs }));
process.stdin.resume().on("close", () => process.exit());
