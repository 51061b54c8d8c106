/** Reports the servers that fail to start, and ends a wait that cannot succeed without them. */
import { DATABASE_NAMES, majorityOf, type Site } from "@ovnha/cluster/internal/core";
import { serverRef } from "../../plan/server.ts";
import { memberOf } from "../../plan/site.ts";
import type { Action, Check, ServerRef, Step } from "../../plan/step.ts";
import type { Target } from "../../steps/context.ts";
import { verify } from "./checks.ts";
import type { Context } from "./context.ts";
import { exitErrorIn, LOG_OPENED, quoteError, readServerLog } from "./server-log.ts";

/** How long a supervisor may take to restart a server that has exited, in ms. */
export const RETURN_MS = 20_000;
/** The time between two checks of the started servers, in ms. */
const CHECK_MS = 3_000;

/** ovsdb-server writes most startup errors only to standard error. */
const NOTHING_LOGGED = "the server exited without logging an error. Check the output of its service or container";

/** All times are in ms of the monotonic clock. */
type StartedServer = Target & {
  readonly startMs: number;
  commandError?: string;
  /** What the log says about the exit of the server. */
  exitText?: string | undefined;
  downSinceMs?: number | undefined;
};

/**
 * Watches the servers that one execution has started. An exit code alone proves little: a start script can time out while its
 * server waits for a quorum, and `systemctl start` can succeed although the server exits.
 */
export class StartWatch {
  readonly #site: Site;
  readonly #context: Context;
  readonly #onNote: (text: string) => void;
  readonly #servers = new Map<string, StartedServer>();
  readonly #reported = new Set<string>();
  #nextCheckMs: number | undefined;

  constructor(site: Site, context: Context, onNote: (text: string) => void) {
    this.#site = site;
    this.#context = context;
    this.#onNote = onNote;
  }

  /** Records which servers a step is about to start or stop. */
  beforeStep({ effects = [] }: Step): void {
    this.#nextCheckMs = undefined;
    // The lock of a server in another pod may be invisible, and Kubernetes can take minutes to start a pod.
    if (this.#site.profile.pods !== undefined) return;
    for (const { type, database, member: name } of effects) {
      const member = memberOf(this.#site, name);
      const key = member?.serves.find((served) => DATABASE_NAMES[served] === database);
      if (member === undefined || key === undefined) continue;
      if (type === "start") this.#servers.set(laneOf({ member, key }), { member, key, startMs: performance.now() });
      if (type === "stop" || type === "restart") this.#servers.delete(laneOf({ member, key }));
    }
  }

  /** Reports the failure of a start command without waiting for the step's other commands. */
  commandFailed(step: Step, [action]: readonly Action[], error: string): void {
    if (step.phase !== "start" || action?.kind !== "run") return;
    this.#report(error);
    for (const [lane, server] of this.#servers) {
      const isStepTarget = step.member === server.member.name && step.database === DATABASE_NAMES[server.key];
      if (action.lane === lane || isStepTarget) server.commandError = error;
    }
  }

  wasReported(text: string): boolean {
    return this.#reported.has(text);
  }

  /** Reports the servers that are down. Returns their errors if one of the awaited checks needs a server that stays down. */
  async findFailure(awaited: readonly Check[]): Promise<string | undefined> {
    this.#nextCheckMs ??= performance.now() + CHECK_MS;
    if (performance.now() < this.#nextCheckMs) return undefined;
    const servers = [...this.#servers.values()];
    await Promise.all(servers.map((server) => this.#check(server)));
    this.#nextCheckMs = performance.now() + CHECK_MS;
    const failed = servers.filter(hasFailed);
    if (!awaited.some((check) => cannotHoldWithout(check, failed))) return undefined;
    return failed.flatMap((server) => [downText(server), server.commandError ?? []].flat()).join("; ");
  }

  async #check(server: StartedServer): Promise<void> {
    const { member, key } = server;
    const downChecks = [
      { kind: "unlocked", at: member.name, path: member.databases[key].file },
      { kind: "silent", server: serverRef(member, key) },
    ] as const;
    // The lock comes first, because a server that is loading its file would delay the answer.
    for (const check of downChecks) {
      if ((await verify(check, this.#context)) === undefined) continue;
      server.downSinceMs = undefined;
      return;
    }
    server.downSinceMs ??= performance.now();
    server.exitText ??= await this.#explainExit(server);
    this.#report(downText(server));
  }

  /** Returns undefined unless the log shows that a server has run since the start command, by the host's own clock. */
  async #explainExit(server: StartedServer): Promise<string | undefined> {
    const log = await readServerLog(server, this.#context);
    const openedAt = [...log.matchAll(LOG_OPENED)].at(-1)?.[1];
    if (openedAt === undefined) return undefined;
    const host = this.#context.host(server.member.name);
    const date = await host.run(["date", "+%s"]).catch(() => undefined);
    if (date?.exitCode !== 0) return undefined;
    const ageMs = 1_000 * Number(date.stdout) - Date.parse(openedAt);
    const isRecent = ageMs <= performance.now() - server.startMs;
    if (!isRecent) return undefined;
    const error = exitErrorIn(log);
    return error === undefined ? NOTHING_LOGGED : quoteError(server, error);
  }

  #report(text: string): void {
    if (!this.#reported.has(text)) this.#onNote(text);
    this.#reported.add(text);
  }
}

/** Returns the lane that plans give to the commands for a server. */
function laneOf({ member, key }: Target): string {
  return `${key} ${member.name}`;
}

/** Without a failed command or an exit, the service may only be slow, so it gets the step's whole timeout. */
function hasFailed({ commandError, exitText, downSinceMs }: StartedServer): boolean {
  const staysDown = downSinceMs !== undefined && performance.now() - downSinceMs > RETURN_MS;
  return staysDown && (commandError !== undefined || exitText !== undefined);
}

function downText({ member, key, exitText }: StartedServer): string {
  const text = `${DATABASE_NAMES[key]} on ${member.name} is not running after its start command`;
  return exitText === undefined ? text : `${text}: ${exitText}`;
}

function cannotHoldWithout(check: Check, failed: readonly Target[]): boolean {
  const mayRun = ({ member: name, databaseName }: Pick<ServerRef, "member" | "databaseName">): boolean =>
    !failed.some(({ member, key }) => member.name === name && DATABASE_NAMES[key] === databaseName);
  switch (check.kind) {
    case "connected":
      return !mayRun(check.server);
    case "together":
      return !check.servers.every(mayRun);
    case "majority":
      return check.servers.filter(mayRun).length < majorityOf(check.servers.length);
    case "observed": {
      const { condition } = check;
      const needsServer = condition.type === "answers" || condition.type === "caught-up";
      return needsServer && !mayRun({ member: condition.member, databaseName: condition.database });
    }
    default:
      return false;
  }
}
