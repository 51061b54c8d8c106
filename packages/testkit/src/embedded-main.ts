/** An embedded member as a process, or the creation of its file: those uses of ovsdb-server and ovsdb-tool that scripts here have. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { createCluster, joinCluster } from "@ovnha/dbfile";
import { parseJsonExact } from "@ovnha/ovsdb/core";
import { startMember } from "@ovnha/server";
import { EMBEDDED_VERSION } from "./environment.ts";

const [verb, path = "", source = "", localAddress = "", ...remotes] = process.argv.slice(2);
if (verb === "create-cluster")
  await createCluster({ path, localAddress, schema: parseJsonExact(readFileSync(source, "utf8")) });
else if (verb === "join-cluster") await joinCluster({ path, name: source, localAddress, remotes });
else await serve(process.argv.slice(2));

async function serve(args: readonly string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args: args.filter((word) => !/^(-v|--detach$|--no-chdir$)/.test(word)),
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
}
