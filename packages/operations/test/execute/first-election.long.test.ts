/** The first election of real servers. To test another version of Open vSwitch, put its tools first on the PATH. */
import { randomUUID } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { Host } from "@ovnha/backup/internal";
import { createClusterFiles } from "@ovnha/dbfile";
import { filesTls } from "@ovnha/client";
import { localRunner } from "@ovnha/runner";
import {
  createFile,
  freePort,
  OvsdbServer,
  realOvs,
  removeFolder,
  SCHEMAS,
  serverRow,
  temporaryFolder,
  waitFor,
} from "@ovnha/testkit";
import { makePki } from "@ovnha/testkit/pki";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import type { Context } from "../../src/execute/edge/context.ts";
import { electWhile, firstElections } from "../../src/execute/edge/first-election.ts";
import { sendToRaftPort } from "../../src/execute/edge/raft-port.ts";
import { type Action, step } from "../../src/plan/step.ts";

vi.mock("../../src/execute/edge/raft-port.ts", { spy: true });

const NB = "OVN_Northbound";
const TIMER_MS = 10_000;
/** A late member hears of its leader with the next heartbeat, after up to a third of this time. */
const LONG_TIMER_MS = 30_000;

type NewCluster = { readonly servers: readonly OvsdbServer[]; readonly elect: () => Promise<unknown> };

async function createCluster(
  protocol: string,
  electionTimerMs: number,
  certificate: "client" | "expired" = "client",
): Promise<NewCluster> {
  vi.mocked(sendToRaftPort).mockClear();
  const directory = temporaryFolder();
  const pki = protocol === "ssl" ? await makePki(directory) : undefined;
  const members = await Promise.all(
    ["m1", "m2", "m3"].map(async (name) => {
      const dir = join(directory, name);
      mkdirSync(dir);
      const path = join(dir, "nb.db");
      const server = new OvsdbServer({ dir, databases: [path], listen: [], extraArgs: [], tls: pki?.server });
      return { name, path, server, serverId: randomUUID(), localAddress: `${protocol}:127.0.0.1:${await freePort()}` };
    }),
  );
  const servers = members.map(({ server }) => server);
  onTestFinished(async () => {
    await Promise.all(servers.map((server) => server.kill()));
    removeFolder(directory);
  });
  const source = join(directory, "source.db");
  await createFile(source, SCHEMAS.northbound);
  const { clusterId: cid } = await createClusterFiles({ source, members, electionTimerMs });
  const actions = members.map(
    ({ name, serverId, localAddress }) =>
      ({ kind: "create-cluster", member: name, cid, sid: serverId, address: localAddress, finished: {} }) as Action,
  );
  const refs = members.map(({ name, server }) => ({
    member: name,
    databaseName: NB,
    remotes: [server.unix],
    control: join(server.dir, "ctl"),
    toolPrefix: [],
  }));
  const start = step({
    id: "start",
    phase: "start",
    title: "Start",
    do: actions,
    after: [{ kind: "majority", servers: refs, cid }],
  });
  const tools = (name: string): Host => new Host(name, localRunner(), undefined);
  const context = { tools, tls: pki && filesTls(pki[certificate]) } as Context;
  return { servers, elect: firstElections({ steps: [start] }, start, context) };
}

async function statusField(server: OvsdbServer, name: string): Promise<string | undefined> {
  return new RegExp(`^${name}: (.*)$`, "m").exec(await server.appctl("cluster/status", NB))?.[1];
}

function statusFields(servers: readonly OvsdbServer[], name: string): Promise<(string | undefined)[]> {
  return Promise.all(servers.map((server) => statusField(server, name)));
}

/** Makes each server a candidate whose vote requests are lost, as when its timer expires while it loads a large file. */
async function startWithSplitVote(servers: readonly OvsdbServer[]): Promise<void> {
  const starts = servers.map(async (server) => {
    await server.start();
    await server.appctl("cluster/failure-test", "dont-send-vote-request");
    await waitFor(async () => (await statusField(server, "Role")) === "candidate", { what: "a candidate" });
    await server.appctl("cluster/failure-test", "clear");
  });
  await Promise.all(starts);
}

async function untilConnected(servers: readonly OvsdbServer[], elect: NewCluster["elect"]): Promise<void> {
  const isConnected = async (): Promise<boolean> => {
    await elect();
    const rows = await Promise.all(servers.map(({ unix }) => serverRow(unix, NB)));
    return rows.every((row) => row?.connected === true);
  };
  await waitFor(isConnected, { what: "a leader", deadlineMs: 6 * TIMER_MS });
}

function timeoutsOf(server: OvsdbServer): number {
  return server.log().match(/timeout expired, starting election/g)?.length ?? 0;
}

describe.skipIf(realOvs() === "skip")("the first election", () => {
  describe.each(["tcp", "ssl"])("over %s", (protocol) => {
    test("a split vote needs no second timeout, and late messages do not depose the leader", async () => {
      const { servers, elect } = await createCluster(protocol, TIMER_MS);
      await startWithSplitVote(servers);
      await untilConnected(servers, elect);
      expect(servers.map(timeoutsOf)).toEqual([1, 1, 1]);

      const leadership = (): Promise<unknown> =>
        Promise.all(["Term", "Role"].map((name) => statusFields(servers, name)));
      const before = await leadership();
      const rejections = (): number => servers.flatMap((server) => server.log().match(/rejecting term/g) ?? []).length;
      const calls = [...vi.mocked(sendToRaftPort).mock.calls];
      expect(new Set(calls.map(([, { method }]) => method))).toEqual(new Set(["vote_reply", "become_leader"]));
      const expected = rejections() + calls.length;
      for (const call of calls) expect(await sendToRaftPort(...call)).toBe(true);
      await waitFor(() => rejections() >= expected, { what: "the rejection of every late message" });
      expect(await leadership()).toEqual(before);
    });

    test("a majority needs no timeout, and a late member follows its leader", async () => {
      const { servers, elect } = await createCluster(protocol, LONG_TIMER_MS);
      const majority = servers.slice(1);
      for (const server of majority) await server.start();
      for (const server of majority)
        await waitFor(() => server.log().includes("learned server ID"), { what: "a Raft connection" });
      await untilConnected(majority, elect);
      await servers[0]?.start();
      await untilConnected(servers, elect);
      expect(await statusFields(servers, "Term")).toEqual(["2", "2", "2"]);
      expect(servers.map(timeoutsOf)).toEqual([0, 0, 0]);
    });
  });

  test("start commands that wait for a leader, as ovn-ctl does, need no timeout", async () => {
    const { servers, elect } = await createCluster("tcp", LONG_TIMER_MS);
    const starts = servers.map(async (server) => {
      await server.start();
      await untilConnected([server], async () => {});
    });
    await electWhile(Promise.all(starts), elect);
    expect(servers.map(timeoutsOf)).toEqual([0, 0, 0]);
  });

  test("if a member cannot start, a split vote is left to the timer", async () => {
    const { servers, elect } = await createCluster("tcp", TIMER_MS);
    await startWithSplitVote(servers.slice(1));
    await untilConnected(servers.slice(1), elect);
    expect(sendToRaftPort).not.toHaveBeenCalled();
  });

  test("if the client certificate has expired, the timer elects a leader", async () => {
    const { servers, elect } = await createCluster("ssl", TIMER_MS, "expired");
    await Promise.all(servers.map((server) => server.start()));
    await untilConnected(servers, elect);
    expect(sendToRaftPort).toHaveResolvedWith(false);
    expect(sendToRaftPort).not.toHaveResolvedWith(true);
  });
});
