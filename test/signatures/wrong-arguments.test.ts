/** Calls every documented function with wrong arguments. */
import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { ovsdbTool } from "../../packages/backup/src/index.ts";
import { siteOfRemotes, unixctl } from "../../packages/cluster/src/index.ts";
import { DbFile } from "../../packages/dbfile/src/index.ts";
import { Examiner, Keeper, SiteMemory } from "../../packages/operations/src/index.ts";
import { Northbound, openNorthbound } from "../../packages/ovn/src/index.ts";
import { findMismatch } from "../../packages/ovsdb/src/arguments/mismatch.ts";
import type { CallSignature } from "../../packages/ovsdb/src/internal.ts";
import { localRunner } from "../../packages/runner/src/index.ts";
import { startCluster, startServer } from "../../packages/server/src/index.ts";
import { scenario } from "../../packages/simulator/src/index.ts";

const started = vi.hoisted((): string[] => []);
vi.mock("node:child_process", async (original) => {
  const refuse = (command: unknown): never => {
    if (typeof command !== "string") throw new TypeError("the command must be a string");
    started.push(command);
    throw new Error("this test starts no process");
  };
  return { ...(await original<object>()), spawn: refuse, spawnSync: refuse, execFile: refuse, execFileSync: refuse };
});

type Callable = (...given: unknown[]) => unknown;

const ROOT = join(import.meta.dirname, "../..");
const LIBRARIES = readdirSync(join(ROOT, "packages")).filter((name) => name !== "cli" && name !== "testkit");
const WRONG_VALUES = [undefined, null, true, "wrong", [true], {}];
const WRONG_PAIRS = WRONG_VALUES.flatMap((value) => [
  [value, value],
  ["a", value],
]);
const INTERNAL = /Cannot (read|destructure|convert|use 'in')|is not a function|is not iterable|argument must be/;

const signatures: Record<string, CallSignature & CallSignature[]> = {};
const functions = new Map<string, Callable>();
for (const name of LIBRARIES) {
  const directory = join(ROOT, "packages", name);
  Object.assign(signatures, await import(join(directory, "src/signatures.ts")));
  for (const file of readdirSync(join(directory, "src/checked")))
    for (const [key, value] of Object.entries<Callable>(await import(join(directory, "src/checked", file))))
      functions.set(key, value);
}

// A wrong argument can be taken for a relative path.
const scratch = mkdtempSync(join(tmpdir(), "ovnha-arguments-"));
beforeAll(() => {
  process.chdir(scratch);
  vi.spyOn(process, "emitWarning").mockReturnValue();
});
afterAll(() => {
  process.chdir(ROOT);
  vi.restoreAllMocks();
  rmSync(scratch, { recursive: true });
});

function wrongCalls(call: CallSignature): unknown[][] {
  const nulls = call.parameters.map(() => null);
  const [first] = call.parameters;
  // With any other value, these would use their defaults, such as the sockets of this machine.
  if (first?.kinds?.includes("undefined") || (first?.options !== undefined && first.required === undefined))
    return [nulls];
  const required = call.parameters.filter(({ kinds }) => !kinds?.includes("undefined"));
  const calls = [nulls, ...WRONG_VALUES.map((value) => required.map(() => structuredClone(value)))];
  return calls.filter((given) => first?.kinds === undefined || findMismatch(call, given) !== undefined);
}

/** Returns a line for each call that fails with an internal error. */
async function internalErrors(name: string, calls: readonly unknown[][], run: Callable): Promise<string[]> {
  const lines: string[] = [];
  for (const given of calls) {
    try {
      const result = Object(await run(...given));
      if (String(result[Symbol.toStringTag]).endsWith("Generator")) await result.next();
      await result.close?.();
    } catch (error) {
      const isInternal = Object(error).constructor === TypeError || INTERNAL.test(String(error));
      if (isInternal) lines.push(`${name} ${JSON.stringify(given)}: ${error}`);
    }
  }
  return lines;
}

test("every entry exports the checked form of each function that the manual imports or calls", async () => {
  const pages = readdirSync(join(ROOT, "docs"), { recursive: true, encoding: "utf8" }).filter((page) =>
    page.endsWith(".md"),
  );
  const manual = ["../README.md", ...pages].map((page) => readFileSync(join(ROOT, "docs", page), "utf8")).join("\n");
  const documented = new Set(
    manual
      .match(/(?<=import \{)[^}]*(?=\} from "@ovnha)|(?<=`)\w+(?=\()/g)
      ?.join()
      .match(/\w+/g),
  );
  const unchecked: string[] = [];
  for (const library of LIBRARIES) {
    const directory = join(ROOT, "packages", library);
    const { exports } = JSON.parse(readFileSync(join(directory, "package.json"), "utf8"));
    for (const [entry, { "ovnha-source": source }] of Object.entries<Record<string, string>>(exports)) {
      if (source === undefined || entry === "./internal") continue;
      // Deprecated names come from `export *`, and are not in this text.
      const current = new Set(readFileSync(join(directory, source), "utf8").match(/\b[a-z]\w+(?=,| \})/g));
      for (const [name, value] of Object.entries(await import(join(directory, source))))
        if (typeof value === "function" && current.has(name) && documented.has(name) && functions.get(name) !== value)
          unchecked.push(`${library}: ${name}`);
    }
  }
  expect(documented).toContain("openNorthbound");
  expect(unchecked, "add these to src/checked/").toEqual([]);
});

