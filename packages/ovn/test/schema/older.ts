/** Schemas of older releases, for machines that do not have their files. `generated.test.ts` compares them with the installed one. */
import type { JsonObject } from "@ovnha/client/core";
import { NORTHBOUND_RELEASES, Northbound } from "../../src/schema/northbound.ts";
import type { ReleaseFacts } from "../../src/schema/releases.ts";

type Schema = { name: string; version: string; tables: Record<string, { columns: Record<string, JsonObject> }> };

/** Returns a copy of a generated schema without the tables and columns that came after a release. */
export function cutTo(literal: object, releases: readonly ReleaseFacts[], name: string): Schema {
  const schema = structuredClone(literal) as Schema;
  for (const release of releases) {
    if (release.name === name) schema.version = release.version;
    if (release.name <= name) continue;
    for (const [table = "", column] of release.adds.map((added) => added.split("."))) {
      if (column === undefined) delete schema.tables[table];
      else delete schema.tables[table]?.columns[column];
    }
  }
  return schema;
}

/** Returns the Northbound schema of 23.03, with its limits in the two columns that the tests use. */
export function northbound2303(): Schema {
  const schema = cutTo(Northbound.literal, NORTHBOUND_RELEASES, "23.03");
  const actions = ["allow", "allow-related", "allow-stateless", "drop", "reject"];
  schema.tables["ACL"]!.columns["action"] = { type: { key: { type: "string", enum: ["set", actions] } } };
  schema.tables["Logical_Router_Port"]!.columns["networks"] = { type: { key: "string", min: 1, max: "unlimited" } };
  return schema;
}
