/** An embedded server as a process, or a tool for a member's file: those uses of ovsdb-server and ovsdb-tool that scripts here have. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { createCluster, inspect, joinCluster } from "@ovnha/dbfile";
import { parseJsonExact } from "@ovnha/client/core";
import { startMember, startServer } from "@ovnha/server";
import { EMBEDDED_VERSION } from "./environment.ts";

const begins = (file: string, text: string): boolean => readFileSync(file, "latin1").startsWith(text);

// Tools find a server by this name, and Node.js sets its own. `process.title` would also overwrite the arguments.
if (process.platform === "linux") writeFileSync("/proc/self/comm", "ovsdb-server");

void main(process.argv.slice(2));

async function main(args: readonly string[]): Promise<void> {
  const [verb = "", path = "", source = "", localAddress = "", ...remotes] = args;
  if (verb === "--version") console.log(`embedded (Open vSwitch) ${EMBEDDED_VERSION}`);
  else if (verb === "list-commands") console.log("  create-cluster\n  db-is-clustered\n  db-name\n  join-cluster");
  else if (verb === "db-is-clustered") process.exitCode = begins(path, "OVSDB CLUSTER") ? 0 : 2;
  else if (verb.startsWith("db-")) console.log(await fact(verb, path));
  else if (verb === "create-cluster") {
    const content = begins(source, "OVSDB ") ? { source } : { schema: parseJsonExact(readFileSync(source, "utf8")) };
    await createCluster({ path, localAddress, ...content });
  } else if (verb === "join-cluster") await joinCluster({ path, name: source, localAddress, remotes });
  else await serve(args).catch(refuse);
}

/** The program that has started a server looks for the reason in its last line. */
function refuse(error: Error): never {
  console.error(`ovsdb-server: ${error.message}`);
  process.exit(1);
}

async function fact(command: string, file: string): Promise<string> {
  const facts = await inspect(file);
  const member = facts.format === "standalone" ? undefined : facts;
  const text = {
    "db-name": facts.name,
    "db-cid": member?.clusterId,
    "db-sid": member?.serverId,
    "db-local-address": member?.localAddress,
  }[command];
  if (text === undefined) throw new Error(`${file} has no answer to ${command}`);
  return text;
}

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
  if (file === undefined || further.length > 0) throw new Error("an embedded server needs exactly one database file");
  const { remote = [], unixctl, pidfile, "log-file": log } = values;

  if (begins(file, "OVSDB JSON")) await startServer({ file, listen: remote });
  else await startMember({ file: resolve(file), control: unixctl, log, listen: remote, version: EMBEDDED_VERSION });
  if (pidfile !== undefined) {
    writeFileSync(pidfile, `${process.pid}\n`);
    process.on("exit", () => rmSync(pidfile, { force: true }));
  }
  process.on("SIGTERM", () => process.exit());
  console.log("ready");
}
