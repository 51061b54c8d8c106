/** Applies the log rules to relays. A relay has no vote, so its log yields only hints, which never shut the gate. */
import { advice, type Context, type FindingDefinition, type Subject } from "./definition.ts";
import { findInLogs, recentLogs } from "./logs.ts";

/** Outside the area "clients", the remedies are about files, votes and election timers, which a relay does not have. */
const RELAY_ONLY: Pick<Subject, "severity" | "remedy"> = {
  severity: "info",
  remedy: advice("inspect", "This server is a relay, so the quorum is not affected. Check its log and its host."),
};

/** Returns a context whose members are the relays, or undefined if no relay has a log that is still to be evaluated. */
export function relayContextOf(context: Context): Context | undefined {
  const { view, wallMs } = context;
  const relays = view.relays.filter((relay) => !view.members.includes(relay));
  const logs = recentLogs(relays, wallMs);
  return logs.length === 0 ? undefined : { ...context, view: { ...view, members: relays }, logs };
}

/** Returns the occurrences of a finding in the logs of the relays. */
export function findInRelayLogs(definition: FindingDefinition, relays: Context | undefined): Subject[] {
  if (relays === undefined || !definition.sources.includes("log")) return [];
  const isRelay = (name: string | undefined): boolean => relays.logs.some(({ member }) => member === name);
  return [...findInLogs(definition, relays), ...(definition.check?.(relays) ?? [])]
    .filter(({ members }) => members.length > 0 && members.every(isRelay))
    .filter(({ evidence }) => evidence.some(({ source }) => source === "log"))
    .map((subject) => ({ ...subject, isHint: true, ...(definition.area !== "clients" && RELAY_ONLY) }));
}
