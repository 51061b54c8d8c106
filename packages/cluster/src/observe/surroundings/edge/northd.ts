/**
 * The state and the logs of ovn-northd and ovn-controller on the members. An idle database does not show that ovn-northd is
 * dead, so its control socket is asked. Its lock is never requested: OVSDB cannot show the holder without queueing for it.
 */
import type { Runner, RunResult } from "@ovnha/runner";
import { unixctl } from "../../../control/edge/socket.ts";
import { noAnswerReason, PodError } from "../../../control/tool-failure.ts";
import { ClusterError, type NoAnswerReason } from "../../../error.ts";
import { northdFolder } from "../../../site/northd.ts";
import { folderOf } from "../../../site/profile.ts";
import type { Site, SiteMember } from "../../../site/site.ts";
import { lookUpHostNames } from "../../look-ups/edge/host-names.ts";
import type { MemberClients } from "../types.ts";
import { type Lines, linesIn } from "./questions.ts";

/** It answers between two computations, in s. A longer one makes it "silent", which is not an alarm by itself. */
const ANSWER_S = 3;
/** Releases before 21.03 know only the first. */
const QUESTIONS = ["status", "nb-connection-status", "sb-connection-status"];
const NOTABLE =
  "[|](reconnect|ovsdb_cs|stream_ssl|fatal_signal|daemon_unix|EMER|ERR)[|(]|transaction error|commit failed|needs upgrade|opened log|Resetting|mismatch with northd|lock (lost|acquired)";
/** Only for ovn-northd: its load, and all its warnings. */
const OF_NORTHD = "% CPU usage|[|]WARN[|]";

/**
 * Arguments: the folder of the pid file, that of the logs or "", the time limit, and commands. The commands come last, because
 * they wake an ovn-northd whose transaction has failed, and the next reading then shows whether it fails again. The last line of
 * a log is always printed, to show for how long the program went on after an error.
 */
const SCRIPT = `
set -f; folder=$1 logs=$2 limit=$3 pid= file=$1/ovn-northd.pid; shift 3
{ [ -d "$folder" ] && ! [ -x "$folder" ]; } || { [ -e "$file" ] && ! [ -r "$file" ]; } && exit 1
[ -e "$file" ] && read -r pid <"$file"
if [ -n "$logs" ]; then
  date +'now %s'
  for name in northd controller; do
    [ $name = northd ] && more='|${OF_NORTHD}' || more=
    [ -r "$logs/ovn-$name.log" ] && tail -c 262144 "$logs/ovn-$name.log" |
      LC_ALL=C sed -nE -e "/${NOTABLE}$more/{s/^/$name /p;d;}" -e "\\$s/^/$name /p" && echo
  done
  [ -e "$file" ] || date -r "$folder" +'changed %s'
fi
[ -n "$pid" ] || { echo "pid none"; exit 0; }
read -r stat <"/proc/$pid/stat" && echo "process $stat"
[ -n "$logs" ] && sed -n 's/^VmRSS:/resident /p' "/proc/$pid/status"
socket=$folder/ovn-northd.$pid.ctl
[ -S "$socket" ] || socket=$folder/ovn-northd.ctl
echo "socket $socket"
for command; do
  answer=$(ovs-appctl "--timeout=$limit" -t "$socket" "$command" 2>&1); code=$?
  echo answer $code $answer
  [ $code = 0 ] || [ $code = 2 ] || break
done`;

/** The answer to each command; undefined for one that this release does not have. */
export type NorthdAnswer = readonly (string | undefined)[] | "stopped" | "silent" | "unknown";

export type NorthdCall = {
  /** Where the tools of the member run. */
  readonly runner: Runner;
  readonly folder: string;
  readonly limitS?: number;
  readonly signal?: AbortSignal | undefined;
};

/** Sends commands, one after the other. Never rejects because the host or the instance fails. */
export async function callNorthd(call: NorthdCall, commands: readonly string[]): Promise<NorthdAnswer> {
  return (await run(call, "", commands)).answer;
}

