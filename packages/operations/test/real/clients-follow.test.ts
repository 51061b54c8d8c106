/** Clients that have seen a cluster follow its successor without a reset, if that starts from finished files with a higher index. */
import { spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createCluster } from "@ovnha/dbfile";
import { defineSchema, openDatabase } from "@ovnha/client";
import {
  freePort,
  OvsdbServer,
  rawCall,
  realOvs,
  serverRow,
  startProcess,
  startStandalone,
  temporaryFolder,
  waitFor,
} from "@ovnha/testkit";
import { expect, onTestFinished, test } from "vitest";

const JSON_SCHEMA = {
  name: "Few",
  version: "1.0.0",
  tables: { T: { isRoot: true, columns: { name: { type: "string" } } } },
} as const;
const INDEX = 1_800_000_000_000;
const hasOvs = realOvs() === "present";
const hasPython = spawnSync("/usr/bin/python3", ["-c", "import ovs"]).status === 0;

/** Prints the names of the rows after each change, and its warnings. */
const PYTHON = `
import sys, ovs.db.idl, ovs.poller
helper = ovs.db.idl.SchemaHelper(sys.argv[2])
helper.register_all()
idl = ovs.db.idl.Idl(sys.argv[1], helper, leader_only=False)
ovs.vlog.Vlog.init()
while True:
    if idl.run():
        print("rows:" + ",".join(sorted(row.name for row in idl.tables["T"].rows.values())), flush=True)
    poller = ovs.poller.Poller()
    idl.wait(poller)
    poller.block()
`;

type Client = {
  /** The sorted names of the rows that it has. */
  readonly names: () => string | Promise<string>;
  /** What it says about its servers, if it can refuse them aloud. */
  readonly log?: () => string;
};

const CLIENTS = {
  async ours(remote: string): Promise<Client> {
    const database = await openDatabase(defineSchema(JSON_SCHEMA), { remote });
    onTestFinished(async () => await database[Symbol.asyncDispose]());
    const { T } = await database.replicate({ T: true });
    return { names: () => sorted([...T]) };
  },
  async relay(remotes: string): Promise<Client> {
    const relay = await startStandalone({ relayOf: { database: "Few", remotes }, listen: "unix" });
    onTestFinished(() => relay[Symbol.asyncDispose]());
    return { names: () => namesAt(relay), log: () => relay.log() };
  },
  async python(remote: string): Promise<Client> {
    const folder = temporaryFolder();
    const [schema, output] = [join(folder, "few.ovsschema"), join(folder, "output")];
    writeFileSync(schema, JSON.stringify(JSON_SCHEMA));
    const child = startProcess("/usr/bin/python3", ["-c", PYTHON, remote, schema], output);
    onTestFinished(() => void child.kill("SIGKILL"));
    const log = (): string => readFileSync(output, "utf8");
    return { names: () => [...log().matchAll(/^rows:(.*)\n/gm)].at(-1)?.[1] ?? "", log };
  },
};

function sorted(rows: readonly { readonly name: string }[]): string {
  return rows
    .map(({ name }) => name)
    .sort()
    .join();
}

async function namesAt({ unix }: OvsdbServer): Promise<string> {
  const answer = await rawCall(unix, "transact", ["Few", { op: "select", table: "T", where: [], columns: ["name"] }]);
  return sorted((answer as unknown as [{ rows: { name: string }[] }])[0].rows);
}

/** Three members. `rebuild` gives all of them the files of a new cluster with one row, and starts the first two. */
async function threeMembers() {
  const members: { server: OvsdbServer; path: string; localAddress: string }[] = [];
  for (let count = 0; count < 3; count++) {
    const dir = temporaryFolder();
    const path = join(dir, "few.db");
    const server = new OvsdbServer({ dir, databases: [path], listen: [], extraArgs: [], tls: undefined }).ownFolder();
    onTestFinished(() => server[Symbol.asyncDispose]());
    members.push({ server, path, localAddress: `tcp:127.0.0.1:${await freePort()}` });
  }
  const servers = members.map(({ server }) => server) as [OvsdbServer, OvsdbServer, OvsdbServer];
  const rebuild = async (index: number, name: string): Promise<void> => {
    for (const server of servers) await server.kill();
    const shared = {
      ...{ schema: JSON_SCHEMA, rows: [{ table: "T", uuid: randomUUID(), columns: { name } }], dateMs: INDEX },
      ...{ index, clusterId: randomUUID(), entryId: randomUUID(), electionTimerMs: 500 },
      servers: Object.fromEntries(members.map(({ localAddress }) => [randomUUID(), localAddress])),
    };
    for (const { path, localAddress } of members) {
      rmSync(path, { force: true });
      await createCluster({ ...shared, path, localAddress });
    }
    for (const server of servers.slice(0, 2)) await server.start();
    for (const { unix } of servers.slice(0, 2))
      await waitFor(async () => (await serverRow(unix, "Few"))?.connected, { what: "a connected member" });
  };
  return { servers, rebuild, remote: servers.map(({ unix }) => unix).join() };
}

const shows = (names: Client["names"], expected: string): Promise<unknown> =>
  waitFor(async () => (await names()) === expected, { what: `the rows ${expected}` });

test("our client, a relay and python-ovs follow a rebuild, and so does a member that starts late", async () => {
  const { servers, rebuild, remote } = await threeMembers();
  await rebuild(INDEX, "old");
  const clients = [await CLIENTS.ours(remote)];
  if (hasOvs) clients.push(await CLIENTS.relay(remote));
  if (hasPython) clients.push(await CLIENTS.python(remote));
  for (const { names } of clients) await shows(names, "old");

  await rebuild(INDEX + 60_000, "new");
  for (const { names } of clients) await shows(names, "new");
  await using writer = await openDatabase(defineSchema(JSON_SCHEMA), { remote });
  await writer.transact((tx) => ({ row: tx.insert("T", { name: "later" }) }));
  for (const { names } of clients) await shows(names, "later,new");

  await servers[2].start();
  await shows(() => namesAt(servers[2]), "later,new");
  // Without the first member, a write needs the vote of the late one.
  await servers[0].kill();
  await using second = await openDatabase(defineSchema(JSON_SCHEMA), { remote });
  await second.transact((tx) => ({ row: tx.insert("T", { name: "last" }) }));
  for (const { names } of clients) await shows(names, "last,later,new");
});

test.skipIf(!hasOvs || !hasPython)("a relay and python-ovs refuse a rebuild with a lower index", async () => {
  const { rebuild, remote } = await threeMembers();
  await rebuild(INDEX, "old");
  const clients = [await CLIENTS.relay(remote), await CLIENTS.python(remote)];
  for (const { names } of clients) await shows(names, "old");
  await rebuild(2 ** 32, "new");
  for (const { names, log } of clients) {
    await waitFor(() => log?.().includes("stale data"), { what: "a refusal" });
    expect(await names()).toBe("old");
  }
});
