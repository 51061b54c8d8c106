/** One embedded member as a process. It takes those arguments of ovsdb-server that the test kit uses. */
import { rmSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { startMember } from "@ovnha/server";
import { EMBEDDED_VERSION } from "./environment.ts";

const { values, positionals } = parseArgs({
  args: process.argv.slice(2).filter((word) => !/^(-v|--detach$|--no-chdir$)/.test(word)),
  allowPositionals: true,
  options: {
    remote: { type: "string", multiple: true },
    unixctl: { type: "string" },
    pidfile: { type: "string" },
    "log-file": { type: "string" },
  },
});
const [file, ...further] = positionals;
if (file === undefined || further.length > 0) throw new Error("an embedded member needs exactly one database file");
const { remote = [], unixctl, pidfile, "log-file": log } = values;

await startMember({ file: resolve(file), control: unixctl, log, listen: remote, version: EMBEDDED_VERSION });
if (pidfile !== undefined) {
  writeFileSync(pidfile, `${process.pid}\n`);
  process.on("exit", () => rmSync(pidfile, { force: true }));
}
process.on("SIGTERM", () => process.exit());
console.log("ready");
