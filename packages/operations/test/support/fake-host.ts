/**
 * A host for tests: the operations of host-script.ts on real files and without a process, an ovsdb-server that serves what its
 * file says, and a plug that can be pulled before any command and before any operation of a script.
 */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, lstatSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { Runner, RunOptions, RunResult } from "@ovnha/runner";
import { createCluster, type FileRow, inspect, joinCluster, replay } from "@ovnha/dbfile";
import { type FileOperation, HOST_SCRIPT, IN_THE_WAY } from "@ovnha/backup/internal";

/** What all hosts of one world share. */
export interface World {
  /** Commands until the plug is pulled: then nothing answers any more. Infinity: never. */
  left: number;
  /** Called when it is pulled. */
  pulled: () => void;
  /** Whether the controllers were told to stop. */
  isFrozen: boolean;
  /** Files that a server runs on, with the ids in them. */
  readonly running: Map<string, { readonly cid: string | undefined; readonly sid: string }>;
  readonly commands: string[][];
  /** Calls that wait for an answer that never comes. They are kept, as a stopped process keeps its files open. */
  readonly waiting: unknown[];
}

export function makeWorld(): World {
  return {
    left: Number.POSITIVE_INFINITY,
    pulled: () => {},
    isFrozen: false,
    running: new Map(),
    commands: [],
    waiting: [],
  };
}

export function fakeRunner(world: World, name: string): Runner {
  return {
    name,
    async run(command, args, options): Promise<RunResult> {
      await beat(world, [command, ...args]);
      const line = command === "env" ? args.slice(1) : [command, ...args];
      if (line[0] === "sh" && line[2] === HOST_SCRIPT) return script(world, line.slice(4), options);
      return answer(world, line);
    },
  };
}

/** Counts what is done. When the plug is pulled, nothing answers any more. */
async function beat(world: World, line: readonly string[]): Promise<void> {
  if (world.left-- <= 0) {
    world.pulled();
    await new Promise<never>((_resolve, reject) => world.waiting.push(reject));
  }
  world.commands.push(line.filter((word) => word !== HOST_SCRIPT));
}

const ok = (stdout = ""): RunResult => ({ exitCode: 0, signal: undefined, stdout, stderr: "", durationMs: 0 });
const fail = (stderr: string, exitCode = 1): RunResult => ({
  exitCode,
  signal: undefined,
  stdout: "",
  stderr,
  durationMs: 0,
});

async function script(world: World, words: readonly string[], options: RunOptions | undefined): Promise<RunResult> {
  const counts: Record<FileOperation[0], number> = {
    folder: 1,
    move: 3,
    remove: 1,
    writable: 1,
    hash: 1,
    put: 4,
    claim: 3,
    claims: 1,
    send: 1,
    lock: 1,
  };
  const lines: string[] = [];
  for (let at = 0; at < words.length;) {
    const verb = words[at] as FileOperation[0];
    const operation = words.slice(at, at + 1 + counts[verb]);
    at += operation.length;
    if (lines.length > 0) await beat(world, operation);
    const done = await operate(world, operation as unknown as FileOperation, options);
    if (typeof done !== "string") return done;
    lines.push(done);
  }
  return ok(`${lines.join("\n")}\n`);
}

/** What the operation prints, or how the script fails. */
async function operate(
  world: World,
  operation: FileOperation,
  options: RunOptions | undefined,
): Promise<string | RunResult> {
  const [verb, path] = operation;
  switch (verb) {
    case "folder":
      mkdirSync(path, { recursive: true });
      return "done";
    case "move": {
      const [, from, to, onlyIf] = operation;
      if (onlyIf !== "" && !existsSync(onlyIf)) return "skipped";
      if (!existsSync(from)) return existsSync(to) ? "done" : "missing";
      if (existsSync(to)) return fail(`both ${from} and ${to} exist`, IN_THE_WAY);
      renameSync(from, to);
      return "moved";
    }
    case "remove":
      rmSync(path, { force: true });
      return "done";
    case "writable":
      return "yes";
    case "hash":
      return existsSync(path) ? sha256(readFileSync(path)) : "missing";
    case "put": {
      const [, to, hash, mode] = operation;
      const bytes = await inputOf(options);
      if (sha256(bytes) !== hash) return fail("arrived damaged", 72);
      writeFileSync(to, bytes, { flag: "wx", mode: Number.parseInt(mode, 8) });
      return "done";
    }
    case "claim":
      return "done";
    case "claims":
      return "";
    case "send": {
      for (const half of halves(readFileSync(path))) options?.onStdout?.(half);
      return "";
    }
    case "lock": {
      const lock = `${dirname(path)}/.${basename(path)}.~lock~`;
      if (!existsSync(lock)) return "free";
      const { ino, dev } = lstatSync(lock);
      return `${ino}|${dev}\n${locks(world)}`;
    }
    default:
      return operation satisfies never;
  }
}

const sha256 = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex");

async function inputOf(options: RunOptions | undefined): Promise<Uint8Array> {
  const input = options?.input ?? "";
  if (typeof input === "string" || input instanceof Uint8Array) return Buffer.from(input);
  const chunks: Uint8Array[] = [];
  for await (const chunk of input) chunks.push(chunk);
  return Buffer.concat(chunks);
}

