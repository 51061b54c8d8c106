/** Asks all members at once, with a time limit for each. */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import type { TlsSource } from "@ovnha/client";
import type { Dialer } from "@ovnha/client/transport";
import { ClusterError } from "../../error.ts";
import { type MemberAccess, type Target, targetsOf } from "../../site/targets.ts";
import { type Answer, answered, type MemberObservation, type Observation, serverRowOf, statusOf } from "../types.ts";
import type { Site } from "../../site/site.ts";
import { accessesOf, tlsOf } from "../../reach/edge/access.ts";
import { ServerNames } from "../../reach/edge/server-names.ts";
import { askDisk, withDisk } from "./ask-disk.ts";
import { type AskOptions, askLog, askOther, askServer, controlOf, timedTool } from "./ask.ts";
import { askNorthdLog, withOtherLogs } from "./ask-others.ts";
import { askStandalone, withStandalone } from "./ask-standalone.ts";
import { countNetworkRows } from "./count-rows.ts";
import { countTimeouts, limitAfter } from "../patience.ts";
import { lookUpHostNames } from "../look-ups/edge/host-names.ts";
import { askListeners } from "../look-ups/edge/listeners.ts";

/** Additional questions to each member. */
export type Extra = "storage" | "memory" | "version" | "log" | "other logs" | "disk";

export type ObserveOptions = {
  /** How each member is reached. */
  readonly members: readonly MemberAccess[];
  /** The databases to observe: schema names, or "nb" and "sb". Default: all. */
  readonly databases?: readonly string[] | undefined;
  /** Time limit for each question in ms. Default: 5,000. A runner may take up to 10 s longer. */
  readonly timeoutMs?: number | undefined;
  /** The observation before this one. A member that timed out in it gets 1 s, and the whole limit every fifth time. */
  readonly previous?: Observation | undefined;
  /** Additional questions. Default: `["storage"]`. */
  readonly extras?: readonly Extra[] | undefined;
  /** How much of the end of each log is read, in bytes. Default: 256 KiB. */
  readonly logBytesMax?: number | undefined;
  /** Of a larger database file, "disk" reports only path, size and time. Default: files of any size are read. */
  readonly fileBytesMax?: number | undefined;
  /** For `ssl:` remotes; see `filesTls` of `@ovnha/ovsdb`. */
  readonly tls?: TlsSource | undefined;
  /** Opens the connections from this machine, in place of sockets and `tls`; see `dialerOf`. */
  readonly transport?: Dialer | undefined;
  readonly signal?: AbortSignal | undefined;
};

export const OBSERVE_TIMEOUT_MS = 5_000;
const LOG_BYTES_MAX: number = 256 * 1024;

/**
 * Asks all members of all databases at the same time. A member that does not answer is included with the error, so this also
 * works without a leader and without a quorum.
 *
 *     const observation = await observe(await readSite("/etc/ovnha/site.yaml"));
 *
 * @throws ClusterError `INVALID_CONFIG`, or `ABORTED` by the signal.
 */
export async function observe(
  site: Site | ObserveOptions,
  more: Omit<ObserveOptions, "members"> = {},
): Promise<Observation> {
  const hasNames = "profile" in site && site.hasUnresolvedNames === true && more.transport === undefined;
  const options = optionsOf(hasNames ? await new ServerNames(more.signal).expandSite(site, more.tls) : site, more);
  const targets = targetsOf(options.members, options.databases);
  const { signal } = options;
  if (signal?.aborted) throw new ClusterError("ABORTED", "observe: aborted before any member was queried");
  const startedMs = Date.now();
  const monotonicMs = monotonicNowMs();
  const databases = await Promise.all(
    [...targets].map(async ([database, members]) => ({
      database,
      members: await observeDatabase(members, options),
    })),
  );
  if (signal?.aborted) throw new ClusterError("ABORTED", "observe: aborted");
  const monotonic = { startedMs: monotonicMs, endedMs: monotonicNowMs(), boot: bootId() };
  return { startedMs, endedMs: Date.now(), monotonic, databases };
}

async function observeDatabase(targets: readonly Target[], options: ObserveOptions): Promise<MemberObservation[]> {
  const servers = await Promise.all(
    targets.map(async (target) => ({ target, seen: await observeMember(target, options) })),
  );
  const facts = await askStandalone(servers, { ...options, timeoutMs: options.timeoutMs ?? OBSERVE_TIMEOUT_MS }, true);
  return servers.map(({ seen }) => withStandalone(seen, facts.get(seen.member)));
}

/** Returns the options for a site. Options of the caller override those of the site. */
export function optionsOf(site: Site | ObserveOptions, more: Omit<ObserveOptions, "members">): ObserveOptions {
  return "profile" in site ? { members: accessesOf(site), tls: tlsOf(site), ...more } : { ...site, ...more };
}

