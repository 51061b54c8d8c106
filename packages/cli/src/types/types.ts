/** `ovnha types`: prints the schema of a server or a file as a TypeScript module. */
import type { TlsSource } from "@ovnha/client";
import { type Json, parseSchema, printSchemaModule } from "@ovnha/client/core";
import { type Command, Option } from "commander";
import type { CommandContext } from "../command.ts";
import { UsageError } from "../terminal/errors.ts";
import { EXIT } from "../terminal/exit.ts";
import { printJson } from "../terminal/json.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { readSchemaFile } from "./schema-file.ts";

const POLICIES = ["bigint", "auto", "checked"] as const;

type Options = {
  readonly db?: string;
  readonly docs?: boolean;
  readonly importFrom: string;
  readonly integers: (typeof POLICIES)[number];
  readonly json?: boolean;
};

const HELP = `
Examples:
  ovnha types tcp:127.0.0.1:6641 --db OVN_Northbound > ovn-northbound.ts
  ovnha types /usr/share/ovn/ovn-sb.ovsschema
  ovnha types /var/lib/ovn/ovnnb_db.db
  ovnha types vswitch.ovsschema --integers bigint`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  command
    .argument("<source>", "a server such as tcp:HOST:PORT or unix:PATH, an .ovsschema file, or a database file")
    .option("--db <name>", "the database, if the server has several")
    .option("--docs", "add comments with types and constraints")
    .option("--import-from <module>", "the module to import defineSchema from", "@ovnha/ovsdb")
    .addOption(new Option("--integers <policy>", "the type of 64-bit integers").choices(POLICIES).default("checked"))
    .option("--json", "print the schema as JSON")
    .addHelpText("after", HELP)
    .action(async (source: string, { db, docs = false, importFrom, integers, json }: Options) => {
      const isServer = /^(tcp|ssl|unix|ptcp|pssl|punix|cid):/.test(source);
      const schema = isServer ? await schemaOfServer(source, db, terminal) : await schemaOfFile(source, db);
      const parsed = parseSchema(schema);
      if (json === true) printJson(terminal, { schema });
      else terminal.out(printSchemaModule(parsed, { docs, importFrom, integers, source, sorted: isServer }));
      end(EXIT.good);
    });
}

async function schemaOfFile(path: string, database: string | undefined): Promise<Json> {
  const json = await readSchemaFile(path, "pass a file, or a server address that begins with tcp:, ssl: or unix:");
  const name = typeof json === "object" && json !== null && "name" in json ? json["name"] : undefined;
  if (database !== undefined && name !== database)
    throw new UsageError(
      `${path} contains the schema ${String(name)}, not ${database}; omit --db, or pass another file`,
    );
  return json;
}

async function schemaOfServer(remote: string, database: string | undefined, terminal: Terminal): Promise<Json> {
  const { openSession } = await import("@ovnha/client");
  const session = await openSession(remote, { tls: remote.includes("ssl:") ? await tlsOfSite(terminal) : undefined });
  try {
    const name = database ?? onlyOne(remote, (await session.call("list_dbs", [])) as readonly string[]);
    return await session.call("get_schema", [name]);
  } finally {
    await session.close();
  }
}

/** As with `--nb`, an `ssl:` address uses the keys of the site file, if there is one. */
async function tlsOfSite({ environment }: Terminal): Promise<TlsSource | undefined> {
  const { findSite } = await import("@ovnha/cluster");
  const { tlsOf } = await import("@ovnha/cluster/internal");
  const site = await findSite(environment);
  return site && tlsOf(site);
}

function onlyOne(remote: string, databases: readonly string[]): string {
  const own = databases.filter((name) => !name.startsWith("_"));
  const [only] = own;
  if (only !== undefined && own.length === 1) return only;
  throw new UsageError(
    only === undefined ? `${remote} serves no database` : `${remote} serves ${own.join(", ")}; choose one with --db`,
  );
}
