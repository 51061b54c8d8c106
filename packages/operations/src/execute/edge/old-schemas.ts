/** Finds the databases that a plan has left with an older schema. Only the servers know, because a start script may convert it. */
import { z } from "zod";
import type { Plan } from "../../plan/plan.ts";
import { compareVersions } from "../../planners/findings.ts";
import { callServer } from "../../survey/edge/servers.ts";
import type { Context } from "./context.ts";
import type { OldSchema } from "./result.ts";

const schema = z.object({ version: z.string() });

/** Asks the servers that have passed the plan's test write. The plan has succeeded, so a server that does not answer is skipped. */
export async function findOldSchemas({ steps, schemaVersions = {} }: Plan, context: Context): Promise<OldSchema[]> {
  const servers = steps
    .flatMap((step) => step.do)
    .flatMap((action) => (action.kind === "prove" && action.proof.type === "write" ? action.proof.servers : []));
  const found: OldSchema[] = [];
  for (const [database, expected] of Object.entries(schemaVersions))
    for (const server of servers.filter(({ databaseName }) => databaseName === database)) {
      const tools = context.tools(server.member);
      const reply = await callServer(tools, server, ["get_schema", [database]], context.tls).catch(() => undefined);
      const version = schema.safeParse(reply).data?.version;
      if (version === undefined) continue;
      if (compareVersions(version, expected) < 0) found.push({ database, version, expected });
      break;
    }
  return found;
}

export function oldSchemaNote({ database, version, expected }: OldSchema): string {
  return `${database}: has schema version ${version} instead of ${expected}, so clients that need the newer schema fail until you run \`ovnha convert\``;
}