test.each([...functions])("%s", async (name, run) => {
  using connect = vi.spyOn(Socket.prototype, "connect").mockImplementation(() => {
    throw new Error("this test opens no socket");
  });
  expect(await internalErrors(name, wrongCalls(signatures[name]!), run)).toEqual([]);
  expect(connect).not.toHaveBeenCalled();
  // `rehearse` asks for the version of ovsdb-server before it opens the file.
  expect(started.splice(0).filter(() => name !== "rehearse")).toEqual([]);
});

test.each([Examiner, Keeper, SiteMemory])("new $name", async (type) => {
  const calls = wrongCalls(signatures[`new${type.name}`]!);
  expect(await internalErrors(type.name, calls, (...given) => Reflect.construct(type, given))).toEqual([]);
});

test("the methods of returned objects", async () => {
  await using server = await startServer({ schema: Northbound });
  await using cluster = await startCluster({ schema: Northbound, members: 1 });
  await using nb = await openNorthbound({ remote: server.remote });
  const replica = await nb.replicate({ Logical_Switch: true });
  // `until` takes some of the values for a condition, and would wait for a row.
  await nb.transact((tx) => tx.insert("Logical_Switch", { name: "a" }));
  const socket = join(scratch, "absent.sock");
  const objects = {
    NorthboundPlan: await nb.plan({ owner: "test" }),
    Northbound: nb,
    TableReplica: replica.Logical_Switch,
    Replica: replica,
    Database: nb,
    OvsdbTool: ovsdbTool({ engine: "native" }),
    Control: unixctl(socket),
    Runner: localRunner(),
    SiteMemory: new SiteMemory(siteOfRemotes(`unix:${socket}`, undefined), scratch),
    ClusterMember: cluster.members[0],
    RunningCluster: cluster,
    RunningServer: server,
  };
  const lines: string[] = [];
  for (const [type, object] of Object.entries(objects))
    for (const call of signatures[`methodsOf${type}`]!) {
      // A server closes the connection after a malformed message, and these send their arguments as they are.
      if (type === "Database" && /^(call|notify)$/.test(call.name)) continue;
      const calls = wrongCalls(call).filter(([first]) => call.name !== "run" || first !== "wrong");
      lines.push(...(await internalErrors(`${type}.${call.name}`, calls, Object(object)[call.name].bind(object))));
    }
  expect(lines).toEqual([]);
});

test("the operations of a transaction", async () => {
  await using server = await startServer({ schema: Northbound });
  await using nb = await openNorthbound({ remote: server.remote });
  const replica = await nb.replicate({ Logical_Switch: true });
  const calls = WRONG_VALUES.flatMap((value) => [
    [value, value],
    ["Logical_Switch", value],
    [replica.Logical_Switch, value],
  ]);
  const lines: string[] = [];
  const edit = async (name: string, targetOf: (tx: { where: Callable }) => unknown): Promise<void> => {
    const run: Callable = (...given) =>
      nb.edit(replica, (tx) => void Object(targetOf(tx as never))[name](...given), { dryRun: true });
    lines.push(...(await internalErrors(name, calls, run)));
  };
  for (const name of [
    "insert",
    "where",
    "row",
    "select",
    "waitUntil",
    "comment",
    "assertLock",
    "read",
    "readWhere",
    "update",
    "delete",
  ])
    await edit(name, (tx) => tx);
  for (const name of ["update", "mutate", "select"]) await edit(name, (tx) => tx.where("Logical_Switch", true));
  for (const name of ["get", "has", "find", "filter", "referringTo"])
    lines.push(...(await internalErrors(name, calls, (...given) => Object(replica.Logical_Switch)[name](...given))));
  expect(lines).toEqual([]);
});

test("the verbs of change", async () => {
  await using server = await startServer({ schema: Northbound });
  await using nb = await openNorthbound({ remote: server.remote });
  const verbs = {
    root: ["switch", "router", "loadBalancer", "portGroup", "addressSet", "row"],
    switch: ["ensure", "remove", "port", "acl", "attach", "detach"],
    router: ["port", "nat", "connect", "disconnect"],
    portGroup: ["add", "delete"],
    addressSet: ["add", "delete"],
  };
  const lines: string[] = [];
  for (const [kind, names] of Object.entries(verbs))
    for (const name of names) {
      const targetOf = (ovn: object) => (kind === "root" ? ovn : Object(ovn)[kind]("b").ensure());
      const run: Callable = (...given) => nb.change("test", (ovn) => targetOf(ovn)[name](...given), { dryRun: true });
      lines.push(...(await internalErrors(`${kind}.${name}`, WRONG_PAIRS, run)));
    }
  expect(lines).toEqual([]);
});

test("the methods of the scenario builder", async () => {
  const lines: string[] = [];
  for (const builder of [scenario("test"), scenario("test").at("1s")])
    for (const name of Object.keys(builder).filter((key) => key !== "build")) {
      const run: Callable = (...given) => {
        const next = Object(builder)[name](...given);
        return (next.stop?.("m1") ?? next).build();
      };
      lines.push(...(await internalErrors(name, WRONG_PAIRS, run)));
    }
  expect(lines).toEqual([]);
});

test("DbFile.find", async () => {
  expect(await internalErrors("find", WRONG_PAIRS, (...given) => Object(DbFile).find(...given))).toEqual([]);
});
