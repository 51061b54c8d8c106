/** Servers that have ended with an error, once or again and again. */
import { crashLoopOf, type LastError, lastErrorOf } from "../observe/crashes.ts";
import { diskOf, showsStopped } from "../observe/types.ts";
import { lineOf, type MemberView } from "../quorum/view.ts";
import { advice, type Context, type FindingDefinition, type Subject } from "./definition.ts";
import { SKEW_MAX_MS } from "./log-evidence.ts";
import { quote } from "./logs.ts";

/** Quick restarts on purpose leave the same log as kills, so only this many ends without an error are a finding. */
const SILENT_ENDS_LEAST = 4;

export const crashLoop: FindingDefinition<"crash-loop"> = {
  code: "crash-loop",
  area: "members",
  severity: "warning",
  title: "a server crashes again and again",
  explanation:
    "Its monitor or service manager restarts it, so it can look healthy in between. If its log has no error, look for the OOM killer or a liveness probe.",
  remedy: {
    kind: "repair",
    text: "Another start does not help, and its vote is not reliable, so stop no other member. A person must decide how to remove the cause; see its log, and the journal of its host.",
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
  title: "a server has ended with an error",
  explanation: "It is down, and the last thing that it logged is an error.",
  remedy: {
    kind: "repair",
    text: "A person must decide whether the cause of that error is gone; if not, a start ends the same way. Then run `ovnha recover`: it starts the server.",
    manualAction: "always",
  },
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
  const upgrade = `Upgrade ${old}: a newer release has converted the schema, and the older Open vSwitch crashes on that entry at every start. Keep the files. Then run \`ovnha recover\`.`;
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
  const state = diskOf(own.seen)?.process ?? "unknown";
  const isDown = state === "unknown" ? status?.ok === false && showsStopped(status.error) : state === "stopped";
  const error = isDown && !own.hasAnswered ? lastErrorOf(logText) : undefined;
  const server = view.configured.find((one) => one.view === own);
  const ageMs = view.leader && server && lineOf(view.leader, server)?.lastMessageMs;
  // A quiet server writes no more lines, so only the leader knows whether it has outlived an error.
  const hasOutlived = ageMs !== undefined && (error?.atMs ?? wallMs) < wallMs - ageMs - SKEW_MAX_MS;
  return error?.isFatal === false && hasOutlived ? undefined : error;
}
