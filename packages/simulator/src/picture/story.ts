/** A run as text, one event per line. */
import { plural } from "@ovnha/client/util/plural";
import type { Run, TraceEvent } from "../run/trace.ts";

/** `12.345 s`, from the start of the schedule. */
export function clock(us: number): string {
  return `${(us / 1e6).toFixed(3)} s`;
}

/** Number of consecutive election attempts that are listed one by one. */
const REPEATS = 6;

/** The faults of links have their own subject. Every other fault's text begins with a verb in the singular. */
const HAS_SUBJECT = /^(?:the|messages) /;

function faultSentence(text: string, members: readonly string[]): string {
  if (members.length === 0) return text;
  const names = members.length === 1 ? members[0] : `${members.slice(0, -1).join(", ")} and ${members.at(-1)}`;
  if (HAS_SUBJECT.test(text)) return members.every((member) => text.includes(member)) ? text : `${text} (${names})`;
  return `${members.length === 1 ? "" : "each of "}${names} ${text}`;
}

/** Returns an event as a sentence; undefined if it is not part of the story. */
export function sentence(event: TraceEvent): string | undefined {
  switch (event.type) {
    case "fault":
      return faultSentence(event.text, event.members);
    case "start":
      return event.origin === "initial" ? undefined : `${event.member} starts with ${event.how}`;
    case "stop":
      return `${event.member} is down`;
    case "refused":
      return `${event.member} fails to start: ${event.why}`;
    case "role":
      if (event.role === "leader") return `${event.member} becomes leader in term ${event.term}`;
      return event.role === "candidate" ? undefined : `${event.member} is a follower in term ${event.term}`;
    case "election":
      if (event.transfer) return `${event.member} starts an election after a leadership transfer, term ${event.term}`;
      return `${event.member} ${event.prevote ? "requests pre-votes in" : "requests votes in"} term ${event.term}`;
    case "connected":
      return `${event.member} ${event.connected ? "is connected" : "reports that it is disconnected"}`;
    case "joined":
      return `${event.member} has joined the cluster`;
    case "left":
      return `${event.member} has left the cluster`;
    case "failed":
      return `${event.member} has failed`;
    case "servers":
      return `${event.member} has ${plural(event.servers.length, "configured server")}: ${event.servers.join(", ")}`;
    case "timer":
      return `${event.member} has an election timer of ${event.ms} ms`;
    case "truncated":
      return `${event.member} discards entries ${event.to} to ${event.from - 1}`;
    case "snapshot":
      return `${event.member} has ${event.what} a snapshot up to index ${event.index}`;
    case "suppressed":
      return `${event.member} ignores the ${event.prevote ? "pre-vote request" : "vote request"} of ${event.from}`;
    case "violation":
      return `VIOLATION (${event.checker}): ${event.text}`;
    case "mark":
      return event.text;
    default:
      return undefined;
  }
}

export type StoryOptions = {
  /** Number of lines. Default: 200. */
  readonly limit?: number | undefined;
  readonly fromUs?: number | undefined;
  readonly toUs?: number | undefined;
};

/** Returns the trace with a mark where each outage begins and ends. A new leader alone does not show that clients can write. */
function withOutages({ trace, outages }: Run): TraceEvent[] {
  const connections = trace.flatMap((event) => (event.type === "writer" && event.up ? [event] : []));
  const marks = outages.flatMap(({ fromUs, toUs, healed }): TraceEvent[] => {
    const stop = { type: "mark", atUs: fromUs, text: "writes stop" } as const;
    if (!healed) return [stop];
    const resume = { type: "mark", atUs: toUs, text: `writes resume after ${clock(toUs - fromUs)}` } as const;
    // Only the last connection is listed, because a client can try the members in turn throughout an outage.
    const last = connections.findLast(({ atUs }) => atUs > fromUs && atUs <= toUs);
    if (last === undefined) return [stop, resume];
    return [stop, { type: "mark", atUs: last.atUs, text: `${last.client} sends its writes to ${last.member}` }, resume];
  });
  return [...trace, ...marks].sort((a, b) => a.atUs - b.atUs);
}

/** Returns what happened in a run, one event per line. */
export function storyOf(run: Run, options: StoryOptions = {}): string[] {
  const { limit = 200, fromUs = 0, toUs = Number.POSITIVE_INFINITY } = options;
  const lines: string[] = [];
  let left = 0;
  let vain: TraceEvent[] = [];
  const tell = (atUs: number, text: string): void => {
    if (lines.length >= limit) left++;
    else lines.push(`${clock(atUs).padStart(11)}  ${text}`);
  };
  // A long series of failed elections takes a few lines.
  const tellVain = (): void => {
    const shown = vain.length > REPEATS + 1 ? vain.slice(0, REPEATS) : vain;
    for (const event of shown) tell(event.atUs, sentence(event) ?? "");
    const rest = vain.slice(shown.length);
    const last = rest.at(-1);
    if (last !== undefined) tell(last.atUs, `… ${rest.length} more election attempts and ignored requests`);
    vain = [];
  };
  for (const event of withOutages(run)) {
    if (event.atUs < fromUs || event.atUs > toUs) continue;
    const text = sentence(event);
    if (text === undefined) continue;
    if (event.type === "election" || event.type === "suppressed") {
      vain.push(event);
      continue;
    }
    tellVain();
    tell(event.atUs, text);
  }
  tellVain();
  if (left > 0) lines.push(`${" ".repeat(11)}  … and ${left} more`);
  return lines;
}