async function answer(world: World, [program = "", ...args]: readonly string[]): Promise<RunResult> {
  const last = args.at(-1) ?? "";
  if (last === "--version") return ok();
  switch (program) {
    case "true":
      return ok();
    case "sh":
      // The scripts for the disk guard's identity file only touch files, so they really run.
      if (args[3]?.endsWith("/identity.json")) return ok(execFileSync("sh", args, { encoding: "utf8" }));
      if (args[1]?.startsWith("stat -f")) return ok("ef53:4096:2000000:1000000:1000000\n");
      // The survey asks for missing programs, and for ovn-northd.
      return ok(args[1]?.includes("ovn-northd.pid") ? "pid none\n" : "");
    case "id":
      // Not root: then the path to a folder does not matter.
      return ok("1000\n");
    case "stat":
      return existsSync(last) ? ok(statLine(last)) : fail(`stat: cannot statx '${last}': No such file or directory`);
    case "cat":
      return existsSync(last) ? ok(readFileSync(last, "utf8")) : fail(`cat: ${last}: No such file or directory`);
    case "controllers":
      world.isFrozen = last === "0";
      return ok();
    case "scale":
      return scale(world, args[0] ?? "", args.slice(1));
    case "service":
      return service(world, args[0] ?? "", last);
    case "ovsdb-client":
      return query(world, args);
    default:
      return fail(`${program}: command not found`, 127);
  }
}

function statLine(path: string): string {
  const { mode, size, uid, gid, mtimeMs, ino, dev } = lstatSync(path);
  return `${[mode.toString(16), size, uid, gid, "root", "root", Math.floor(mtimeMs / 1000), ino, dev].join("|")}\n`;
}

/** A server holds the lock of the file that it was started on. */
function locks(world: World): string {
  const held = [...world.running.keys()].flatMap((file) => {
    const lock = `${dirname(file)}/.${basename(file)}.~lock~`;
    if (!existsSync(lock)) return [];
    const { ino, dev } = lstatSync(lock);
    const device = BigInt(dev);
    const [major, minor] = [(device >> 8n) & 0xfffn, (device & 0xffn) | ((device >> 12n) & ~0xffn)];
    return [`1: POSIX  ADVISORY  WRITE 4711 ${major.toString(16)}:${minor.toString(16)}:${ino} 0 EOF\n`];
  });
  return held.join("");
}

async function service(world: World, verb: string, file: string): Promise<RunResult> {
  if (verb === "stop") {
    world.running.delete(file);
    return ok();
  }
  if (world.running.has(file)) return ok();
  if (!existsSync(file)) return fail(`${file}: no such file`);
  const found = await inspect(file);
  writeFileSync(`${dirname(file)}/.${basename(file)}.~lock~`, "");
  if (found.format === "standalone") return fail(`${file}: not a cluster's`);
  world.running.set(file, { cid: found.clusterId, sid: found.serverId });
  return ok();
}

function halves(bytes: Uint8Array): Uint8Array[] {
  const middle = Math.floor(bytes.length / 2);
  return [bytes.subarray(0, middle), bytes.subarray(middle)];
}

/**
 * A platform that starts and stops all members at once, as Kube-OVN does: the first one's start script makes a cluster of a
 * standalone file, the others' make files that join where there are none; each saves its header beside the file.
 */
async function scale(world: World, replicas: string, files: readonly string[]): Promise<RunResult> {
  if (replicas === "0") {
    for (const file of files) world.running.delete(file);
    return ok();
  }
  const address = (index: number): string => `tcp:10.0.0.${index}:6643`;
  for (const [index, file] of files.entries()) {
    if (index === 0 && existsSync(file) && (await inspect(file)).format === "standalone")
      await makeCluster(file, address(0));
    if (index > 0 && !existsSync(file)) {
      const first = await inspect(files[0] ?? "");
      if (first.format === "standalone") return fail("nobody leads");
      const of = { name: first.name, localAddress: address(index), remotes: [address(0)], clusterId: first.clusterId };
      await joinCluster({ path: file, ...of });
    }
    if (!existsSync(`${file}.hdr`))
      writeFileSync(`${file}.hdr`, JSON.stringify(await inspect(file), ["clusterId", "serverId"]));
    await service(world, "start", file);
  }
  return ok();
}

async function makeCluster(file: string, localAddress: string): Promise<void> {
  const { content } = await replay(file);
  const rows = [...content.tables.values()].flatMap((table) =>
    [...table.uuids()].map((uuid): FileRow => ({ table: table.name, uuid, columns: table.json(uuid) ?? {} })),
  );
  renameSync(file, `${file}.was`);
  await createCluster({ path: file, localAddress, schema: content.schema, rows });
}

/** Sockets are named after the files: `unix:FILE.sock`. The first of the running servers leads. */
async function query(world: World, args: readonly string[]): Promise<RunResult> {
  const remote = args.find((word) => word.startsWith("unix:")) ?? "";
  const file = remote.slice("unix:".length, -".sock".length);
  const server = world.running.get(file);
  if (server === undefined) return fail(`${remote}: failed to connect`);
  const uuid = (id: string | undefined): unknown => (id === undefined ? ["set", []] : ["uuid", id]);
  const row = {
    name: "OVN_Northbound",
    model: "clustered",
    connected: true,
    leader: [...world.running.keys()][0] === file,
    cid: uuid(server.cid),
    sid: uuid(server.sid),
    index: 7,
  };
  return ok(JSON.stringify([{ rows: [row] }, { rows: [] }]));
}
