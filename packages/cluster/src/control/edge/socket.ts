/**
 * The control protocol over its Unix socket: JSON-RPC 1.0 with text in and text out (lib/unixctl.c). Each call has a
 * connection of its own, like ovs-appctl, so a late answer cannot be taken for the answer to another call.
 */
import { OvsdbError, openSession, type RawSession, TimeoutError, TransportError } from "@ovnha/client";
import { socketDialer } from "@ovnha/client/transport";
import { ownClock } from "@ovnha/runner/internal";
import { followAbort, unfollowAbort } from "@ovnha/client/util/abort";
import { formatDuration } from "@ovnha/client/util/quantities";
import { NOT_RESPONDING, queueIsFull, refusalOf, unanswered } from "../errors.ts";
import { Control } from "../control.ts";
import {
  CONTROL_ANSWER_BYTES_MAX,
  CONTROL_TIMEOUT_MS,
  type ControlCaller,
  type ControlCallOptions,
  type JsonAnswer,
  withoutLineFeed,
} from "../types.ts";
import { ClusterError } from "../../error.ts";

/** `sun_path` of sockaddr_un has 108 bytes, the last of which is NUL (unix(7)). */
const PATH_BYTES_MAX = 107;

export type UnixctlOptions = {
  /** Time limit for each call in ms. Default: 5,000. */
  readonly timeoutMs?: number | undefined;
  readonly answerBytesMax?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Returns the control socket of a server on this machine. It connects with the first call.
 *
 *     const status = await unixctl("/run/ovn/ovnnb_db.ctl").status("OVN_Northbound");
 *
 * @throws ClusterError `INVALID_CONFIG` if the path is empty or too long for a socket.
 */
export function unixctl(path: string, options: UnixctlOptions = {}): Control {
  if (path === "" || path.includes("\0"))
    throw new ClusterError(
      "INVALID_CONFIG",
      "the control socket path is empty or contains a NUL; use a path such as /run/ovn/ovnnb_db.ctl",
    );
  const bytes = Buffer.byteLength(path);
  if (bytes > PATH_BYTES_MAX) {
    throw new ClusterError(
      "INVALID_CONFIG",
      `${path}: the socket path is ${bytes} bytes long, but the limit is ${PATH_BYTES_MAX}; use a shorter path, such as a symbolic link to its directory`,
    );
  }
  return new Control(new SocketCaller(path, options));
}

class SocketCaller implements ControlCaller {
  readonly name: string;
  readonly #defaults: UnixctlOptions;

  constructor(path: string, defaults: UnixctlOptions) {
    this.name = path;
    this.#defaults = defaults;
  }

  async call(command: string, args: readonly string[] = [], options: ControlCallOptions = {}): Promise<string> {
    const text = await this.#converse(command, options, (session) => session.call(command, [...args], UNLIMITED));
    return plainText(this.name, command, text);
  }

  async callJson(command: string, args: readonly string[] = [], options: ControlCallOptions = {}): Promise<JsonAnswer> {
    const answer = await this.#converse(command, options, async (session) => {
      // Earlier releases refuse this and then answer with text.
      const mode = session.call("set-options", ["--format", "json"], UNLIMITED).catch((error: unknown) => {
        if (!(error instanceof OvsdbError) || error.origin !== "remote") throw error;
      });
      const [, value] = await Promise.all([mode, session.call(command, [...args], UNLIMITED)]);
      return value;
    });
    if (typeof answer === "string") return { type: "text", text: withoutLineFeed(answer) };
    const { "reply-format": format, reply } = (answer ?? {}) as Record<string, unknown>;
    return format === "plain" && typeof reply === "string"
      ? { type: "text", text: withoutLineFeed(reply) }
      : { type: "json", value: answer };
  }

  async #converse<T>(
    command: string,
    options: ControlCallOptions,
    talk: (session: RawSession) => Promise<T>,
  ): Promise<T> {
    const signal = anySignal(options.signal, this.#defaults.signal);
    if (signal?.aborted) throw new ClusterError("ABORTED", `${this.name}: ${command}: aborted before it was sent`);
    const timeoutMs = options.timeoutMs ?? this.#defaults.timeoutMs ?? CONTROL_TIMEOUT_MS;
    const memoryMax = options.answerBytesMax ?? this.#defaults.answerBytesMax ?? CONTROL_ANSWER_BYTES_MAX;
    const dial = socketDialer({ limits: { memoryMax } });
    // The path is not part of a remote, because a list of remotes is split at commas.
    const session = openSession("unix:control", {
      transport: (_endpoint, events) => dial({ kind: "unix", path: this.name }, events),
      connectMs: timeoutMs,
      clock: ownClock,
    });
    let isSent = false;
    let ending: "TIMEOUT" | "ABORTED" | undefined;
    const end = (why: "TIMEOUT" | "ABORTED"): void => {
      ending ??= why;
      void session.close();
    };
    const cancel = ownClock.after(timeoutMs, () => end("TIMEOUT"));
    const onAbort = (): void => end("ABORTED");
    followAbort(signal, onAbort);
    session.ready().then(
      () => {
        isSent = true;
      },
      () => {},
    );
    try {
      return await talk(session);
    } catch (error) {
      throw this.#problem(command, error, isSent, ending, timeoutMs);
    } finally {
      cancel();
      unfollowAbort(signal, onAbort);
      await session.close();
    }
  }

  #problem(
    command: string,
    error: unknown,
    isSent: boolean,
    ending: "TIMEOUT" | "ABORTED" | undefined,
    timeoutMs: number,
  ): unknown {
    const where = `${this.name}: ${command}`;
    if (ending === "ABORTED") return unanswered("ABORTED", command, isSent, `${where}: aborted`, error);
    if (ending === "TIMEOUT" || error instanceof TimeoutError) {
      const what = `${where}: no answer within ${formatDuration(timeoutMs)}; ${NOT_RESPONDING}`;
      return unanswered("TIMEOUT", command, isSent, what, error, "NOT_RESPONDING");
    }
    if (!(error instanceof OvsdbError)) return error;
    if (error.code === "LIMIT") return unanswered("LIMIT", command, isSent, `${where}: ${error.message}`, error);
    if (error.origin === "remote") return refusalOf(this.name, command, error.tag ?? error.message);
    if (!isSent && error instanceof TransportError && error.reason === "EAGAIN") return queueIsFull(where);
    if (!isSent)
      return unanswered("UNREACHABLE", command, false, unreachable(this.name, error), error, socketReason(error));
    return unanswered(
      "PROTOCOL",
      command,
      true,
      `${where}: the server closed the connection without an answer (${error.message})`,
      error,
    );
  }
}

