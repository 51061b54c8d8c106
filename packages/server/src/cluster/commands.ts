/** The commands of a member's control socket, with the answers of ovsdb-server (ovsdb-server(1), ovs-appctl(8)). */
import {
  changeElectionTimer,
  clusterKick,
  clusterLeave,
  type ControlAnswer,
  type Effects,
  failureTest,
  type RaftNode,
} from "@ovnha/raft";
import { ZERO_UUID } from "@ovnha/raft/internal";
import type { Counter } from "./coverage.ts";
import type { LogLevels } from "./log-levels.ts";
import { statusText } from "./status-text.ts";

/** What the commands act on. Methods that can fail throw an error whose message is the answer. */
export interface Controlled {
  readonly node: RaftNode;
  /** False once the member has left its cluster. */
  readonly hasDatabase: boolean;
  /** The names of the standalone databases beside it. */
  readonly addedDatabases: readonly string[];
  readonly storageError: string | undefined;
  readonly remotes: readonly string[];
  readonly nowMs: number;
  readonly logLevels: LogLevels;
  /** Counts the commands. */
  readonly received: Counter;
  act<T>(action: (node: RaftNode, nowMs: number, effects: Effects) => T): T;
  memory(): Readonly<Record<string, number>>;
  addDatabase(path: string): Promise<void>;
  removeDatabase(added: string): void;
  compact(name: string): void;
  setBacklogBytes(bytes: number): void;
  addRemote(remote: string): Promise<void>;
  removeRemote(remote: string): Promise<void>;
  reconnect(): void;
  /** Ends the member gracefully, after the answer is sent. */
  exit(): void;
}

type Result = string | ControlAnswer;

interface Command {
  /** One word for each argument. Brackets mark an optional one, and dots one that may be repeated. */
  readonly usage: string;
  readonly run: (target: Controlled, args: readonly string[]) => Result | Promise<Result> | Promise<void> | void;
}

const RECEIVED = "unixctl_received";

const refused = (text: string): ControlAnswer => ({ ok: false, text });
const lines = (all: readonly string[]): string => all.join("\n");
const storedOf = ({ hasDatabase, node, addedDatabases }: Controlled): string[] => [
  ...addedDatabases,
  ...(hasDatabase ? [node.name] : []),
];
const databasesOf = (target: Controlled): string[] => [...storedOf(target), "_Server"];

/** A command whose first argument names the cluster. */
function ofCluster(usage: string, run: Command["run"]): Command {
  return {
    usage: `DB ${usage}`.trim(),
    run: (target, [name, ...args]) =>
      target.hasDatabase && name === target.node.name ? run(target, args) : refused("unknown cluster"),
  };
}

