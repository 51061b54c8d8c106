/** Asks the servers of one host or pod for their members, listeners and paths, for `ovnha init`. */
import type { Runner } from "@ovnha/runner";
import { z } from "zod";
import type { Control } from "../../control/control.ts";
import { unixctl } from "../../control/edge/socket.ts";
import { unixctlThrough } from "../../control/edge/through-runner.ts";
import { ClusterError } from "../../error.ts";
import type { FoundOther, FoundServer, FoundSite } from "../../site/describe.ts";
import { bestListener } from "../../site/listeners.ts";
import { DATABASE_KEYS, DATABASE_NAMES, type DatabaseKey, type LayoutProfile } from "../../site/profile.ts";
import type { OtherFile, ServerPaths } from "../../site/site-file.ts";
import { sourceOf } from "./here.ts";
import { queryThere } from "./query.ts";

/** Limit for each question, in ms. */
export const ASK_MS = 10_000;

const INTERCONNECT = /^OVN_IC_(North|South)bound$/;

/** What the user has yet to add to the site file, as sentences. */
export type Missing = string[];

export interface Place {
  readonly runner: Runner;
  readonly isLocal: boolean;
  readonly profile: LayoutProfile;
  readonly signal: AbortSignal | undefined;
}

type Sockets = ReadonlyMap<DatabaseKey, string>;

function controlAt({ runner, isLocal, profile, signal }: Place, path: string, key: DatabaseKey = "nb"): Control {
  const limits = { timeoutMs: ASK_MS, signal };
  const appctl = [...profile.databases[key].toolPrefix, "ovs-appctl"];
  return isLocal ? unixctl(path, limits) : unixctlThrough(runner, path, { appctl, ...limits });
}

/** The control socket of each database. One that the caller names is asked which databases it serves. */
export async function socketsAt(
  place: Place,
  named: string | undefined,
  serves: readonly DatabaseKey[],
): Promise<Sockets> {
  if (named === undefined) return new Map(serves.map((key) => [key, place.profile.databases[key].controlSocket]));
  const databases = await controlAt(place, named).listDatabases();
  const own = DATABASE_KEYS.filter((key) => databases.includes(DATABASE_NAMES[key]));
  if (own.length > 0 || databases.some((name) => INTERCONNECT.test(name)))
    return new Map(own.map((key) => [key, named]));
  throw new ClusterError(
    "UNKNOWN_CLUSTER",
    `${named}: the server has neither OVN_Northbound nor OVN_Southbound (it serves ${databases.join(", ") || "no database"}); specify the control socket of an OVN database`,
  );
}

/** Asks the server at each socket. Throws if none of them answers. */
export async function askServers(
  place: Place,
  sockets: Sockets,
  isNamed: boolean,
  missing: Missing,
): Promise<FoundSite["servers"]> {
  const errors: ClusterError[] = [];
  const ask = async (key: DatabaseKey): Promise<FoundServer | "silent" | undefined> => {
    const path = sockets.get(key);
    if (path === undefined) return undefined;
    try {
      return await askServer(place, path, key, isNamed);
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code === "ABORTED") throw error;
      errors.push(error);
      missing.push(
        `Check the ${DATABASE_NAMES[key]} addresses. They are a guess, because the server could not be queried: ${error.message}`,
      );
      return "silent";
    }
  };
  const [nb, sb] = await Promise.all([ask("nb"), ask("sb")]);
  const [first] = errors;
  if (first !== undefined && errors.length === sockets.size) throw first;
  return { nb, sb };
}

async function askServer(
  place: Place,
  path: string,
  key: DatabaseKey,
  isNamed: boolean,
  database: string = DATABASE_NAMES[key],
): Promise<FoundServer> {
  const control = controlAt(place, path, key);
  const [answer, remotes] = await Promise.all([control.status(database), control.listRemotes()]);
  const status = answer.type === "status" ? answer.status : undefined;
  const { address: own, servers = [], remotesForJoining = [] } = status ?? {};
  const members = servers.length > 0 ? servers.map(({ address }) => address) : remotesForJoining;
  return {
    own,
    members: [...new Set([...(own === undefined ? [] : [own]), ...members])],
    ...(answer.type === "unknown-command"
      ? {
          isClustered: false,
          isRelay: await isRelay(place, remotes, key, database),
          source: await sourceOf(control, database),
        }
      : {}),
    client: await clientPort(place, remotes, key, database),
    paths: isNamed ? await pathsAt(place, path, remotes) : {},
  };
}

