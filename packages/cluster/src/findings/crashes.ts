/** Servers that have ended with an error, once or again and again. */
import { ovnha, type Sentences } from "../advice/advice.ts";
import { crashLoopOf, type LastError, lastErrorOf } from "../observe/crashes.ts";
import { diskOf, showsStopped } from "../observe/types.ts";
import { isKnownByLogOnly, lineOf, type MemberView } from "../quorum/view.ts";
import { advice, type Context, defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { SKEW_MAX_MS } from "./log-evidence.ts";
import { quote } from "./logs.ts";

/** Quick restarts on purpose leave the same log as kills, so only this many ends without an error are a finding. */
const SILENT_ENDS_LEAST = 4;

export const crashLoop: FindingDefinition<"crash-loop"> = {
  code: "crash-loop",
  area: "members",
  severity: "warning",
  title: "a server keeps crashing",
  explanation:
    "The server is restarted automatically, so it can look healthy between crashes. If its log has no error, suspect the OOM killer or a liveness probe.",
  remedy: {
    kind: "repair",
    text: "Do not stop any other member, because the quorum cannot rely on this server. Find the cause in the server log and the host's journal, and fix it. Another restart will not help.",
  },
  sources: ["log"],
  sightings: 1,
  order: "cause",
  check: (context) => subjectsOf(context, true),
};

export const serverCrashed: FindingDefinition<"server-crashed"> = {
  code: "server-crashed",
  area: "members",
  severity: "warning",
  title: "a server has exited with an error",
  explanation: "The server is not running, and its last log message is an error.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      "Fix the cause of the logged error, or the server will exit again.",
      { text: "Then run {command} to start the server.", command: ovnha("recover") },
    ],
    manualAction: "always",
  }),
  sources: ["log"],
  sightings: 1,
  order: "cause",
  check: (context) => subjectsOf(context, false),
};

/** Since 3.2 the entry of a schema conversion has no rows, which releases before 2.17.7, 3.0.5 and 3.1.2 cannot read. */
const TOO_OLD = /assertion txn_json failed in parse_txn/;

function subjectsOf(context: Context, isLoop: boolean): Subject[] {
  const crashes = context.view.members.flatMap((view) => {
    const found = crashLoopOf(view.seen.logText ?? "", context.wallMs);
    const loop = found?.error !== undefined || (found?.ends ?? 0) >= SILENT_ENDS_LEAST ? found : undefined;
    const error = loop === undefined ? errorOfEnd(context, view) : loop.error;
    const isTooOld = !view.hasAnswered && TOO_OLD.test(error?.message ?? "");
    return (loop ?? error) === undefined ? [] : [{ member: view.member, loop, error, isTooOld }];
  });
  if (crashes.length === 0) return [];
  // The first use of Intl takes 17 ms, which a healthy site should not wait for.
  const old = new Intl.ListFormat("en").format(crashes.flatMap(({ member, isTooOld }) => (isTooOld ? member : [])));
  const upgrade: Sentences = [
    `Upgrade Open vSwitch on ${old}. A newer version has converted the schema, which makes the older version crash at every start.`,
    { text: "Keep the database files.", protects: "data" },
    { text: "Then run {command}.", command: ovnha("recover") },
  ];
  return crashes
    .filter(({ loop }) => (loop !== undefined) === isLoop)
    .map(({ member, loop, error, isTooOld }) => ({
      members: [member],
      evidence: [
        ...(error === undefined ? [] : [quote(member, [error])]),
        ...(loop === undefined ? [] : [{ source: "log" as const, member, text: loop.text }]),
      ],
      ...(isTooOld ? { remedy: advice("upgrade", upgrade) } : {}),
    }));
}

function errorOfEnd({ view, wallMs }: Context, own: MemberView): LastError | undefined {
  const { status, logText = "" } = own.seen;
  if (isKnownByLogOnly(own)) {
    const last = lastErrorOf(logText);
    if (last?.isFatal === true) return last;
  }
  const state = diskOf(own.seen)?.process ?? "unknown";
  const isDown = state === "unknown" ? status?.ok === false && showsStopped(status.error) : state === "stopped";
  const error = isDown && !own.hasAnswered ? lastErrorOf(logText) : undefined;
  const server = view.configured.find((one) => one.view === own);
  const ageMs = view.leader && server && lineOf(view.leader, server)?.lastMessageMs;
  // A quiet server writes no more lines, so only the leader knows whether it has outlived an error.
  const hasOutlived = ageMs !== undefined && (error?.atMs ?? wallMs) < wallMs - ageMs - SKEW_MAX_MS;
  return error?.isFatal === false && hasOutlived ? undefined : error;
}