/** The timer of the whole call counts. The timer of a session would send `cancel`, which servers log as an error. */
const UNLIMITED = { timeoutMs: Number.POSITIVE_INFINITY };

const REMEDY: Readonly<Record<string, string>> = {
  ENOENT: "the socket does not exist; check that the server is running with this --unixctl path",
  ECONNREFUSED: "no server is listening on this socket",
  EACCES: 'permission denied; run as root or as the server\'s user, or set "sudo: true" in the site file',
  ENOTSOCK: "this is not a socket; check the control socket path",
};

/** Returns `NOT_LISTENING` if the system has reported that of a socket. */
export function socketReason(error: unknown): "NOT_LISTENING" | undefined {
  const isAbsent = error instanceof TransportError && (error.reason === "ENOENT" || error.reason === "ECONNREFUSED");
  return isAbsent ? "NOT_LISTENING" : undefined;
}

function unreachable(path: string, error: OvsdbError): string {
  const reason = error instanceof TransportError ? error.reason : undefined;
  return `${path}: ${(reason === undefined ? undefined : REMEDY[reason]) ?? error.message}${reason === undefined ? "" : ` (${reason})`}`;
}

function anySignal(...signals: readonly (AbortSignal | undefined)[]): AbortSignal | undefined {
  const given = signals.filter((signal) => signal !== undefined);
  return given.length > 1 ? AbortSignal.any(given) : given[0];
}

function plainText(name: string, command: string, value: unknown): string {
  if (typeof value === "string") return withoutLineFeed(value);
  throw new ClusterError(
    "PROTOCOL",
    `${name}: ${command}: the answer is not text; check that this is the control socket of an OVS daemon`,
  );
}
