/** Proofs that ask the databases. Each returns its note, or throws the reason why it does not hold yet. */
import { randomUUID } from "node:crypto";
import type { Json } from "@ovnha/client";
import { plural } from "@ovnha/client/util/plural";
import { OWN_ADDRESS_SETS } from "../../../plan/own-rows.ts";
import { globalRowIn } from "../../../survey/edge/northd.ts";
import { lookTogether } from "../../edge/checks.ts";
import type { Context } from "../../edge/context.ts";
import { callServer } from "../../../survey/edge/servers.ts";
import type { ServerRef } from "../../../plan/step.ts";
import { serverText } from "../../../plan/text.ts";
import { type Call, errorTagIn, findTarget, refusalIn } from "../../probe/edge/write.ts";
import { probeOperations } from "../../probe/test-write.ts";

/** The server works, but does not let this client write: RBAC, or a read-only port. Its Unix socket has neither. */
class NotAllowedError extends Error {}

function callOf(server: ServerRef, context: Context): Call {
  return (method, params) => callServer(context.tools(server.member), server, [method, params], context.tls);
}

async function transact(server: ServerRef, context: Context, ...operations: readonly unknown[]): Promise<Json> {
  const reply = await callOf(server, context)("transact", [server.databaseName, ...(operations as Json[])]);
  const refusal = refusalIn(reply);
  if (refusal === undefined) return reply;
  if (["permission error", "not allowed"].includes(errorTagIn(reply) ?? ""))
    throw new NotAllowedError(`${serverText(server)} does not allow this client to write`);
  throw new Error(`${serverText(server)} rejected the transaction: ${refusal}`);
}

/** Shows that the servers are one cluster with one leader, and that it commits. */
export async function proveWrite(servers: readonly ServerRef[], context: Context): Promise<string> {
  const [server] = servers;
  // The leader may be a member that the plan could not count on. The write shows that there is one.
  const apart = await lookTogether(servers, undefined, context, false);
  if (apart !== undefined || server === undefined) throw new Error(apart);
  const state = server.isStandalone ? "standalone" : `one leader, ${plural(servers.length, "member")} connected`;
  const members = `${server.databaseName}: ${state}`;
  try {
    const target = await findTarget(callOf(server, context), server.databaseName);
    if (typeof target === "string") await writeAndDelete(server, context);
    else await transact(server, context, ...probeOperations(target, randomUUID()));
    return `${members}, test write committed`;
  } catch (error) {
    if (!(error instanceof NotAllowedError))
      throw new Error(`${serverText(server)} did not commit the test write: ${(error as Error).message}`, {
        cause: error,
      });
    // A follower can stay connected without a quorum, so without the write only a leader shows that the cluster works.
    const leaderless = await lookTogether(servers, undefined, context, true);
    if (leaderless !== undefined) throw new Error(`${leaderless}, and ${error.message}`);
    return `${members}, test write skipped because ${error.message}`;
  }
}

/** A new database has no row for the test write until ovn-northd has run. Both schemas have this table. */
async function writeAndDelete(server: ServerRef, context: Context): Promise<void> {
  const [table, name] = ["Address_Set", OWN_ADDRESS_SETS.proof];
  // ovn-northd may delete the row first, and an interrupted proof may have left it.
  const remove = (): Promise<Json> =>
    callOf(server, context)("transact", [server.databaseName, { op: "delete", table, where: [["name", "==", name]] }]);
  await remove();
  await transact(server, context, { op: "insert", table, row: { name } });
  await remove();
}

/**
 * Returns one try of the proof that `ovn-nbctl --wait=sb sync` makes (ovn-nb(5), NB_Global). The tries raise `nb_cfg` once
 * in all. Every chassis answers a new value with a write, and Neutron takes an agent for dead that is two values behind.
 */
export function northdProof(nb: ServerRef, sb: ServerRef, context: Context): () => Promise<string> {
  const read = async (server: ServerRef, table: string, ...first: readonly unknown[]) =>
    globalRowIn(await transact(server, context, ...first, { op: "select", table, where: [] }));
  let wanted: number | undefined;
  return async () => {
    const north = await read(nb, "NB_Global");
    if (north?.hadNorthd !== true) return "ovn-northd: not tested, because it has never written to these databases";
    const raise = { op: "mutate", table: "NB_Global", where: [], mutations: [["nb_cfg", "+=", 1]] };
    try {
      wanted ??= (await read(nb, "NB_Global", raise))?.nbCfg;
    } catch (error) {
      if (error instanceof NotAllowedError) return `ovn-northd: not tested, because ${error.message}`;
      throw error;
    }
    // Each number alone can be left over from a database that was restored to another time.
    const inSouth = (await read(sb, "SB_Global"))?.nbCfg ?? 0;
    const arrived = Math.min(north.nbCfg, north.sbCfg, inSouth);
    if (wanted !== undefined && arrived >= wanted) return `ovn-northd: working (nb_cfg ${wanted} reached Southbound)`;
    const seen = `Southbound has nb_cfg ${inSouth}; Northbound has nb_cfg ${north.nbCfg} and sb_cfg ${north.sbCfg}`;
    throw new Error(
      `ovn-northd is not processing changes: the test value nb_cfg ${wanted} has not reached ${sb.databaseName} (${seen})`,
    );
  };
}
