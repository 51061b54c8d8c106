/** Why a command has no result. A command that ran and failed has a result with its exit code. */
export type RunnerErrorCode =
  /** The program does not exist on this machine. This can be `kubectl` or `ssh`. */
  | "NOT_FOUND"
  /** The program could not be started, for example because of its permissions, or because sudo refused. */
  | "NOT_STARTED"
  /** The command had not exited after `timeoutMs`, and was killed. */
  | "TIMED_OUT"
  /** The command wrote more than `outputBytesMax`, and was killed. */
  | "TOO_MUCH_OUTPUT"
  /** The caller's signal was aborted, and the command was killed. */
  | "CANCELED"
  /** The pod or the host could not be reached. It is unknown whether the command ran. */
  | "UNREACHABLE"
  /** An argument, host or option is not valid. */
  | "BAD_ARGUMENT";

/** The error of this package. Programs should check `code`; `message` says what failed, why, and what to do. */
export class RunnerError extends Error {
  override readonly name: string = "RunnerError";
  readonly code: RunnerErrorCode;
  /** With `UNREACHABLE`: false if the command showed no sign of having started. Undefined if the runner cannot tell. */
  readonly hasStarted?: boolean | undefined;
  /** A login or a right was refused. The other end is alive, and another try would fail too. */
  readonly isDenied?: boolean | undefined;
  constructor(
    code: RunnerErrorCode,
    message: string,
    options?: ErrorOptions & { readonly hasStarted?: boolean | undefined; readonly isDenied?: boolean | undefined },
  ) {
    super(message, options);
    this.code = code;
    this.hasStarted = options?.hasStarted;
    this.isDenied = options?.isDenied;
  }
}
