/** Faults of files and identities, as the commands report them without any option. */
import { copyFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Finding, Verdict } from "@ovnha/cluster";
import {
  type OvsdbCluster,
  ovsdbTransact,
  realOvs,
  runCommand,
  SCHEMAS,
  startCluster,
  startProcess,
  waitFor,
} from "@ovnha/testkit";
import { describe, expect, it, onTestFinished } from "vitest";
import { parsed, run } from "../../support/terminal.ts";

const ALL = [0, 1, 2];

const addSwitch = (name: string): object => ({ op: "insert", table: "Logical_Switch", row: { name } });

const serverOf = (cluster: OvsdbCluster, index: number) => {
  const { remote, dir } = cluster.member(index);
  return { remote, control: join(dir, "ctl"), file: cluster.file(index) };
};

/** Starts a cluster that this machine has seen healthy once. */
async function start({ asProcesses = false } = {}) {
  const cluster = await startCluster({ members: 3, schema: SCHEMAS.northbound, asProcesses });
  const path = join(cluster.dir, "site.json");
  const name = (servers: readonly object[]): void => {
    const members = servers.map((nb, index) => ({ name: `m${index}`, nb, sb: false }));
    writeFileSync(path, JSON.stringify({ members }), { mode: 0o600 });
  };
  const ovnha = (...args: string[]) => run(...args, "--site", path);
  const findings = async (command = ["status"]): Promise<readonly Finding[]> =>
    (parsed((await ovnha(...command, "--json")).out)["verdict"] as Verdict).databases[0]?.findings ?? [];
  const found = async (code: string, command?: string[]) => {
    return (await findings(command)).find((each) => each.code === code);
  };
  const healthy = () => waitFor(async () => (await ovnha("status")).code === 0, { what: "a healthy status" });
  // It is refused during an election.
  const accept = () =>
    waitFor(
      async () =>
        !(await ovnha("doctor", "--samples", "1", "--accept", "content-lost")).err.includes("content-lost failed"),
      { what: "the acceptance" },
    );
  const remotes = ALL.map((index) => cluster.member(index).remote).join(",");
  /** Returns when all members have applied the change. */
  const change = async (...operations: object[]): Promise<void> => {
    const isDone = async () =>
      (await ovsdbTransact(remotes, cluster.database, operations)).every((one) => !one?.["error"]);
    await waitFor(isDone, { what: "the change" });
    const isEqual = async () => new Set((await cluster.rows()).map((row) => row?.index)).size === 1;
    await waitFor(isEqual, { what: "one index" });
  };
  name(ALL.map((index) => serverOf(cluster, index)));
  await healthy();
  const [follower = 0] = await cluster.followers();
  const dispose = () => cluster[Symbol.asyncDispose]();
  return { cluster, follower, name, ovnha, findings, found, healthy, accept, change, [Symbol.asyncDispose]: dispose };
}

