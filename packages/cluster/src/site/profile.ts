/** A layout profile: where a distribution keeps the databases of OVN, and how it stops and starts their servers. */
import { ClusterError } from "../error.ts";

/** A program and its arguments. No shell reads them. */
export type Command = readonly [program: string, ...args: string[]];

/** The two databases of OVN. */
export type DatabaseKey = "nb" | "sb";

export const DATABASE_KEYS: readonly DatabaseKey[] = ["nb", "sb"];

/** The names of their schemas. */
export const DATABASE_NAMES: Readonly<Record<DatabaseKey, string>> = { nb: "OVN_Northbound", sb: "OVN_Southbound" };

export interface Owner {
  /** A name or a number, like for chown(1). */
  readonly user: string;
  readonly group: string;
}

/** The server of one database on the host of a member. All paths are absolute. */
export interface DatabaseLayout {
  readonly file: string;
  /** Other files with the identity of the server, which are moved together with the database file. */
  readonly companions: readonly string[];
  /** `--unixctl` of ovsdb-server. */
  readonly controlSocket: string;
  /** `--remote=punix:` of ovsdb-server. */
  readonly clientSocket: string;
  readonly pidFile: string;
  readonly logFile: string;
  readonly schema: string;
  readonly clientPort: number;
  readonly raftPort: number;
  /** Put before `ovsdb-client` and `ovs-appctl` if they are not installed on the host, such as `docker exec NAME`. */
  readonly toolPrefix: readonly string[];
  /** The database file as a program behind `toolPrefix` sees it. Default: `file`. */
  readonly toolFile?: string | undefined;
  /** Stops the server, and keeps its supervisor from starting it again. Can be repeated. */
  readonly stop: readonly Command[];
  /** Starts the server. Can be repeated. */
  readonly start: readonly Command[];
  /** What `start` needs on the host. Undefined if the site file has its own `start`. */
  readonly service?:
    | {
        /** The systemd unit. */
        readonly unit: string;
        /** The Kolla container that the unit starts. The first word of `toolPrefix` is its engine. */
        readonly container?: string | undefined;
      }
    | undefined;
  /** Restarts it. Default: `stop`, then `start`. */
  readonly restart?: readonly Command[] | undefined;
  /** While its host is off: keeps the server from starting when the host comes back, until `start`. Runs where `stop` does. */
  readonly keepAway?: readonly Command[] | undefined;
  /** Runs on the host, as the owner of the folder, when a file that joins a cluster is in place. Can be repeated. */
  readonly beforeJoin?: readonly Command[] | undefined;
}

/** The commands for ovn-northd on the host of a member. Both can be repeated, and neither starts or stops a database. */
export interface NorthdCommands {
  /** Makes it translate: starts it if it does not run, and resumes it if it is paused. */
  readonly start: readonly Command[];
  /** Makes it stop translating. Its process may remain, paused, and then remembers the clusters that it has seen. */
  readonly stop: readonly Command[];
}

/** How the pods of the databases are found, and where they see the files. */
export interface PodLayout {
  readonly namespace: string;
  /** Labels of the pods. */
  readonly selector: string;
  /** Default: the name of the StatefulSet. */
  readonly container?: string | undefined;
  /** The folder of the database files, as the pods see it. */
  readonly databaseFolder: string;
  /** The StatefulSet of each database, if each pod has a volume of its own. The members are then pods, not nodes. */
  readonly statefulSets?: Readonly<Record<DatabaseKey, string>> | undefined;
  /** A pod is deleted only behind the gate, which then also reads the pods. A repair that needs a new pod is refused. */
  readonly onlyRestarts?: boolean | undefined;
}

/** What one folder must be like, so that its content survives a reboot. */
export interface DirectoryRule {
  readonly path: string;
  readonly holds: "databases" | "node database" | "cni configuration" | "tls" | "run files" | "logs";
  /** Its content must survive a reboot. The content of run directories must not. */
  readonly persistent: boolean;
  /** Without it the server must not be started. Otherwise its absence is a warning. */
  readonly required: boolean;
  /** Only some hosts have it, so its absence is not reported. */
  readonly isOptional?: boolean | undefined;
  readonly owner?: Owner | undefined;
  /** Permission bits that must not be set, such as 0o022. */
  readonly forbiddenMode: number;
  /** The least free space in bytes. */
  readonly freeBytesMin: number;
  /** Files of which at least one is expected. If all are missing, that is a warning with this reason. */
  readonly expected?: { readonly anyOf: readonly string[]; readonly why: string } | undefined;
}

/** A client that remembers the old cluster after a restore, and the command that resets it. */
export interface ClientReset {
  readonly who: string;
  readonly command: Command;
  readonly note: string;
  /** Where a recovery can run the command: on the host of every member, or on the operator's machine. Default: nowhere. */
  readonly at?: "members" | "here" | undefined;
}

