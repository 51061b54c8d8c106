/** A cluster that starts from a finished file for every member, with a log index far above 2^32. */
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { freePort, OvsdbServer, rawCall, realOvs, removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import {
  checkCluster,
  clusterToStandalone,
  compact,
  type CreateClusterOptions,
  createCluster,
  inspect,
  joinCluster,
  rank,
  replay,
} from "../../src/index.ts";
import { fileRows, servedRows, toolCheck } from "../support/oracle.ts";

const INDEX = 1_800_000_000_000;
const schema = { name: "Few", version: "1.0.0", tables: { T: { isRoot: true, columns: { n: { type: "integer" } } } } };
const rows = [{ table: "T", uuid: "11111111-2222-4333-8444-555555555555", columns: { n: 1 } }];
const folder = temporaryFolder();
let number = 0;
const path = (): string => join(folder, `new${number++}.db`);
const address = async (): Promise<string> => `tcp:127.0.0.1:${await freePort()}`;
afterAll(() => removeFolder(folder));

async function finishedFiles(): Promise<{ files: string[]; addresses: string[] }> {
  const addresses = [await address(), await address(), await address()];
  const listed = addresses.map((each) => [randomUUID(), each]);
  const shared = { schema, rows, index: INDEX, clusterId: randomUUID(), entryId: randomUUID(), dateMs: INDEX };
  const files: string[] = [];
  for (const localAddress of addresses) {
    const servers = Object.fromEntries(listed.reverse());
    files.push((await createCluster({ ...shared, path: path(), localAddress, servers, electionTimerMs: 500 })).path);
  }
  return { files, addresses };
}

describe("finished files for all members", () => {
  test("they differ only in the server's id and address, and can be read before their first start", async () => {
    const { files } = await finishedFiles();
    const shared = files.map((file) =>
      readFileSync(file, "utf8").replace(/^.*\n|"(server_id|local_address)":"[^"]*"/g, ""),
    );
    expect(new Set(shared).size).toBe(1);
    const [first = ""] = files;
    expect(await inspect(first)).toMatchObject({ logStart: INDEX + 1, commitIndex: INDEX, electionTimerMs: 500 });
    expect(await checkCluster(files)).toMatchObject({ sound: true, findings: [] });
    // A start script checks its own file alone.
    if (realOvs() === "present") for (const file of files) expect(await toolCheck([file])).toMatchObject({ code: 0 });
    expect((await rank(files)).best).toBeDefined();
    expect(await replay(first)).toMatchObject({ index: INDEX });
    const [standalone, smaller] = [path(), path()];
    await clusterToStandalone(first, standalone);
    await compact({ source: first, target: smaller });
    for (const file of [standalone, smaller]) expect(await fileRows(file)).toEqual(await fileRows(first));
  });

  test("two start and take writes, the third follows after a compaction, and a fourth joins", async () => {
    const { files, addresses } = await finishedFiles();
    const servers: OvsdbServer[] = [];
    const start = async (file = ""): Promise<OvsdbServer> => {
      const spec = { dir: temporaryFolder(), databases: [file], listen: [], extraArgs: [], tls: undefined };
      const server = await new OvsdbServer(spec).ownFolder().start();
      servers.push(server);
      return server;
    };
    const has = (server: OvsdbServer, count: number): Promise<unknown> =>
      waitFor(async () => Object.keys((await servedRows(server.unix, "Few"))["T"] ?? {}).length === count, {
        what: `${count} rows`,
      });
    try {
      const early = [await start(files[0]), await start(files[1])];
      for (const server of early) {
        const status = (): Promise<string> => server.appctl("cluster/status", "Few");
        await waitFor(async () => /Leader: (?!unknown)/.test(await status()), { what: "a leader" });
        expect(await status()).toContain("Election timer: 500");
        const answer = await rawCall(server.unix, "transact", ["Few", { op: "insert", table: "T", row: { n: 2 } }]);
        expect(answer).toEqual([{ uuid: expect.anything() }]);
      }
      for (const server of early) await has(server, 3);
      for (const server of early) await server.appctl("ovsdb-server/compact");
      await has(await start(files[2]), 3);
      const fourth = await joinCluster({
        path: path(),
        name: "Few",
        localAddress: await address(),
        remotes: addresses,
      });
      files.push(fourth.path);
      await has(await start(fourth.path), 3);
    } finally {
      for (const server of servers) await server[Symbol.asyncDispose]();
    }
    expect((await checkCluster(files)).sound).toBe(true);
    for (const file of files) expect((await replay(file)).index).toBeGreaterThan(INDEX);
    if (realOvs() === "present") expect(await toolCheck(files)).toMatchObject({ code: 0 });
  });

  const [one, two] = [randomUUID(), randomUUID()];
  const servers = { [one]: "tcp:127.0.0.1:1", [two]: "tcp:127.0.0.1:2" };
  test.each<[Partial<CreateClusterOptions>, string]>([
    [{ localAddress: "tcp:127.0.0.1:3" }, "local address tcp:127.0.0.1:3"],
    [{ serverId: two }, "Omit serverId"],
    [{ clusterId: undefined }, "clusterId is missing"],
    [{ entryId: undefined }, "entryId is missing"],
    [{ entryId: "1" }, "entry ID"],
    [{ servers: { ...servers, [two]: "tcp:127.0.0.1:1" } }, "twice"],
    [{ servers: { ...servers, [one.toUpperCase()]: "tcp:127.0.0.1:3" } }, "twice"],
    [{ servers: { ...servers, [two]: "ptcp:1" } }, "the address of server"],
    [{ index: 0 }, "the index is 0"],
    [{ index: 2 ** 53 }, "use an integer from 1"],
  ])("wrong options are refused: %#", async (wrong, text) => {
    const good = { schema, servers, localAddress: "tcp:127.0.0.1:1", clusterId: one, entryId: two };
    const refused = { code: "ARGUMENT", message: expect.stringContaining(text) };
    await expect(createCluster({ ...good, path: path(), ...wrong })).rejects.toMatchObject(refused);
  });
});