describe("files and identities", { timeout: 180_000 }, () => {
  it("a file that is deleted or overwritten under its server is found, and the remedy brings it back", async () => {
    // Open files are looked for in processes that are named ovsdb-server.
    await using lab = await start({ asProcesses: true });
    const { cluster, follower } = lab;
    const [server, file] = [cluster.member(follower), cluster.file(follower)];
    const old = readFileSync(file);
    await lab.change(addSwitch("a"));
    writeFileSync(file, old);
    // An election appends behind a hole, which is damage.
    const codes = (await lab.findings(["doctor", "--samples", "2"])).map(({ code }) => code);
    expect(codes.join(" ")).toMatch(/file-not-open|file-damaged/);
    rmSync(file);
    expect(await lab.found("file-not-open")).toMatchObject({ severity: "critical", members: [`m${follower}`] });
    await server.appctl("ovsdb-server/compact");
    expect(await lab.found("file-not-open")).toBeUndefined();
    await server.restart();
    await lab.healthy();
  });

  it.skipIf(realOvs() === "skip")(
    "an old, missing, cloned or standalone file is found before the server starts",
    async () => {
      await using lab = await start();
      const { cluster, follower } = lab;
      const [server, file] = [cluster.member(follower), cluster.file(follower)];
      const members = [`m${follower}`];
      const old = readFileSync(file);
      await lab.change(addSwitch("a"));
      await lab.change(addSwitch("b"));
      // The history keeps what the leader knows, even if another leader is elected.
      const history = join(cluster.dir, "history");
      const doctor = ["doctor", "--samples", "1", "--history", history];
      const [sid, index] = [await cluster.sid(follower), (await cluster.rows())[follower]?.index ?? 0];
      const isAcknowledged = async (): Promise<boolean> => {
        await lab.ovnha(...doctor);
        return JSON.parse(readFileSync(history, "utf8")).databases.OVN_Northbound.reached[sid]?.acknowledged >= index;
      };
      await waitFor(isAcknowledged, { what: "the acknowledgement" });
      await server.kill();
      writeFileSync(file, old);
      const isOld = () => lab.found("state-went-backwards", doctor);
      expect(await waitFor(isOld, { what: "the finding" })).toMatchObject({ members });
      rmSync(file);
      expect(await lab.found("file-missing")).toMatchObject({ members });

      await runCommand("ovsdb-tool", ["create", file, SCHEMAS.northbound]);
      const standalone = { members, severity: "critical", remedy: { kind: "inspect" } };
      expect(await lab.found("not-clustered")).toMatchObject(standalone);
      await server.start();
      expect(await lab.found("not-clustered")).toMatchObject(standalone);
      await server.kill();

      const leader = await cluster.waitForLeader();
      copyFileSync(cluster.file(leader), file);
      expect((await lab.found("cloned-file"))?.members).toEqual([...members, `m${leader}`].sort());
      expect(await lab.found("state-went-backwards", doctor)).toBeUndefined();
      // The copy cannot listen at the Raft address, which `start` treats as a failure.
      const clone = startProcess("ovsdb-server", [file, `--unixctl=${server.dir}/ctl`], join(server.dir, "output"));
      onTestFinished(() => void clone.kill("SIGKILL"));
      const isRunning = async () =>
        (await lab.found("cloned-file"))?.evidence.every(({ source }) => source === "status");
      await waitFor(isRunning, { what: "the copy to answer" });
      expect(await lab.found("state-went-backwards", doctor)).toBeUndefined();
    },
  );

  it("a site file that mixes up servers or clusters gets no destructive remedy", async () => {
    await using lab = await start();
    await using other = await startCluster({ members: 3, schema: SCHEMAS.northbound });
    const own = ALL.map((index) => serverOf(lab.cluster, index));
    lab.name([{ ...own[0], remote: own[1]?.remote }, { ...own[1], remote: own[0]?.remote }, own[2] ?? {}]);
    expect(await lab.found("two-servers")).toMatchObject({ members: ["m0"] });
    for (const count of [1, 3]) {
      lab.name([...own, ...ALL.slice(0, count).map((index) => serverOf(other, index))]);
      expect(await lab.found("cluster-id-mismatch")).toMatchObject({ members: ["m3", "m4", "m5"].slice(0, count) });
      expect((await lab.findings()).filter(({ remedy }) => remedy.isDestructive)).toEqual([]);
    }
  });

  it("deleted rows are critical until the operator accepts that", async () => {
    await using lab = await start();
    await lab.change(...Array.from({ length: 100 }, (_, at) => addSwitch(`s${at}`)));
    await lab.healthy();
    await lab.change({ op: "delete", table: "Logical_Switch", where: [] });
    await waitFor(() => lab.found("content-lost"), { what: "the finding" });
    await lab.accept();
    await lab.healthy();
  });

  it("a new cluster on wiped disks is critical in status, gate and metrics", async () => {
    await using lab = await start();
    const { cluster } = lab;
    for (const index of ALL) {
      await cluster.member(index).kill();
      rmSync(cluster.member(index).dir, { recursive: true });
      mkdirSync(cluster.member(index).dir);
    }
    expect(await lab.found("content-lost")).toBeDefined();
    await cluster.bootstrap(SCHEMAS.northbound);
    expect(await lab.ovnha("status")).toMatchObject({ code: 2, out: expect.stringContaining("content-lost") });
    expect((await lab.ovnha("gate")).code).toBe(2);
    expect((await lab.ovnha("metrics")).out).toMatch(/^ovn_cluster_finding\{.*content-lost.*critical.*\} 1$/m);
    expect((await lab.found("content-lost"))?.remedy.text).toContain("ovnha accept");
    await lab.accept();
    await lab.healthy();
  });
});
