/** Errors for refused and unanswered control commands. */
import { ClusterError, type ClusterErrorCode, type NoAnswerReason } from "../error.ts";
import { changesSomething } from "./types.ts";

/** Ends the message of a timeout that the server caused, not the way to its host. */
export const NOT_RESPONDING = "the server is busy, frozen or stopped";

/** Returns the error for a socket whose queue is full: a process listens, but has not accepted the earlier calls. */
export function queueIsFull(where: string): ClusterError {
  return new ClusterError("TIMEOUT", `${where}: the socket's connection queue is full; ${NOT_RESPONDING}`, {
    reason: "NOT_RESPONDING",
  });
}

/** Returns the error for a command that the server refused. `words`: its reason. */
export function refusalOf(name: string, command: string, words: string): ClusterError {
  const text = words.trimEnd();
  const where = `${name}: ${command}`;
  if (/^"[^"]*" is not a valid command/.test(text)) {
    return new ClusterError(
      "UNKNOWN_COMMAND",
      `${where}: the server does not support this command${command.startsWith("cluster/") ? ", because it has not opened a clustered database since it started" : ""}`,
      { text },
    );
  }
  if (text === "unknown cluster") {
    return new ClusterError(
      "UNKNOWN_CLUSTER",
      `${where}: the server has no clustered database with this name; check the name, and whether the server left the cluster or the database is standalone`,
      { text },
    );
  }
  return new ClusterError("REFUSED", `${where}: the server answered: ${text.slice(0, 1_000)}`, { text });
}

/** Returns the error for a command without an answer. `isSent`: the command may have reached the server. */
export function unanswered(
  code: Extract<ClusterErrorCode, "UNREACHABLE" | "TIMEOUT" | "PROTOCOL" | "LIMIT" | "RUNNER" | "ABORTED" | "CLOSED">,
  command: string,
  isSent: boolean,
  message: string,
  cause?: unknown,
  reason?: NoAnswerReason,
): ClusterError {
  if (!isSent || !changesSomething(command)) return new ClusterError(code, message, { cause, reason });
  return new ClusterError(
    "OUTCOME_UNKNOWN",
    `${message}; ${command} may have taken effect, so check the state of the cluster before you repeat it`,
    { cause: new ClusterError(code, message, { cause, reason }), reason },
  );
}
