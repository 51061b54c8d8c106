/** Makes the standalone file of a database that starts without rows. */
import { randomUUID } from "node:crypto";
import { type DatabaseSchema, parseJsonExact, parseSchema } from "@ovnha/client/core";
import type { Command } from "@ovnha/cluster/internal/core";
import { createStandalone } from "@ovnha/dbfile";
import { PlanError } from "../../plan/error.ts";
import type { Action } from "../../plan/step.ts";
import type { Context } from "./context.ts";
import { isThere, removeDrafts } from "./local.ts";

type Conversion = Extract<Action, { readonly kind: "convert" }>;

/** Creates the file from a member's schema. Like `ovn-nbctl init`, it adds the global row, which the test write needs. */
export async function createEmptyFile(
  action: Conversion,
  { at, command }: NonNullable<Conversion["schema"]>,
  context: Context,
): Promise<void> {
  const { to, database } = action;
  if (await isThere(to)) return;
  await removeDrafts(to);
  const schema = await readSchema(at, command, context).catch((cause: Error) => {
    context.signal?.throwIfAborted();
    throw new PlanError("TOOL_FAILED", `cannot read the schema ${action.from} on ${at}: ${cause.message}`, {
      remedy: `set ${database}.schema in the site file to a copy of ovn-${database}.ovsschema on that host`,
      cause,
    });
  });
  const table = `${database.toUpperCase()}_Global`;
  const rows = schema.tables.has(table) ? [{ table, uuid: randomUUID(), columns: {} }] : [];
  await createStandalone({ path: to, schema, rows, comment: "ovnha: empty database", signal: context.signal });
}

async function readSchema(at: string, command: Command, context: Context): Promise<DatabaseSchema> {
  const { exitCode, stdout, stderr } = await context.host(at).run(command);
  if (exitCode !== 0) throw new Error(stderr.trim() || `exit code ${exitCode}`);
  return parseSchema(parseJsonExact(stdout));
}
