/** What a command gets, and its limits. */
export interface RunOptions {
  /** What the command reads from its standard input. Default: nothing. */
  readonly input?: string | Uint8Array | AsyncIterable<Uint8Array> | undefined;
  /** When the command is ended, in ms. It receives SIGTERM, and SIGKILL 2 s later. Default: 30,000. */
  readonly timeoutMs?: number | undefined;
  /** How much the command may write to each of its outputs. Output that `onStdout` takes does not count. Default: 16 MiB. */
  readonly outputBytesMax?: number | undefined;
  /** Ends the command, as `timeoutMs` does. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Runs the command in a session and a process group of its own, without a terminal. Ctrl-C does not reach it, and every process
   * that it starts ends with it when it is ended. Default: false.
   */
  readonly ownGroup?: boolean | undefined;
  /** Receives the output while the command runs. The result then has an empty `stdout`. */
  readonly onStdout?: ((chunk: Uint8Array) => void) | undefined;
  /** Is asked after each call of `onStdout`. While a promise that it returns is pending, no more output is read. */
  readonly holdStdout?: (() => Promise<void> | undefined) | undefined;
  /** The command does not keep this process running, and ends with it. It does not count as one of the 64. Default: false. */
  readonly inBackground?: boolean | undefined;
  /** The command is brief and may run twice, so `joiningRunner` may send it to a shell that it keeps. Default: false. */
  readonly isRepeatable?: boolean | undefined;
  /** The command changes nothing, so `joiningRunner` may send it together with others. Other runners ignore this. Default: false. */
  readonly readsOnly?: boolean | undefined;
  /**
   * The command prints less than 4 KiB of errors, and lines of at most some 100 KiB whose NUL characters may be dropped. `onStdout`
   * still gets every byte, of any output. `joiningRunner` then starts two or three processes for it in place of seven. Default: false.
   */
  readonly printsText?: boolean | undefined;
}

/** The result of a command that ran. */
export interface RunResult {
  /** 0 to 255; undefined if a signal ended a command on this machine. Elsewhere that gives 128 + n. */
  readonly exitCode: number | undefined;
  /** The signal that ended the command, such as `SIGKILL`. */
  readonly signal: string | undefined;
  /** Decoded as UTF-8; invalid bytes are replaced. */
  readonly stdout: string;
  readonly stderr: string;
  readonly durationMs: number;
}

/** A place where commands run. */
export interface Runner {
  /** For messages: `local`, `pod kube-system/ovn-central-0`, `ssh root@10.0.0.1`. */
  readonly name: string;
  /**
   * Runs a program. No shell interprets the arguments. Resolves with the result, whatever the exit code is. Rejects with a
   * `RunnerError` if the command did not run to its end.
   */
  run(command: string, args: readonly string[], options?: RunOptions): Promise<RunResult>;
}