/** What shows that the network on top of the databases works again. `false` leaves a part out. */
export interface NetworkProof {
  /** If the folder of `file` is empty on a member's host, it gets a copy of `template`, a file in the member's pod. */
  readonly cni?: { readonly file: string; readonly template: string } | false | undefined;
  /** Labels of pods that must be ready, in the namespace of the databases. */
  readonly pods?: readonly string[] | undefined;
  /** Succeeds if a pod reaches its gateway. Runs on the operator's machine. */
  readonly ping?: Command | false | undefined;
}

export interface LayoutProfile {
  readonly name: string;
  readonly title: string;
  /** Paths that tell it from profiles with the same sockets and files. */
  readonly marks?: readonly string[] | undefined;
  readonly databases: Readonly<Record<DatabaseKey, DatabaseLayout>>;
  /** Undefined if the servers run on the hosts. */
  readonly pods?: PodLayout | undefined;
  /** Raft addresses also have brackets around IPv4 addresses. */
  readonly bracketsAddresses?: boolean | undefined;
  /** The owner of new database files, if there is no old one. */
  readonly owner: Owner;
  readonly fileMode: number;
  /**
   * `"each"`: the servers of each member are stopped and started on its host. `"together"`: the platform stops and starts all
   * members at once, with {@link stopAll} and {@link startAll} on the operator's machine.
   */
  readonly control: "each" | "together";
  /** Where `stop` and `start` of one member run: on its host, or on the operator's machine, like `kubectl`. */
  readonly commandsAt: "member" | "here";
  /**
   * How a restore creates the cluster. `"cluster"`: the first member gets a new cluster, and the others get files that join it.
   * `"standalone"`: the first member gets a standalone file, and the start script creates the cluster from it.
   */
  readonly form: "cluster" | "standalone";
  readonly stopAll: readonly Command[];
  readonly startAll: readonly Command[];
  /** Stops the programs that write to the databases. Runs on the operator's machine, before anything else. */
  readonly freeze: readonly Command[];
  /** Starts them again, after everything else. */
  readonly thaw: readonly Command[];
  readonly clients: readonly ClientReset[];
  /** ovn-northd runs on the members, with its control socket beside those of the servers. Default: false. */
  readonly northd?: boolean | undefined;
  /** Undefined if the platform has no way to start and stop the ovn-northd of one member. */
  readonly northdCommands?: NorthdCommands | undefined;
  /** The container of an ovn-northd that cannot be queried, and its systemd unit. They show whether it is stopped. */
  readonly northdContainer?: { readonly name: string; readonly unit: string } | undefined;
  readonly proof?: NetworkProof | undefined;
  readonly directories: readonly DirectoryRule[];
  /** A sentence that is printed wherever an operator has to stop, start or restart a server by hand. */
  readonly caution?: string | undefined;
  /** Default values for its commands, such as `namespace`. */
  readonly values: Readonly<Record<string, string>>;
}

/** Returns the databases whose StatefulSet has a pod of this name. */
export function databasesOfPod({ statefulSets }: PodLayout, pod: string): DatabaseKey[] {
  const [, set] = /^(.+)-\d+$/.exec(pod) ?? [];
  return DATABASE_KEYS.filter((key) => set !== undefined && statefulSets?.[key] === set);
}

const PLACEHOLDER = /\{([a-zA-Z]+)\}/g;

/** A command has a placeholder for which the site file gives no value. */
export class MissingValueError extends ClusterError {
  /** With its braces, such as `{unit}`. */
  readonly placeholder: string;

  constructor(command: Command, name: string) {
    super(
      "INVALID_CONFIG",
      `the command ${JSON.stringify(command)} needs a value for {${name}}; set "${name}" under "values" in the site file`,
    );
    this.placeholder = `{${name}}`;
  }
}

/**
 * Replaces `{name}` in the arguments of a command. A value never becomes more than one argument.
 * @throws ClusterError `INVALID_CONFIG` if a value is missing.
 */
export function fillCommand(command: Command, values: Readonly<Record<string, string>>): Command {
  const fill = (text: string): string =>
    text.replace(PLACEHOLDER, (_whole, name: string) => {
      const value = Object.hasOwn(values, name) ? values[name] : undefined;
      if (value !== undefined) return value;
      throw new MissingValueError(command, name);
    });
  const [program, ...args] = command;
  return [fill(program), ...args.map(fill)];
}

/** Replaces `{name}` in several commands; see `fillCommand`. */
export function fillCommands(commands: readonly Command[], values: Readonly<Record<string, string>>): Command[] {
  return commands.map((command) => fillCommand(command, values));
}

/** Returns the folder of an absolute path. */
export function folderOf(path: string): string {
  const at = path.lastIndexOf("/");
  return at <= 0 ? "/" : path.slice(0, at);
}

/** Returns the last part of a path. */
export function baseName(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}