let boot: string | undefined;

/** Returns the id of the start of this machine. On systems without one, the id of this process. */
export function bootId(): string {
  if (boot !== undefined) return boot;
  try {
    boot = readFileSync("/proc/sys/kernel/random/boot_id", "utf8").trim();
  } catch {
    boot = randomUUID();
  }
  return boot;
}

/** Returns the time since the machine was started in ms, the same for all processes. */
export function monotonicNowMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}

/** Asks the server of one database of one member. A watch passes `watched`, because its `target` lacks the client addresses. */
export async function observeMember(
  target: Target,
  options: Omit<ObserveOptions, "members">,
  watched?: { readonly target: Target; readonly observation: MemberObservation },
): Promise<MemberObservation> {
  const extras = new Set(options.extras ?? ["storage"]);
  const ask: AskOptions = {
    timeoutMs: options.timeoutMs ?? OBSERVE_TIMEOUT_MS,
    tls: options.tls,
    transport: options.transport,
    signal: options.signal,
  };
  const all = options.previous?.databases.find(({ database }) => database === target.database)?.members ?? [];
  const before = all.find(({ member }) => member === target.member);
  const ofServer = { ...ask, timeoutMs: limitAfter(before, all, ask.timeoutMs) };
  const control = controlOf(target, ofServer);
  const through = async <T>(isAsked: boolean, question: () => Promise<T>): Promise<Answer<T> | undefined> =>
    control === undefined || !isAsked ? undefined : timedTool(control.name, ofServer.timeoutMs, question);
  const counted = (watched?.observation ?? before)?.networkRows;
  const [server, status, storage, memory, version, logText, northdLog, disk] = await Promise.all([
    target.remotes.length === 0 ? undefined : askServer(target, ofServer),
    through(true, () => need(control).status(target.database)),
    through(extras.has("storage"), () => need(control).storageStatus(target.database)),
    through(extras.has("memory"), () => need(control).memory()),
    through(extras.has("version"), () => need(control).version()),
    extras.has("log") ? askLog(target, options.logBytesMax ?? LOG_BYTES_MAX, ask) : undefined,
    extras.has("other logs") ? askNorthdLog(target, ask) : undefined,
    extras.has("disk") ? askDisk(target, ask, options.fileBytesMax) : undefined,
  ]);
  const needsListeners = extras.has("log") && server?.ok === false && status?.ok === true;
  const answers = {
    member: target.member,
    asked: askedOf(target),
    ...present("server", server),
    ...present("status", status),
    ...present("servesInstead", await askOther(target, server, status, ask)),
    ...present("listeners", needsListeners ? await askListeners(target, ofServer) : undefined),
    ...present("timeouts", countTimeouts(before, [server, status])),
    ...present("storage", storage),
    ...present("memory", memory),
    ...present("version", version),
    ...present("logText", logText),
  };
  const networkRows = await countNetworkRows(watched?.target ?? target, answers, counted, ofServer);
  const needsNames = logText !== undefined && lacksConnection(answers);
  const resolvedNames = needsNames ? await lookUpHostNames(logText, target.runner, options.signal) : undefined;
  const seen = { ...answers, ...present("networkRows", networkRows), ...present("resolvedNames", resolvedNames) };
  return withDisk(extras.has("other logs") ? await withOtherLogs(seen, target, northdLog) : seen, disk);
}

/** Returns whether a running server may lack a listener, or a connection to a peer or to its source. */
function lacksConnection(seen: MemberObservation): boolean {
  const status = statusOf(seen);
  const links = status?.connections?.filter(({ isConnected }) => isConnected).length ?? 0;
  // A member has one connection to each peer, and one from it.
  const isLinked = links >= 2 * ((status?.servers?.length ?? 1) - 1) && links === (status?.connections?.length ?? 0);
  const row = serverRowOf(seen);
  // A standby reports that it is connected whether or not it reaches the active server.
  return answered(seen) && (row?.connected !== true || row.model === "standalone" || !isLinked);
}

export function askedOf(target: Target): MemberObservation["asked"] {
  return {
    ...(target.remotes.length === 0 ? {} : { remote: target.remotes.join(",") }),
    ...present("control", target.control),
    ...present("address", target.address),
    ...present("isRelay", target.isRelay),
  };
}

function need<T>(value: T | undefined): T {
  if (value === undefined) throw new Error("unreachable: asked without a control socket");
  return value;
}

function present<K extends string, V>(key: K, value: V | undefined): { [P in K]?: V } {
  return value === undefined ? {} : ({ [key]: value } as { [P in K]: V });
}