/** Returns the clients on a member. Undefined: ovn-northd is not known to run there. Without a runner, nothing is asked. */
export async function readClients(
  site: Site,
  member: SiteMember,
  runner: Runner | undefined,
  signal: AbortSignal | undefined,
): Promise<MemberClients | undefined> {
  const folder = northdFolder(site, member);
  if (folder === undefined) return undefined;
  if (runner === undefined) return { member: member.name, state: "unknown", cutOff: [] };
  const logs = folderOf(member.databases.nb.logFile);
  const { answer, lines } = await run({ runner, folder, signal }, logs, QUESTIONS);
  const [status, ...connections] = typeof answer === "string" ? [] : answer;
  const reported = (["active", "standby", "paused"] as const).find((each) => status === `Status: ${each}`);
  const state = typeof answer === "string" ? answer : (reported ?? "unknown");
  const cutOff = (["Northbound", "Southbound"] as const).filter((_, index) => connections[index] === "not connected");
  const seen = { member: member.name, folder, state, cutOff };
  const hostMs = 1_000 * Number(lines("now")[0]);
  if (Number.isNaN(hostMs)) return seen;
  const [northdLog, controllerLog] = ["northd", "controller"].map((name) => ({
    path: `${logs}/ovn-${name}.log`,
    text: lines(name).join("\n"),
    hostMs,
  }));
  // An instance that ends removes its pid file, which changes the folder. The time is in whole seconds.
  const [absentSinceMs] = lines("changed").map((seconds) => 1_000 * (Number(seconds) + 1));
  const running = processIn(lines);
  const [residentBytes] = running ? lines("resident").map((kB) => 1_024 * Number.parseInt(kB, 10)) : [];
  const resolvedNames = cutOff.length > 0 ? await lookUpHostNames(northdLog?.text ?? "", runner, signal) : undefined;
  return { ...seen, process: running, residentBytes, absentSinceMs, northdLog, controllerLog, resolvedNames };
}

async function run(call: NorthdCall, logs: string, commands: readonly string[]): Promise<Ran> {
  const { runner, folder, limitS = ANSWER_S, signal } = call;
  const args = ["-c", SCRIPT, "ovnha", folder, logs, `${limitS}`, ...commands];
  const limits = { timeoutMs: 10_000 + 1_000 * limitS, signal: signal && AbortSignal.any([signal]) };
  const result = await runner
    .run("sh", args, {
      ...limits,
      ...(commands === QUESTIONS ? { readsOnly: true, printsText: true } : { isRepeatable: true }),
    })
    .catch((error: unknown): RunResult | "stopped" | "unknown" => (error instanceof PodError ? "stopped" : "unknown"));
  signal?.throwIfAborted();
  if (typeof result === "string") return { answer: result, lines: linesIn("") };
  const lines = linesIn(result.stdout);
  return { answer: lines("pid").length > 0 ? "stopped" : await answerIn(lines, call, commands), lines };
}

type Ran = { readonly answer: NorthdAnswer; readonly lines: Lines };

/** The exit codes are those of ovs-appctl(8). A machine without that program can still use its own sockets. */
async function answerIn(lines: Lines, call: NorthdCall, commands: readonly string[]): Promise<NorthdAnswer> {
  const answers = lines("answer").map((line) => ({
    code: Number.parseInt(line, 10),
    text: line.replace(/^\d+ ?/, ""),
  }));
  const failure = answers.find(({ code }) => code !== 0 && code !== 2);
  // The first question can wake it for a long computation, so the answer to that one stays valid.
  if (failure !== undefined && commands === QUESTIONS && answers[0]?.code === 0) return [answers[0].text];
  if (failure === undefined)
    return answers.length < commands.length
      ? "unknown"
      : answers.map(({ code, text }) => (code === 0 ? text : undefined));
  const [socket] = lines("socket");
  if (failure.code !== 127 || call.runner.name !== "local" || socket === undefined) {
    const ended = { exitCode: failure.code, signal: undefined, stdout: "", stderr: failure.text, durationMs: 0 };
    return stateAfter(noAnswerReason(ended), lines);
  }
  const control = unixctl(socket, { timeoutMs: 1_000 * (call.limitS ?? ANSWER_S), signal: call.signal });
  const texts: (string | undefined)[] = [];
  for (const command of commands) {
    const reply = await control.call(command).catch((error: unknown) => error);
    if (reply instanceof ClusterError && reply.text === undefined) return stateAfter(reply.reason, lines);
    texts.push(typeof reply === "string" ? reply.trim() : undefined);
  }
  return texts;
}

/** A process that runs without a socket is starting, or has its socket elsewhere. */
function stateAfter(reason: NoAnswerReason | undefined, lines: Lines): NorthdAnswer {
  if (reason === "NOT_RESPONDING") return "silent";
  return reason === "NOT_LISTENING" && processIn(lines) === undefined ? "stopped" : "unknown";
}

/** The id of a process that has died may belong to another program by now. The fields are those of proc(5). */
function processIn(lines: Lines): MemberClients["process"] {
  const [, pid, state, rest = ""] = /^(\d+) \(.*northd.*\) ([^Z]) (.*)/.exec(lines("process")[0] ?? "") ?? [];
  const [userTicks = 0, systemTicks = 0] = rest.split(" ").slice(10).map(Number);
  return state === undefined ? undefined : { pid: Number(pid), state, ticks: userTicks + systemTicks };
}
