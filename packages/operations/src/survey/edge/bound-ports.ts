/** Compares the ports of both databases while a paused ovn-northd waits for Northbound to be resynchronized. */
import { z } from "zod";
import { isAwaited } from "../../plan/record.ts";
import { serverRef } from "../../plan/server.ts";
import type { PortComparison } from "../facts.ts";
import { readableServer, type Situation, situationsOf } from "../situation.ts";
import type { Survey } from "../survey.ts";
import type { Places } from "./places.ts";
import { callServer } from "./servers.ts";

type Select = { readonly table: string; readonly column: string; readonly where?: readonly string[][] };

const NORTHBOUND_PORTS: readonly Select[] = [
  { table: "Logical_Switch_Port", column: "name" },
  { table: "Logical_Router_Port", column: "name" },
];

/** ovn-northd derives the bindings of these types, so Northbound has no port of their name. */
const DERIVED_TYPES = ["chassisredirect", "mirror"];

const BINDINGS: Select = {
  table: "Port_Binding",
  column: "logical_port",
  where: DERIVED_TYPES.map((type) => ["type", "!=", type]),
};

const replySchema = z.array(z.object({ rows: z.array(z.record(z.string(), z.string())) }));

/** Adds how many of Southbound's ports Northbound lacks. Only a site that waits for a second stage gets a query. */
export async function withBoundPorts(places: Places, survey: Survey): Promise<Survey> {
  if (!isAwaited(survey.hosts.records)) return survey;
  const [north, south] = situationsOf(places.site, survey.observation, survey);
  if (north === undefined || south === undefined) return survey;
  const boundPorts = await comparePorts(places, north, south).catch(() => "unreadable" as const);
  return { ...survey, hosts: { ...survey.hosts, boundPorts } };
}

async function comparePorts(places: Places, north: Situation, south: Situation): Promise<PortComparison | undefined> {
  const [present, bound] = await Promise.all([
    readNames(places, north, NORTHBOUND_PORTS),
    readNames(places, south, [BINDINGS]),
  ]);
  if (present === undefined || bound === undefined) return undefined;
  return { total: bound.size, missing: bound.difference(present).size };
}

/** Returns undefined if the site's cluster has no server to ask. */
async function readNames(
  { tools, tls }: Places,
  situation: Situation,
  selects: readonly Select[],
): Promise<Set<string> | undefined> {
  const server = readableServer(situation);
  if (server === undefined) return undefined;
  const operations = selects.map(({ table, column, where = [] }) => ({
    op: "select",
    table,
    where: [...where],
    columns: [column],
  }));
  const asked = serverRef(server.member, situation.key);
  const reply = await callServer(tools(server.name), asked, ["query", [situation.database, ...operations]], tls);
  return new Set(replySchema.parse(reply).flatMap(({ rows }) => rows.flatMap((row) => Object.values(row))));
}
