/** What the log of one ovn-northd shows alone. A live examination and a paste share these rules. `who` names the instance. */
import { explainAttempt } from "../findings/host-names.ts";
import { describeRate } from "../findings/rates.ts";
import { advised, ovnha, type Sentences } from "../advice/advice.ts";
import { type CrashLoop, crashLoopOf, lastErrorOf } from "../observe/crashes.ts";
import type { ClientLog, MemberClients } from "../observe/surroundings/types.ts";
import {
  hasTriedAll,
  failedCommits,
  hasCommitFlood,
  linesOf,
  lockTheftsIn,
  quoteOf,
  type Refusal,
  refusalIn,
  repeatedTlsError,
  REPEATS_MS,
  transactionError,
} from "./client-logs.ts";
import type { Occurrence } from "./types.ts";
import { explainTlsError } from "../findings/socket-errors.ts";
import type { Line } from "../observe/log-lines.ts";

/** So many lost connections or locks within this time, in ms, are a pattern. */
const DROPS_LEAST = 3;
const PATTERN_MS = 600_000;
/** An orderly stop logs nothing either, so only so many ends without an error are more than an operator's restarts. */
const SILENT_ENDS_LEAST = 5;

/** The unit of the packages runs `ovn-ctl stop_northd` whenever the process ends, and its start leaves the databases alone. */
export const RESTART_NORTHD: Sentences = [
  {
    text: "Restarting the ovn-northd service can stop both databases on its host and leave them down. On Debian and Ubuntu, restart ovn-central instead. Restart one member at a time: run the safety check {command} before each restart,",
    command: ovnha("gate", "--wait"),
  },
  { text: "and {command} after it.", command: ovnha("recover"), needs: "earlier-steps" },
];

export const CURES: Readonly<Record<Exclude<Refusal["reason"], "stale">, string>> = {
  schema:
    "The database schema is older than ovn-northd needs. If you are upgrading OVN, upgrade all members before you convert the schema. Otherwise reinstall the previous OVN version.",
  tls: "ovn-northd cannot establish TLS connections. Check the validity dates and issuer of its certificate, and its -p, -c and -C options.",
  "other database": "ovn-northd is connecting to the wrong database. Correct its --ovnnb-db and --ovnsb-db options.",
  follower:
    "ovn-northd must connect to the leader. List the addresses of all members in its --ovnnb-db and --ovnsb-db options.",
  probe:
    "The servers do not answer ovn-northd's inactivity probes in time. If they are only busy, raise options:northd_probe_interval in NB_Global.",
  address:
    "ovn-northd cannot reach a server. Check its --ovnnb-db and --ovnsb-db options, the servers' listeners, and the firewall.",
};

const PROBE_IS_LONG =
  "ovn-northd already waits at least a minute for a response. Check the load on the database servers, and the network path to them.";

/** Returns the remedy for a refusal. A failed connection is explained by its error. */
export function remedyFor(
  reason: keyof typeof CURES,
  line: Line | undefined,
  { northdLog, resolvedNames }: Pick<MemberClients, "northdLog" | "resolvedNames">,
): string {
  if (reason === "probe" && hasLongProbe(line)) return PROBE_IS_LONG;
  if (reason === "tls") return `${explainTlsError(line?.text ?? "") ?? ""} ${CURES.tls}`.trim();
  if (reason !== "address" || line === undefined) return CURES[reason];
  const names = { resolved: resolvedNames, log: linesOf(northdLog, Number.POSITIVE_INFINITY) };
  const cause = explainAttempt(line, line.text, names);
  return cause === undefined ? CURES[reason] : `${cause} Also check --ovnnb-db and --ovnsb-db.`;
}

export function crashesIn(who: string, log: ClientLog | undefined): { loop: CrashLoop; text: string } | undefined {
  const loop = log && crashLoopOf(log.text, log.hostMs);
  if (loop === undefined || (loop.error === undefined && loop.ends < SILENT_ENDS_LEAST)) return undefined;
  const why = loop.error === undefined ? "" : ` Its last error was "${loop.error.message}".`;
  return { loop, text: `${who} ${loop.text}.${why}` };
}

