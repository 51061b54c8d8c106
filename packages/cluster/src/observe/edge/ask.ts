/** One question to one member. A missing or wrong answer is a value, never an exception. */
import { type FileHandle, open } from "node:fs/promises";
import {
  type Json,
  OvsdbError,
  openSession,
  OutcomeUnknownError,
  type RawSessionOptions,
  TlsError,
  type TlsSource,
  TransportError,
} from "@ovnha/client";
import type { Dialer } from "@ovnha/client/transport";
import { RunnerError } from "@ovnha/runner";
import { ownClock } from "@ovnha/runner/internal";
import { formatDuration } from "@ovnha/client/util/quantities";
import type { Control } from "../../control/control.ts";
import { ClusterError, type ClusterErrorCode, type NoAnswerReason } from "../../error.ts";
import { DATABASE_OF, databaseName, remotesHere, type Target } from "../../site/targets.ts";
import { queryThere } from "../../reach/edge/query.ts";
import { readServerAnswer, serverQuestion } from "../server-row.ts";
import type { Answer, AnswerError, MemberObservation, ServerRow } from "../types.ts";
import { noAnswerReason } from "../../control/tool-failure.ts";
import { socketReason, unixctl } from "../../control/edge/socket.ts";
import { unixctlThrough } from "../../control/edge/through-runner.ts";
import { wasDropped } from "./dropped.ts";
import { findWrongProtocol } from "./other-protocol.ts";
import { findClosingRaftPort, unlessRaftPort } from "./raft-port.ts";