/** Only the `_Server` database tells a relay from a standalone server. */
async function isRelay(place: Place, remotes: readonly string[], key: DatabaseKey, database: string): Promise<boolean> {
  const socket = remotes.find((remote) => remote.startsWith("punix:"))?.slice(1);
  if (socket === undefined) return false;
  const select = { op: "select", table: "Database", where: [["name", "==", database]], columns: ["model"] };
  const options = { timeoutMs: 5_000, toolPrefix: place.profile.databases[key].toolPrefix, signal: place.signal };
  return RELAY.safeParse(await queryThere(place.runner, socket, ["_Server", select], options).catch(() => [])).success;
}

const RELAY = z.tuple([z.object({ rows: z.tuple([z.object({ model: z.literal("relay") })]) })]);
const CONNECTIONS = z.tuple([z.object({ rows: z.array(z.looseObject({ target: z.string() })) })]);

/** Where the server listens for clients: on its command line, or in the rows that `db:` remotes refer to. */
async function clientPort(
  { runner, profile, signal }: Place,
  remotes: readonly string[],
  key: DatabaseKey,
  database: string,
): Promise<FoundServer["client"]> {
  const socket = remotes.find((remote) => remote.startsWith("punix:"))?.slice(1);
  const rows = remotes.some((remote) => remote.startsWith("db:")) && socket !== undefined;
  // Only Southbound has the columns for roles, so none is named.
  const select = { op: "select", table: "Connection", where: [] };
  const options = { timeoutMs: 5_000, toolPrefix: profile.databases[key].toolPrefix, signal };
  // Without the tool, the ports on the command line are all that is known.
  const answer = rows ? await queryThere(runner, socket, [database, select], options).catch(() => []) : [];
  signal?.throwIfAborted();
  const connections = CONNECTIONS.safeParse(answer).data?.[0].rows ?? [];
  return bestListener([...remotes.map((target) => ({ target })), ...connections]);
}

/** The paths of a server whose control socket is not at a usual place, from its command line. */
async function pathsAt({ runner, signal }: Place, control: string, remotes: readonly string[]): Promise<ServerPaths> {
  const { stdout } = await runner.run("ps", ["-e", "-o", "args="], { timeoutMs: ASK_MS, signal }).catch(() => ({
    stdout: "",
  }));
  const line = stdout.split("\n").find((text) => text.split(" ").includes(`--unixctl=${control}`));
  const [, ...args] = line?.trim().split(" ") ?? [];
  const found = {
    file: args.find((arg) => arg.startsWith("/")),
    control,
    socket: remotes.find((remote) => remote.startsWith("punix:"))?.slice("punix:".length),
    log: args.find((arg) => arg.startsWith("--log-file=/"))?.slice("--log-file=".length),
  };
  return Object.fromEntries(Object.entries(found).filter(([, path]) => path !== undefined));
}

/** Asks the servers of the interconnection: those at the usual places, or the one at the socket that the caller names. */
export async function askOthers(
  place: Place,
  named: string | undefined,
  usual: Readonly<Record<string, OtherFile>>,
  missing: Missing,
): Promise<FoundOther[]> {
  const served = named === undefined ? [] : await controlAt(place, named).listDatabases();
  const atNamed = served.filter((name) => INTERCONNECT.test(name)).map((name) => [name, { control: named }] as const);
  const found: FoundOther[] = [];
  for (const [database, given] of named === undefined ? Object.entries(usual) : atNamed) {
    try {
      const server = await askServer(place, given.control ?? "", "nb", named !== undefined, database);
      const { socket, control, file, log } = server.paths;
      const paths = named === undefined ? given : { remote: socket && `unix:${socket}`, control, file, log };
      found.push({ database, paths, server });
    } catch (error) {
      if (!(error instanceof ClusterError) || error.code === "ABORTED") throw error;
      missing.push(`Add the other members of ${database}, which could not be discovered: ${error.message}`);
      found.push({ database, paths: given, server: { own: undefined, members: [], client: undefined, paths: {} } });
    }
  }
  return found;
}
