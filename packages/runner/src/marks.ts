/**
 * ssh, kubectl and sudo exit with the code of their command, and use the same codes for their own failures. So a shell at the far
 * end writes marks around the command's error output. A mark can come only from there. Behind ssh it also marks the start of the
 * output, because the start files of a login shell may print.
 */
import { type CommandLine, quote } from "./command-line.ts";
import { signalOf } from "./failure.ts";
import type { RunResult } from "./types.ts";

/** Each has its own marks, because sudo can run behind ssh. */
export type Transport = "ssh" | "kubectl" | "sudo";

const started = (transport: Transport): string => `ovnha-${transport}-started`;
const failed = (transport: Transport): string => `ovnha-${transport}-command-failed`;

/** Returns shell text to put after a command. The shell stays its parent, and so turns a signal into exit code 128 + n. */
function afterCommand(transport: Transport): string {
  return `; s=$?; [ $s = 0 ] || echo ${failed(transport)} >&2; exit $s`;
}

/** Returns the arguments of `sh` that run a command between both marks. `exec` keeps the shell from using a built-in. */
export function markedArguments(transport: Transport, command: string, args: readonly string[]): string[] {
  return ["-c", `echo ${started(transport)} >&2; (exec "$@")${afterCommand(transport)}`, "sh", command, ...args];
}

/** Behind ssh, the output of the command follows this line. */
export const LOGGED_IN: string = `${started("ssh")}\n`;

/**
 * Returns what ssh gives to the login shell. That may be csh or fish, so it only starts `sh`. No quoting of a line feed suits all
 * shells, so `sh` takes it from its IFS, which begins as a space, a tab and a line feed.
 */
export function loginCommand(line: CommandLine): string {
  const words = line.map(quote).join(" ").replaceAll("\n", `'"\${IFS#??}"'`);
  const script = `echo ${started("ssh")} >&2; echo ${started("ssh")}; ${words}${afterCommand("ssh")}`;
  // Between single quotes, csh still reads an exclamation mark, and fish a backslash.
  return `exec sh -c '${script.replace(/['!\\]/g, "'\\$&'")}'`;
}

export interface Unmarked {
  /** Without the marks, and without what the transport printed before the first and after the second. */
  readonly result: RunResult;
  readonly hasStarted: boolean;
  /** The exit code is not 0, and it is that of the command. */
  readonly hasFailed: boolean;
}

/** Reads and removes the marks. */
export function unmark(transport: Transport, result: RunResult): Unmarked {
  const first = `${started(transport)}\n`;
  const start = result.stderr.indexOf(first);
  const end = result.stderr.lastIndexOf(`${failed(transport)}\n`);
  const stderr = result.stderr.slice(start < 0 ? 0 : start + first.length, end < 0 ? undefined : end);
  return { result: { ...result, stderr, signal: signalOf(result) }, hasStarted: start >= 0, hasFailed: end >= 0 };
}

/** Returns what a transport printed about its failure, for a message. */
export function reasonOf({ stderr, signal }: RunResult): string {
  // ssh ends its lines with CR LF. kubectl logs each failed attempt before it prints the reason.
  const lines = stderr.replace(/\r\n?/g, "\n").replace(/^[EW]\d{4} .*\n(?=.)/gm, "");
  if (lines.includes("REMOTE HOST IDENTIFICATION HAS CHANGED") && lines.includes("Host key verification failed"))
    return changedHostKey(lines);
  // The URL of a kubelet that does not answer has the whole command in it.
  const text = lines.replace(/\?command=[^"\s]*/g, "");
  return text.trim().slice(-1000) || (signal === undefined ? "no error output" : `terminated by ${signal}`);
}

/** Keeps the two facts of OpenSSH's long warning that an operator needs. */
function changedHostKey(warning: string): string {
  const fingerprint = /SHA256:[\w+/=]{1,100}/.exec(warning)?.[0] ?? "the new key";
  const entry = /^Offending \S+ key in (.{1,300})/m.exec(warning)?.[1] ?? "known_hosts";
  return `Host key verification failed, because the key has changed. Verify ${fingerprint} on the host before you replace the old key in ${entry}`;
}