export type AskOptions = {
  /** Milliseconds for one question. */
  readonly timeoutMs: number;
  readonly tls?: TlsSource | undefined;
  readonly transport?: Dialer | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Asks a question and measures the time. @throws only for a defect in the program or an aborted signal. */
export async function timed<T>(via: string, question: () => Promise<T>): Promise<Answer<T>> {
  const startMs = performance.now();
  const when = (): { readonly via: string; readonly atMs: number; readonly tookMs: number } => ({
    via,
    atMs: Date.now(),
    tookMs: Math.round(performance.now() - startMs),
  });
  try {
    const value = await question();
    return { ok: true, value, ...when() };
  } catch (error) {
    const ofRunner = [error, (error as Error).cause].filter((one) => one instanceof RunnerError);
    const isDenied = ofRunner.some((one) => one.isDenied);
    const isToolMissing = ofRunner.some(({ code }) => code === "NOT_FOUND");
    const causes = { ...(isDenied && { isDenied }), ...(isToolMissing && { isToolMissing }) };
    return { ok: false, error: { ...answerError(error), ...causes }, ...when() };
  }
}

/**
 * Like {@link timed}, for a question that a tool asks. The tool keeps its own time limit, and may have been paused together with
 * this process. So its time-out shows nothing about the server if this process ran for less than half of that limit.
 *
 * The question is then asked once more. On a busy machine, starting all the tools of one observation is itself such a pause, so a
 * hung server would otherwise be missed by every observation.
 */
export async function timedTool<T>(via: string, limitMs: number, question: () => Promise<T>): Promise<Answer<T>> {
  const ask = async (): Promise<{ readonly answer: Answer<T>; readonly wasPaused: boolean }> => {
    let hasRun = false;
    const cancel = ownClock.after(limitMs / 2, () => (hasRun = true));
    const answer = await timed(via, question).finally(cancel);
    const hasTimedOut = !answer.ok && answer.error.reason === "NOT_RESPONDING" && answer.tookMs >= limitMs;
    return { answer, wasPaused: hasTimedOut && !hasRun };
  };
  const first = await ask();
  const { answer, wasPaused } = first.wasPaused ? await ask() : first;
  if (answer.ok || !wasPaused) return answer;
  const message = `${via}: no answer within ${formatDuration(limitMs)}, but the machine running ovnha was overloaded, so the server may not be at fault; try again`;
  return { ...answer, error: { code: "TIMEOUT", message, reason: "TIMED_OUT_HERE" } };
}

/** Converts an error to data. */
function answerError(error: unknown): AnswerError {
  if (error instanceof ClusterError) {
    if (error.code === "ABORTED") throw error;
    return withReason(error.code, error.message, error.reason);
  }
  if (error instanceof RunnerError)
    return withReason(RUNNER_CODES[error.code] ?? "RUNNER", error.message, noAnswerReason(error));
  if (!(error instanceof OvsdbError)) throw error;
  // A select changes nothing, so an unknown outcome does not matter, only its reason.
  const reason = error instanceof OutcomeUnknownError && error.cause instanceof OvsdbError ? error.cause : error;
  const code = CODES[reason.code] ?? (reason.origin === "remote" ? "REFUSED" : "PROTOCOL");
  const connectError = reason instanceof TlsError || reason instanceof TransportError ? reason.reason : undefined;
  return { ...withReason(code, reason.message, socketReason(reason)), ...(connectError && { connectError }) };
}

function withReason(code: ClusterErrorCode, message: string, reason: NoAnswerReason | undefined): AnswerError {
  return reason === undefined ? { code, message } : { code, message, reason };
}

const CODES: Readonly<Record<string, ClusterErrorCode>> = {
  TRANSPORT: "UNREACHABLE",
  UNAVAILABLE: "UNREACHABLE",
  TLS: "UNREACHABLE",
  TIMEOUT: "TIMEOUT",
  LIMIT: "LIMIT",
  PROTOCOL: "PROTOCOL",
  VALUE: "INVALID_CONFIG",
};

const RUNNER_CODES: Readonly<Record<string, ClusterErrorCode>> = {
  TIMED_OUT: "TIMEOUT",
  TOO_MUCH_OUTPUT: "LIMIT",
  UNREACHABLE: "UNREACHABLE",
};

/** Returns the control socket of a target, on this machine or through its runner. */
export function controlOf(target: Target, options: AskOptions): Control | undefined {
  const { control, runner, toolPrefix = [] } = target;
  const appctl = [...toolPrefix, ...(target.appctl ?? ["ovs-appctl"])];
  if (control === undefined) return undefined;
  const limits = { timeoutMs: options.timeoutMs, signal: options.signal };
  return runner === undefined ? unixctl(control, limits) : unixctlThrough(runner, control, { appctl, ...limits });
}

/** Returns the address at which `ovsdb-client` asks for `_Server` where the runner runs; undefined if it is asked from here. */
export function remoteThere({ runner, inside, remotes }: Target): string | undefined {
  return runner === undefined ? undefined : (inside ?? remotes.find((remote) => remote.startsWith("unix:")));
}

/** Asks for the row of `_Server`. Like `selectServer`, it asks again if the row is missing, because the server may be starting. */
export async function askServer(target: Target, options: AskOptions): Promise<Answer<ServerRow | undefined>> {
  const ask = (): Promise<Answer<ServerRow | undefined>> =>
    askTransaction(target, serverQuestion(target.database), readServerAnswer, options);
  const first = await ask();
  return first.ok && first.value === undefined ? ask() : first;
}

/** Sends a transaction that changes nothing, from this machine or where the runner runs. */
export async function askTransaction<T>(
  target: Target,
  params: Json[],
  read: (results: Json) => T,
  options: AskOptions,
): Promise<Answer<T>> {
  const question = { params, read };
  const remote = remoteThere(target);
  if (target.runner === undefined || remote === undefined) return askHere(target, question, options);
  const { runner, toolPrefix } = target;
  const there = await timedTool(`${remote} (${runner.name})`, options.timeoutMs, async () =>
    read(await queryThere(runner, remote, params, { ...options, toolPrefix })),
  );
  const remotes = target.inside === undefined ? [] : remotesHere(target);
  if (there.ok || remotes.length === 0 || ABOUT_SERVER.includes(there.error.reason)) return there;
  // A failure on this way may be that of a firewall, so it adds nothing.
  const here = await askHere({ ...target, remotes }, question, options);
  return here.ok ? here : there;
}

const ABOUT_SERVER: readonly (NoAnswerReason | undefined)[] = ["NOT_LISTENING", "NOT_RESPONDING"];

type Question<T> = { readonly params: Json[]; readonly read: (results: Json) => T };

function askHere<T>(target: Target, { params, read }: Question<T>, options: AskOptions): Promise<Answer<T>> {
  const { remotes, runner, socket, toolPrefix } = target;
  return timed(remotes.join(","), async () => {
    try {
      await using session = openSession([...remotes], sessionOptions(options));
      return read(await unlessRaftPort(session, session.call("transact", params, { timeoutMs: options.timeoutMs })));
    } catch (error) {
      if (wasDropped(error)) throw await explainDrop(error, target, options);
      if (runner === undefined || socket === undefined || !isForAnotherName(error)) throw error;
      return read(await queryThere(runner, socket, params, { ...options, toolPrefix }));
    }
  });
}

/** Returns why a port has dropped the connection, or else `error` itself. */
async function explainDrop(error: unknown, { remotes, control }: Target, options: AskOptions): Promise<unknown> {
  const [remote, ...others] = remotes;
  if (remote === undefined || others.length > 0) return error;
  const probe = [remote, sessionOptions(options), options.timeoutMs] as const;
  // A control socket shows the server's listeners, so that no guess is needed.
  const ofProtocol = control === undefined ? await findWrongProtocol(...probe) : undefined;
  return ofProtocol ?? (await findClosingRaftPort(...probe)) ?? error;
}

function isForAnotherName(error: unknown): boolean {
  return error instanceof TlsError
    ? error.reason === "wrong-host"
    : error instanceof Error && isForAnotherName(error.cause);
}

/** Asks a server that does not have one database of OVN whether it has the other one, or one of the interconnection. */
export async function askOther(
  target: Target,
  server: MemberObservation["server"],
  status: MemberObservation["status"],
  options: AskOptions,
): Promise<MemberObservation["servesInstead"]> {
  const { nb, sb } = DATABASE_OF;
  if (target.database !== nb && target.database !== sb) return undefined;
  const database = target.database === nb ? sb : nb;
  if (server?.ok === true && server.value === undefined)
    for (const other of [database, databaseName("ic-nb"), databaseName("ic-sb")]) {
      const row = await askServer({ ...target, database: other }, options);
      if (!row.ok) break;
      if (row.value !== undefined) return { database: other, via: row.via };
    }
  const control = controlOf(target, options);
  if (control === undefined || status?.ok !== true || status.value.type !== "unknown-cluster") return undefined;
  const names = await timed(control.name, () => control.listDatabases());
  const isOther = names.ok && names.value.includes(database) && !names.value.includes(target.database);
  return isOther ? { database, via: names.via } : undefined;
}

export function sessionOptions({ tls, transport, timeoutMs, signal }: AskOptions): RawSessionOptions {
  return { tls, transport, connectMs: timeoutMs, signal, clock: ownClock };
}

/** Reads the end of a log file. A first line that is cut is left out. */
export async function askLog(target: Target, bytesMax: number, options: AskOptions): Promise<string | undefined> {
  const { logFile, runner } = target;
  if (logFile === undefined) return undefined;
  try {
    if (runner === undefined) return await readTail(logFile, bytesMax);
    const run = await runner.run("tail", ["-c", String(bytesMax), "--", logFile], {
      readsOnly: true,
      timeoutMs: options.timeoutMs + 10_000,
      signal: options.signal,
    });
    return run.exitCode === 0 ? wholeLines(run.stdout, Buffer.byteLength(run.stdout) >= bytesMax) : undefined;
  } catch (error) {
    // The verdict works without a log.
    if (error instanceof RunnerError || (error as NodeJS.ErrnoException).code !== undefined) return undefined;
    throw error;
  }
}

async function readTail(path: string, bytesMax: number): Promise<string> {
  let file: FileHandle | undefined;
  try {
    file = await open(path, "r");
    const { size } = await file.stat();
    const start = Math.max(0, size - bytesMax);
    const { buffer, bytesRead } = await file.read(Buffer.alloc(Math.min(size, bytesMax)), 0, undefined, start);
    return wholeLines(buffer.subarray(0, bytesRead).toString("utf8"), start > 0);
  } finally {
    await file?.close();
  }
}

function wholeLines(text: string, isCut: boolean): string {
  return isCut ? text.slice(text.indexOf("\n") + 1) : text;
}
