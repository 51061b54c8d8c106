/** Reaches the servers through their local sockets, because Southbound's access control lets no other client convert. */
import { DATABASE_NAMES, type DatabaseKey, type SiteMember } from "@ovnha/cluster/internal/core";
import { clientCommand } from "@ovnha/cluster/internal";
import { type DatabaseSchema, parseJsonExact, parseSchema } from "@ovnha/client/core";
import { PlanError } from "../../plan/error.ts";
import type { Places } from "../../survey/edge/places.ts";

/** A server answers nothing while it converts. In ms. */
export const CONVERSION_MS = 600_000;
const QUESTION_MS = 30_000;

export type ServerAt = { readonly places: Places; readonly member: SiteMember; readonly key: DatabaseKey };

async function outputOf({ places, member }: ServerAt, command: string[], timeoutMs: number): Promise<string> {
  const { exitCode, stdout, stderr } = await places.tools(member.name).exec(command, { timeoutMs: timeoutMs + 10_000 });
  if (exitCode === 0) return stdout;
  throw new PlanError("TOOL_FAILED", `${member.name}: ${stderr.trim() || `${command.join(" ")} failed`}`);
}

/** Returns the output of `ovsdb-client VERB SOCKET ARGUMENT`. */
export function askClient(
  at: ServerAt,
  verb: string,
  argument: string,
  timeoutMs: number = QUESTION_MS,
): Promise<string> {
  const { toolPrefix, clientSocket } = at.member.databases[at.key];
  return outputOf(at, clientCommand({ timeoutMs, toolPrefix }, verb, `unix:${clientSocket}`, argument), timeoutMs);
}

export async function servedSchema(at: ServerAt): Promise<DatabaseSchema> {
  return parseSchema(parseJsonExact(await askClient(at, "get-schema", DATABASE_NAMES[at.key])));
}

export async function installedSchema(at: ServerAt): Promise<DatabaseSchema> {
  const { toolPrefix, schema } = at.member.databases[at.key];
  return parseSchema(parseJsonExact(await outputOf(at, [...toolPrefix, "cat", "--", schema], QUESTION_MS)));
}
