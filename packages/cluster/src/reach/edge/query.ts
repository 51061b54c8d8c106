/** Asks a server with `ovsdb-client`, where a runner runs. */
import type { Json } from "@ovnha/client";
import type { Runner } from "@ovnha/runner";
import { formatDuration } from "@ovnha/client/util/quantities";
import { endingOf, lastWords, noAnswerReason } from "../../control/tool-failure.ts";
import { ClusterError } from "../../error.ts";

export type QueryOptions = {
  /** For the server's answer, in ms. The way to its host may take 10 s more. */
  readonly timeoutMs: number;
  readonly toolPrefix?: readonly string[] | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Returns a command line of ovsdb-client. It also talks to a follower, which it would refuse by default. */
export function clientCommand({ timeoutMs, toolPrefix = [] }: QueryOptions, ...words: readonly string[]): string[] {
  const seconds = Math.max(1, Math.ceil(timeoutMs / 1_000));
  return [...toolPrefix, "ovsdb-client", `--timeout=${seconds}`, ...words, "--no-leader-only"];
}

/** Returns the results of a transaction that changes nothing. @throws ClusterError, or the runner's error. */
export async function queryThere(
  runner: Runner,
  remote: string,
  params: readonly Json[],
  options: QueryOptions,
): Promise<Json> {
  const { timeoutMs, signal } = options;
  const [program = "", ...args] = clientCommand(options, "transact", remote, JSON.stringify(params));
  // A global table has one row. Other replies can be one line of many megabytes.
  const [database, ...operations] = params as readonly [string, ...{ readonly table?: string }[]];
  const printsText = database === "_Server" || operations.every(({ table }) => table?.endsWith("_Global"));
  const result = await runner.run(program, args, {
    readsOnly: true,
    printsText,
    timeoutMs: timeoutMs + 10_000,
    signal,
  });
  if (result.exitCode === 0) return parseJson(result.stdout);
  const reason = noAnswerReason(result);
  const words = lastWords(result.stderr);
  if (reason === "NOT_RESPONDING")
    throw new ClusterError("TIMEOUT", `${remote}: no answer within ${formatDuration(timeoutMs)}`, { reason });
  if (/failed to connect|connection attempt/.test(result.stderr))
    throw new ClusterError("UNREACHABLE", words, { reason });
  throw new ClusterError("RUNNER", `ovsdb-client at ${runner.name} ${endingOf(result)}: ${words}`, { reason });
}

function parseJson(text: string): Json {
  try {
    return JSON.parse(text) as Json;
  } catch (cause) {
    throw new ClusterError("PROTOCOL", `ovsdb-client did not print JSON: ${text.slice(0, 200)}`, { cause });
  }
}