/** A log does not show that its program is down, so only a fatal error counts. */
export function fatalEndIn(who: string, log: ClientLog): Occurrence | undefined {
  const error = lastErrorOf(log.text);
  if (error?.isFatal !== true) return undefined;
  const remedy = {
    text: "If no ovn-northd instance is active, run {command}, which starts one when it is safe to do so.",
    command: ovnha("recover"),
  };
  return { text: `${who} has exited. Its last error was "${error.message}".`, ...advised(remedy) };
}

export function dropsIn(who: string, log: ClientLog | undefined): Occurrence | undefined {
  const drops = (withinMs: number): Line[] =>
    linesOf(log, withinMs).filter(({ text }) => text.includes("no response to inactivity probe"));
  const last = drops(REPEATS_MS).at(-1);
  if (drops(PATTERN_MS).length < DROPS_LEAST || last === undefined) return undefined;
  const text = `${who} lost ${drops(PATTERN_MS).length} connections to inactivity probe timeouts in 10 minutes.`;
  return hasLongProbe(last) ? { text, remedy: PROBE_IS_LONG, command: [] } : { text };
}

/** Returns whether a probe timeout shows that the interval is already the advised minute, or longer. */
function hasLongProbe(line: Line | undefined): boolean {
  return Number(/probe after (\d{1,9})/.exec(line?.text ?? "")?.[1]) >= 60;
}

export function theftsIn(who: string, log: ClientLog | undefined): Occurrence | undefined {
  const thefts = lockTheftsIn(log, PATTERN_MS);
  if (thefts < DROPS_LEAST || lockTheftsIn(log, REPEATS_MS) === 0) return undefined;
  return { text: `${who} lost its Southbound lock ${thefts} times in 10 minutes while it was connected.` };
}

/** The caller knows that the commits keep failing. */
export function commitErrorIn(who: string, log: ClientLog | undefined): Occurrence | undefined {
  const error = transactionError(log, 2 * REPEATS_MS);
  if (error === undefined) return commitFloodIn(who, log);
  const text = `Every transaction from ${who} is failing, so changes do not reach Southbound. Its log shows ${quoteOf(error)}.`;
  if (/"(syntax error|unknown column)"/.test(error.text)) return { text, ...advised([CURES.schema, RESTART_NORTHD]) };
  if (!/"(permission error|not allowed)"/.test(error.text)) return { text };
  const remedy = [
    "ovn-northd is connected to a listener that is read-only or has an RBAC role. Point ovn-northd at an unrestricted listener.",
    RESTART_NORTHD,
  ];
  return { text, ...advised(remedy) };
}

function commitFloodIn(who: string, log: ClientLog | undefined): Occurrence | undefined {
  if (!hasCommitFlood(log)) return undefined;
  return {
    text: `${who} failed to commit ${describeRate(failedCommits(log))}.`,
    remedy: 'Search its whole log for "transaction error", which gives the reason once a minute.',
    ...(log?.path && { command: ["grep", "transaction error", log.path] }),
  };
}

/** Without readings, only the lines about failed commits show that the error repeats. */
export function repeatedCommitErrorIn(who: string, log: ClientLog): Occurrence | undefined {
  return failedCommits(log).length < DROPS_LEAST ? undefined : commitErrorIn(who, log);
}

/** A log does not show whether the instance is connected now, so only a reason that cannot pass by itself is a warning. */
export function refusalOf(who: string, log: ClientLog): Occurrence | undefined {
  const { reason, line } = refusalIn(log) ?? {};
  if (line === undefined || reason === undefined || reason === "stale" || reason === "probe") return undefined;
  if (reason === "follower" && !hasTriedAll(log, REPEATS_MS)) return undefined;
  const lastMs = (pattern: RegExp): number =>
    linesOf(log, REPEATS_MS).findLast(({ text }) => pattern.test(text))?.atMs ?? 0;
  const successMs = lastMs(/: connected$|lock acquired/);
  // The other database accepts the connection and even grants the lock, which is lost again at once.
  const wasBrief = reason === "other database" && lastMs(/lock lost|connection attempt/) >= successMs;
  if (reason !== "schema" && !wasBrief && successMs > (line.atMs ?? 0)) return undefined;
  const isLasting = reason === "schema" || reason === "other database" || repeatedTlsError(log) !== undefined;
  const severity = isLasting ? "warning" : "info";
  return {
    text: `${who} logged ${quoteOf(line)}.`,
    severity,
    ...advised([remedyFor(reason, line, { northdLog: log }), RESTART_NORTHD]),
  };
}
