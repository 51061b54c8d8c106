/** What a twin needs to run real servers. The caller passes it in, so that the simulator does not depend on `@ovnha/server`. */

/** One `ovsdb-server` process. */
export interface Launched {
  /** The path of the Unix socket for clients. */
  readonly socket: string;
  readonly isRunning: boolean;
  readonly isPaused: boolean;
  /** If the server exits at once, rejects with an error whose `reason` is the server's last message. */
  start(signal?: AbortSignal): Promise<void>;
  command(words: readonly string[], limitMs: number): Promise<string>;
  pause(): void;
  resume(): void;
  kill(signal: "SIGKILL" | "SIGTERM"): Promise<void>;
  stop(): Promise<void>;
}

/** The class `ServerProcess` of `@ovnha/server`. */
export type Launcher = new (options: {
  readonly dir: string;
  readonly databases: readonly string[];
  readonly prefix: readonly string[];
}) => Launched;

/** How a twin runs its servers. */
export type Launching = {
  readonly launcher: Launcher;
  /** Keeps the folders of the servers. */
  readonly keep: boolean;
  /** After an abort, the servers are stopped at once, and the results so far are returned. */
  readonly signal?: AbortSignal | undefined;
};
