/** What a source is compared with before a restore: a member's file, and a verified backup beside it. */
import { randomUUID } from "node:crypto";
import { getEventListeners } from "node:events";
import { join } from "node:path";
import { createCluster } from "@ovnha/dbfile";
import { localRunner } from "@ovnha/runner";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Host } from "@ovnha/backup/internal";
import { rowReferences } from "../../../src/survey/edge/rows.ts";
import { askServer } from "../../../src/survey/edge/servers.ts";
import { serverRef } from "../../../src/plan/server.ts";
import { readSource } from "../../../src/index.ts";
import { takeBackup, verifyBackup } from "@ovnha/backup";
import { DOWN, makeFacts, makeSite } from "../../support/scene.ts";

const SCHEMA = {
  name: "OVN_Northbound",
  version: "1.0.0",
  tables: { T: { columns: { n: { type: "integer" } }, isRoot: true } },
};

let folder: string;
beforeEach(() => {
  folder = temporaryFolder();
});
afterEach(() => removeFolder(folder));

async function clusterFile(name: string, rows: number): Promise<string> {
  const path = join(folder, name);
  const all = Array.from({ length: rows }, (_, n) => ({ table: "T", uuid: randomUUID(), columns: { n } }));
  await createCluster({ path, localAddress: "tcp:10.0.0.1:6643", schema: SCHEMA, rows: all });
  return path;
}

test("the file of this machine is compared with that of another host at the same path", async () => {
  const path = await clusterFile("nb.db", 3);
  const cluster = makeSite(undefined, ["n1", "n2"]);
  const { members } = makeFacts(() => DOWN, [], ["n1", "n2"]);
  const described = {
    ...cluster,
    members: cluster.members.map((member) => ({
      ...member,
      databases: { ...member.databases, nb: { ...member.databases.nb, file: path } },
    })),
  };
  const hosts = new Map([
    ["n1", new Host("n1", localRunner())],
    ["n2", new Host("n2", { ...localRunner(), name: "ssh n2" })],
  ]);
  const source = await readSource(path, { nowMs: 0 });
  const found = await rowReferences(described, members, [source], hosts, undefined);
  expect(found).toMatchObject([{ what: `n2's file ${path}`, rows: { T: 3 } }]);
});

test("of several clusters with backups in one folder, the newest verified one of the same cluster counts", async () => {
  const take = async (file: string, isVerified: boolean) => {
    const [backup] = (await takeBackup({ databases: [{ database: SCHEMA.name, file }], into: folder })).backups;
    if (isVerified) await verifyBackup(backup?.path ?? "", { record: true, acceptLoss: true });
    return backup?.path ?? "";
  };
  const [large, small] = [await clusterFile("large.db", 100), await clusterFile("small.db", 10)];
  const first = await take(small, true);
  await take(small, false);
  await take(large, true);
  const source = await readSource(await take(small, false), { nowMs: 0 });
  const none = { ...makeSite(), members: [] };
  const found = await rowReferences(none, [], [source], new Map(), undefined);
  expect(found).toMatchObject([{ rows: { T: 10 } }]);
  expect(first).toContain(/the backup (\S+)/.exec(found[0]?.what ?? "")?.[1]);
});

test("many servers are asked at the same time without a listener for each on the caller's signal", async () => {
  const { signal } = new AbortController();
  const host = new Host("here", localRunner(), signal);
  const [member] = makeSite().members;
  if (member === undefined) throw new Error("no member");
  const asked = Array.from({ length: 20 }, () =>
    askServer(host, { ...serverRef(member, "nb"), remotes: [`unix:${join(folder, "none.sock")}`] }),
  );
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  await Promise.all(asked.map((each) => expect(each).rejects.toThrow()));
  expect(getEventListeners(signal, "abort")).toHaveLength(0);
});
