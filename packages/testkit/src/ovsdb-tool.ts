/** Makes and reads the files of test servers: with ovsdb-tool, or with `@ovnha/dbfile` if Open vSwitch is not installed. */
import { readFileSync } from "node:fs";
import { clusterToStandalone, createCluster, createStandalone, inspect, joinCluster } from "@ovnha/dbfile";
import { type JsonObject, parseJsonExact } from "@ovnha/client/core";
import { realOvs } from "./environment.ts";
import { runCommand } from "./processes.ts";

const TOOL_MS = 120_000;
const FACTS = { "db-sid": "serverId", "db-cid": "clusterId", "db-local-address": "localAddress" } as const;

/** Runs ovsdb-tool if it is installed, and `otherwise` if it is not. */
async function tool(args: readonly string[], otherwise: () => Promise<unknown>): Promise<void> {
  await (realOvs() === "present" ? runCommand("ovsdb-tool", args, TOOL_MS) : otherwise());
}

const schemaIn = (path: string): JsonObject => parseJsonExact(readFileSync(path, "utf8")) as JsonObject;

/** Creates an empty standalone database from a schema file. */
export function createFile(path: string, schema: string): Promise<void> {
  return tool(["create", path, schema], () => createStandalone({ path, schema: schemaIn(schema) }));
}

/** Creates the file of a cluster's first member. `source` is a schema file or a standalone database. */
export function createFirstFile(path: string, source: string, localAddress: string, timerMs?: number): Promise<void> {
  const timer = timerMs === undefined ? [] : [`--election-timer=${timerMs}`];
  return tool([...timer, "create-cluster", path, source, localAddress], () => {
    const content = readFileSync(source, "latin1").startsWith("OVSDB ") ? { source } : { schema: schemaIn(source) };
    return createCluster({ path, localAddress, electionTimerMs: timerMs, ...content });
  });
}

/** Creates the file of a server that asks `remotes` to let it join. */
export function createJoiningFile(
  path: string,
  name: string,
  localAddress: string,
  remotes: readonly string[],
): Promise<void> {
  return tool(["join-cluster", path, name, localAddress, ...remotes], () =>
    joinCluster({ path, name, localAddress, remotes }),
  );
}

/** Writes the content of a member's file as a standalone database. */
export function toStandalone(path: string, memberFile: string): Promise<void> {
  return tool(["cluster-to-standalone", path, memberFile], () => clusterToStandalone(memberFile, path));
}

/** Returns what a command of ovsdb-tool prints about a member's file. */
export async function fileFact(command: keyof typeof FACTS, path: string): Promise<string> {
  if (realOvs() === "present") return (await runCommand("ovsdb-tool", [command, path])).trim();
  const facts = await inspect(path);
  const fact = facts.format === "standalone" ? undefined : facts[FACTS[command]];
  if (fact === undefined) throw new Error(`${path} has no ${FACTS[command]}`);
  return fact;
}