const COMMANDS: Readonly<Record<string, Command>> = {
  "cluster/change-election-timer": ofCluster("TIME", (target, [ms = ""]) =>
    target.act((node, nowMs, effects) => changeElectionTimer(node, nowMs, Number.parseInt(ms, 10), effects)),
  ),
  "cluster/cid": ofCluster("", ({ node }) => (node.cid === ZERO_UUID ? refused("cluster id not yet known") : node.cid)),
  "cluster/failure-test": {
    usage: "SCENARIO",
    run: (target, [scenario = ""]) => target.act((node, nowMs, effects) => failureTest(node, nowMs, scenario, effects)),
  },
  "cluster/kick": ofCluster("SERVER", (target, [server = ""]) =>
    target.act((node, nowMs, effects) => clusterKick(node, nowMs, server, effects)),
  ),
  "cluster/leave": ofCluster("", (target) => target.act(clusterLeave)),
  "cluster/set-backlog-threshold": ofCluster("N_MSGS N_BYTES", (target, args) => {
    if (!args.every((text) => /^\d+$/.test(text))) return refused("invalid argument");
    return Number(args[0]) < 50 ? refused("values out of range") : target.setBacklogBytes(Number(args[1]));
  }),
  "cluster/sid": ofCluster("", ({ node }) => node.sid),
  "cluster/status": ofCluster("", (target) => target.act(statusText)),
  "coverage/read-counter": {
    usage: "COUNTER",
    run: ({ received }, [name]) => (name === RECEIVED ? String(received.total) : refused("No such counter")),
  },
  "coverage/show": {
    usage: "",
    run: ({ received, nowMs }) =>
      lines(["Event coverage, avg rate over last: 5 seconds, last minute, last hour:", received.line(RECEIVED, nowMs)]),
  },
  exit: { usage: "", run: (target) => target.exit() },
  "list-commands": {
    usage: "",
    run: () =>
      lines([
        "The available commands are:",
        ...Object.entries(COMMANDS).map(([name, { usage }]) => `  ${name.padEnd(23)} ${usage}`),
      ]),
  },
  "memory/show": {
    usage: "",
    run: (target) =>
      Object.entries(target.memory())
        .flatMap(([name, count]) => (count === 0 && name !== "monitors" ? [] : [`${name}:${count}`]))
        .join(" "),
  },
  "ovsdb-server/add-db": { usage: "DB", run: (target, [path = ""]) => target.addDatabase(path) },
  "ovsdb-server/add-remote": { usage: "REMOTE", run: (target, [remote = ""]) => target.addRemote(remote) },
  "ovsdb-server/compact": {
    usage: "[DB]",
    run: (target, [name]) => {
      if (name?.startsWith("_") === true) return refused("cannot compact built-in databases");
      const chosen = storedOf(target).filter((each) => name === undefined || each === name);
      for (const each of chosen) target.compact(each);
      return chosen.length > 0 ? "" : refused("no database by that name");
    },
  },
  "ovsdb-server/get-db-storage-status": {
    usage: "DB",
    run: (target, [name = ""]) =>
      databasesOf(target).includes(name)
        ? `status: ${(name === target.node.name && target.storageError) || "ok"}`
        : refused("Failed to find the database."),
  },
  "ovsdb-server/list-dbs": { usage: "", run: (target) => lines(databasesOf(target).sort()) },
  "ovsdb-server/list-remotes": { usage: "", run: ({ remotes }) => lines([...remotes].sort()) },
  // Node.js manages the memory, so both values are already in effect.
  "ovsdb-server/memory-trim-on-compaction": {
    usage: "on|off",
    run: (_target, [value]) => (value === "on" || value === "off" ? "" : refused("invalid argument")),
  },
  "ovsdb-server/reconnect": { usage: "", run: (target) => target.reconnect() },
  "ovsdb-server/remove-db": {
    usage: "DB",
    run: (target, [name = ""]) => {
      if (target.addedDatabases.includes(name)) return target.removeDatabase(name);
      if (name === "_Server") return refused("Cannot remove reserved database.");
      if (!databasesOf(target).includes(name)) return refused("Failed to find the database.");
      return refused(`an embedded member cannot run without ${name}; stop it with "exit"`);
    },
  },
  "ovsdb-server/remove-remote": {
    usage: "REMOTE",
    run: (target, [remote = ""]) =>
      target.remotes.includes(remote) ? target.removeRemote(remote) : refused("no such remote"),
  },
  "ovsdb-server/sync-status": { usage: "", run: () => "state: active" },
  version: { usage: "", run: ({ node }) => `ovsdb-server (Open vSwitch) ${node.profile.version}` },
  "vlog/list": { usage: "", run: ({ logLevels }) => logLevels.list() },
  // The log is opened for each line.
  "vlog/reopen": { usage: "", run: () => "" },
  "vlog/set": {
    usage: "[SPEC]...",
    run: ({ logLevels }, args) => {
      for (const specification of args.length === 0 ? [""] : args) logLevels.set(specification);
    },
  },
};

/** Runs a command. Whatever goes wrong becomes a refusal. A text that is not empty ends with a line feed. */
export async function runCommand(target: Controlled, name: string, args: readonly unknown[]): Promise<ControlAnswer> {
  target.received.add(target.nowMs);
  const { ok, text } = await answer(target, name, args);
  return { ok, text: text === "" || text.endsWith("\n") ? text : `${text}\n` };
}

async function answer(target: Controlled, name: string, args: readonly unknown[]): Promise<ControlAnswer> {
  const command = Object.hasOwn(COMMANDS, name) ? COMMANDS[name] : undefined;
  if (command === undefined)
    return refused(`"${name}" is not a valid command (use "list-commands" to see a list of valid commands)`);
  const words = command.usage.split(" ").filter((word) => word !== "");
  const least = words.filter((word) => !word.startsWith("[")).length;
  if (args.length < least) return refused(`"${name}" command requires at least ${least} arguments`);
  if (args.length > words.length && !command.usage.endsWith("..."))
    return refused(`"${name}" command takes at most ${words.length} arguments`);
  if (!args.every((each) => typeof each === "string")) return refused(`"${name}" command has non-string argument`);
  try {
    const result = (await command.run(target, args)) ?? "";
    return typeof result === "string" ? { ok: true, text: result } : result;
  } catch (error) {
    return refused((error as Error).message);
  }
}
