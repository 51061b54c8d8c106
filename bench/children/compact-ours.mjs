// The wrapper's `compact`, as a program of its own: `SOURCE TARGET`; prints its times without the import as one line of JSON.
import { ovsdbTool } from "@ovnha/ovsdb/backup";

const [source, target] = process.argv.slice(2);
const [before, startMs] = [process.cpuUsage(), performance.now()];
await ovsdbTool({ engine: "native" }).compact({ source, target });
const { user, system } = process.cpuUsage(before);
console.log(JSON.stringify({ wallMs: performance.now() - startMs, cpuMs: (user + system) / 1_000 }));
