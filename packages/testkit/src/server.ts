/** Servers of tests, with folders and ports that end with the test. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { LaunchError, ServerProcess } from "@ovnha/server";
import { EmbeddedProcess, type Process } from "./embedded-process.ts";
import { realOvs } from "./environment.ts";
import { createFile } from "./ovsdb-tool.ts";
import { freePort, removeFolder, temporaryFolder } from "./processes.ts";
import { serverPath } from "./server-path.ts";

export type TlsFiles = { readonly ca: string; readonly cert: string; readonly key: string };

export type ServerSpec = {
  readonly dir: string;
  /** Database files, or `relay:DB:REMOTES`. */
  readonly databases: readonly string[];
  /** Listeners in addition to the Unix socket, such as `ptcp:PORT:IP`. */
  readonly listen: readonly string[];
  readonly extraArgs: readonly string[];
  readonly tls: TlsFiles | undefined;
  /** A command that runs it in another place, such as `ip netns exec NAME`. It must set PATH to `serverPath()`. */
  readonly prefix?: readonly string[];
};

/** Calls `attempt` up to three times while ports are in use. */
export async function retryTaken<T>(attempt: () => Promise<T>): Promise<T> {
  for (let triesLeft = 2; ; triesLeft--) {
    try {
      return await attempt();
    } catch (error) {
      if (!(error instanceof LaunchError && error.code === "PORT_TAKEN") || triesLeft === 0) throw error;
    }
  }
}

/** One server, which a test can pause, kill and restart: ovsdb-server if it is installed, and else the embedded one. */
export class OvsdbServer implements AsyncDisposable {
  readonly spec: ServerSpec;
  readonly dir: string;
  /** The remote of its Unix socket. */
  readonly unix: string;
  readonly tcp: string | undefined;
  readonly ssl: string | undefined;
  readonly #process: Process;
  #owned = false;

  constructor(spec: ServerSpec) {
    this.spec = spec;
    this.dir = spec.dir;
    const isProcess = realOvs() === "present" || spec.prefix !== undefined;
    this.#process = isProcess ? new ServerProcess({ ...spec, args: argumentsOf(spec) }) : new EmbeddedProcess(spec);
    this.unix = `unix:${this.#process.socket}`;
    const find = (kind: string): string | undefined => {
      const [, port, ip] =
        spec.listen
          .map((remote) => new RegExp(`^p${kind}:(\\d+):(.+)$`).exec(remote))
          .find((match) => match !== null) ?? [];
      return port === undefined ? undefined : `${kind}:${ip}:${port}`;
    };
    this.tcp = find("tcp");
    this.ssl = find("ssl");
  }

  /** The address for clients. */
  get remote(): string {
    return this.tcp ?? this.ssl ?? this.unix;
  }

  get isRunning(): boolean {
    return this.#process.isRunning;
  }

  /** Undefined: the process does not run. @throws Error if the server is embedded. */
  get pid(): number | undefined {
    return this.#process.pid;
  }

  /** True between {@link pause} and {@link resume}. */
  get paused(): boolean {
    return this.#process.isPaused;
  }

  /** Makes disposal delete the folder too. */
  ownFolder(): this {
    this.#owned = true;
    return this;
  }

  /** Starts the process, and waits until it answers. */
  async start(): Promise<this> {
    await this.#process.start();
    return this;
  }

  /** Returns the whole log. */
  log(): string {
    return this.#process.log();
  }

  /** Returns what `ovs-appctl` prints for these arguments. */
  appctl(...args: readonly string[]): Promise<string> {
    return this.#process.command(args);
  }

  /** As SIGSTOP: the kernel still accepts connections, and the server answers nothing. */
  pause(): void {
    this.#process.pause();
  }

  /** Undoes {@link pause}. */
  resume(): void {
    this.#process.resume();
  }

  /** Sends a signal, and waits until the process has exited. */
  kill(signal: "SIGKILL" | "SIGTERM" = "SIGKILL"): Promise<void> {
    return this.#process.kill(signal);
  }

  /** As `ovs-appctl exit`: a leader transfers its leadership first. */
  exitGracefully(): Promise<void> {
    return this.#process.stop();
  }

  /** Restarts the process with SIGTERM. */
  async restart(): Promise<this> {
    await this.kill("SIGTERM");
    return this.start();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill("SIGKILL");
    if (this.#owned) removeFolder(this.dir);
  }
}

function argumentsOf({ listen, tls, extraArgs }: ServerSpec): string[] {
  const files =
    tls === undefined ? [] : [`--ca-cert=${tls.ca}`, `--certificate=${tls.cert}`, `--private-key=${tls.key}`];
  return [...listen.map((remote) => `--remote=${remote}`), ...files, ...extraArgs];
}

export type StandaloneOptions = {
  /** Schema files, or schemas as JSON. */
  readonly schemas?: readonly (string | object)[];
  readonly relayOf?: { readonly database: string; readonly remotes: string };
  /** Existing standalone database files, served after those of `schemas`. */
  readonly databaseFiles?: readonly string[];
  /** Further values of `--remote`, such as `db:DB,TABLE,COLUMN`. */
  readonly remotes?: readonly string[];
  /** A folder that is not deleted. Default: a temporary folder. */
  readonly dir?: string;
  /** Default: `tcp`. `unix`: no port. */
  readonly listen?: "tcp" | "ssl" | "unix";
  readonly tls?: TlsFiles;
  readonly extraArgs?: readonly string[];
  /** An embedded server runs as a process too. It has one database then, and no TLS. */
  readonly asProcess?: boolean;
};

/** Starts a server of standalone databases, or a relay, or both. */
export async function startStandalone(options: StandaloneOptions): Promise<OvsdbServer> {
  const { schemas = [], databaseFiles = [], remotes = [], relayOf, listen = "tcp", extraArgs = [], tls } = options;
  const dir = options.dir ?? temporaryFolder();
  const databases: string[] = [];
  try {
    for (const [index, schema] of schemas.entries()) {
      const database = join(dir, `db${index}.db`);
      await createFile(database, schemaPath(dir, schema, index));
      databases.push(database);
    }
    databases.push(...databaseFiles);
    if (relayOf !== undefined) databases.push(`relay:${relayOf.database}:${relayOf.remotes}`);
    const place = options.asProcess === true ? { prefix: ["env", `PATH=${await serverPath()}`] } : {};
    const server = await retryTaken(async () => {
      const listeners = listen === "unix" ? [] : [`p${listen}:${await freePort()}:127.0.0.1`];
      return new OvsdbServer({ dir, databases, listen: [...listeners, ...remotes], extraArgs, tls, ...place }).start();
    });
    return options.dir === undefined ? server.ownFolder() : server;
  } catch (error) {
    if (options.dir === undefined) removeFolder(dir);
    throw error;
  }
}

/** Returns the path of a schema. If the schema is an object, it is written to the folder. */
export function schemaPath(dir: string, schema: string | object, index = 0): string {
  if (typeof schema === "string") return schema;
  const path = join(dir, `schema${index}.ovsschema`);
  writeFileSync(path, JSON.stringify(schema));
  return path;
}
