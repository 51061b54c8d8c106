/** The command lines that reach a pod and a host. */
import { RunnerError } from "./error.ts";

/** A program and its arguments. */
export type CommandLine = readonly [command: string, ...args: string[]];

export interface KubectlOptions {
  readonly pod: string;
  readonly namespace?: string | undefined;
  readonly container?: string | undefined;
  /** A context of the kubeconfig. */
  readonly context?: string | undefined;
  /** The path of a kubeconfig. */
  readonly kubeconfig?: string | undefined;
  /** The program. Default: `kubectl`. For `k3s kubectl`, give a script that runs it. */
  readonly kubectl?: string | undefined;
}

export interface SshOptions {
  /** A name, an address, or an alias in the user's ssh_config(5). */
  readonly host: string;
  readonly user?: string | undefined;
  readonly port?: number | undefined;
  /** The path of a private key. */
  readonly identityFile?: string | undefined;
  /** Time limit for connecting, in seconds. Default: 10. */
  readonly connectTimeoutS?: number | undefined;
  /** Options of ssh_config(5), such as `{ StrictHostKeyChecking: "yes" }`. */
  readonly options?: Readonly<Record<string, string>> | undefined;
  /** The program. Default: `ssh`. */
  readonly ssh?: string | undefined;
  /**
   * Shares one connection between the commands to a host, which makes all but the first ten times as fast. Default: true, unless
   * `options` has `ControlMaster`, `ControlPath` or `ControlPersist`.
   */
  readonly shareConnection?: boolean | undefined;
}

/** How long a shared connection stays open after the last command, in seconds. */
const PERSIST_S = 30;
/** A shared connection is closed if the host does not answer three probes at this interval, in seconds. */
const ALIVE_S = 10;

/** Returns true if {@link sshLine} needs a folder for sockets. */
export function sharesConnection({ shareConnection, options = {} }: SshOptions): boolean {
  return shareConnection !== false && !Object.keys(options).some((name) => /^control/i.test(name));
}

/** Throws an error for an argument with a NUL character, which execve(2) would cut off silently. */
export function checkArguments(command: string, args: readonly string[]): void {
  if (command === "") throw new RunnerError("BAD_ARGUMENT", "the command name is empty");
  const at = [command, ...args].findIndex((text) => text.includes("\0"));
  if (at < 0) return;
  const what = at === 0 ? "the command name" : `argument ${at} of ${command}`;
  throw new RunnerError(
    "BAD_ARGUMENT",
    `${what} contains a NUL character, which cannot be passed to a program; remove it`,
  );
}

/** Refuses a name that a program would read as an option. */
function named(what: string, value: string): string {
  if (value !== "" && !value.startsWith("-") && !/[\s\0]/.test(value)) return value;
  throw new RunnerError("BAD_ARGUMENT", `${JSON.stringify(value)} is not a valid ${what}`);
}

/** Returns the command line that runs a program in a pod. `kubectl exec` passes the arguments on without a shell. */
export function kubectlLine(
  options: KubectlOptions,
  command: string,
  args: readonly string[],
  input: boolean,
): CommandLine {
  checkArguments(command, args);
  const { pod, namespace, container, context, kubeconfig, kubectl = "kubectl" } = options;
  const line: [string, ...string[]] = [kubectl];
  if (kubeconfig !== undefined) line.push(`--kubeconfig=${kubeconfig}`);
  if (context !== undefined) line.push(`--context=${context}`);
  if (namespace !== undefined) line.push(`--namespace=${named("namespace", namespace)}`);
  line.push("exec", ...(input ? ["--stdin"] : []), named("pod", pod));
  if (container !== undefined) line.push(`--container=${named("container", container)}`);
  return [...line, "--", command, ...args];
}

/**
 * Returns the command line that runs a program on another host. `ssh` joins its arguments with spaces and gives them to the login
 * shell of the host, so each argument is quoted for a POSIX shell. `sockets` is a private folder for the sockets of shared
 * connections.
 */
export function sshLine(options: SshOptions, command: string, args: readonly string[], sockets?: string): CommandLine {
  checkArguments(command, args);
  const { host, user, port, identityFile, connectTimeoutS = 10, ssh = "ssh" } = options;
  const line: [string, ...string[]] = [ssh, "-T", "-o", "BatchMode=yes", "-o", `ConnectTimeout=${connectTimeoutS}`];
  for (const [name, value] of Object.entries(options.options ?? {})) line.push("-o", `${name}=${value}`);
  if (sockets !== undefined && sharesConnection(options)) {
    // `%C` is a short hash of host, port and user: the path of a socket has at most about 100 bytes.
    // Quoted, because ssh splits the value of an option at blanks.
    line.push("-o", "ControlMaster=auto", "-o", `ControlPath="${sockets.replaceAll("%", "%%")}/%C"`);
    line.push("-o", `ControlPersist=${PERSIST_S}`, "-o", `ServerAliveInterval=${ALIVE_S}`);
  }
  if (port !== undefined) line.push("-p", String(port));
  if (identityFile !== undefined) line.push("-i", identityFile);
  if (user !== undefined) line.push("-l", named("user", user));
  return [...line, "--", named("host", host), [command, ...args].map(quote).join(" ")];
}

/** Quotes one word for a POSIX shell. Between single quotes, only the single quote has a meaning (POSIX XCU §2.2.2). */
export function quote(word: string): string {
  return /^[A-Za-z0-9_@%+:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
