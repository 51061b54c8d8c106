/** Tries a proof until it succeeds or its time is over. */
import { setTimeout as pause } from "node:timers/promises";
import { formatDuration } from "@ovnha/client/util/quantities";
import { PlanError } from "../../../plan/error.ts";
import { HERE } from "@ovnha/cluster/internal/core";
import type { Context } from "../../edge/context.ts";
import { pauseAfter } from "../../edge/wait.ts";
import { MissingRowsError } from "../../step-errors.ts";
import type { Facts } from "../../../plan/journal.ts";
import { provedCluster } from "../../../plan/places.ts";
import { askServer } from "../../../survey/edge/servers.ts";
import type { Action, Proof } from "../../../plan/step.ts";
import { commandText } from "../../../plan/text.ts";
import { outputOf } from "./clients.ts";
import { northdProof, proveWrite } from "./databases.ts";
import { provePods } from "./pods.ts";
import { proveLoaded, proveRows, sourceRows } from "./rows.ts";

const PING_MS = 30_000;
const FIX_START = "fix the error that keeps the server from starting";

/**
 * Returns the note of the proof, if it has one.
 *
 * @throws PlanError `TOOL_FAILED` with the last reason and the remedy; MissingRowsError without waiting
 */
export async function prove(
  { proof, waitMs, remedy }: Extract<Action, { readonly kind: "prove" }>,
  context: Context,
): Promise<string[]> {
  const { signal } = context;
  const attempt = attemptOf(proof, context);
  const startMs = performance.now();
  for (;;) {
    try {
      const note = await attempt();
      return note === undefined ? [] : [note];
    } catch (cause) {
      signal?.throwIfAborted();
      if (cause instanceof MissingRowsError) throw cause;
      const failedStart = proof.type === "write" ? await context.findFailedStart?.(proof.servers) : undefined;
      if (failedStart !== undefined) throw new PlanError("TOOL_FAILED", failedStart, { remedy: FIX_START, cause });
      const waitedMs = performance.now() - startMs;
      const reason = `${(cause as Error).message} (waited ${formatDuration(waitedMs)})`;
      if (waitedMs > waitMs) throw new PlanError("TOOL_FAILED", reason, { remedy, cause });
      await pause(pauseAfter(waitedMs), undefined, { signal });
    }
  }
}

/** Only its servers know the id of a cluster that a start script has made. The proof holds also if they do not tell it. */
export async function provedFacts(proof: Proof, { tools, tls }: Pick<Context, "tools" | "tls">): Promise<Facts> {
  for (const server of proof.type === "write" ? proof.servers : []) {
    const { cid } = (await askServer(tools(server.member), server, tls).catch(() => undefined)) ?? {};
    if (cid !== undefined) return { [provedCluster(server.databaseName).fact]: cid };
  }
  return {};
}

function attemptOf(proof: Proof, context: Context): () => Promise<string | undefined> {
  switch (proof.type) {
    case "write":
      return () => proveWrite(proof.servers, context);
    case "loaded": {
      const source = sourceRows(proof.counted, context);
      return () => proveLoaded(proof.servers, source, context).then(() => undefined);
    }
    case "rows": {
      const source = sourceRows(proof.counted, context);
      return () => proveRows([proof.server, ...(proof.others ?? [])], source, context);
    }
    case "northd":
      return northdProof(proof.nb, proof.sb, context);
    case "pods":
      return () => provePods(proof, context);
    case "ping":
      return async () => {
        try {
          outputOf(await context.host(HERE).exec(proof.command, { timeoutMs: PING_MS }));
          return "network: a pod can reach its gateway";
        } catch (cause) {
          throw new Error(`${commandText(proof.command)} failed: ${(cause as Error).message}`, { cause });
        }
      };
    default:
      return proof satisfies never;
  }
}
