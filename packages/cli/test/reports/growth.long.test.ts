/** A learned cache that fills Southbound, and a row that is rewritten in a loop, on real servers. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { observe } from "@ovnha/cluster";
import { realOvs, waitFor } from "@ovnha/testkit";
import { type Loopback, ovnha } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { control, ctl, doctor, end, startNorthd, startOvn } from "./support.ts";

async function learnAddresses(lab: Loopback, thousands: number): Promise<void> {
  const [uuid = ""] = (await ctl(lab, "sb", "--bare", "--columns=_uuid", "list", "Datapath_Binding")).split("\n");
  for (let batch = 0; batch < thousands; batch++) {
    const inserts = Array.from({ length: 1_000 }, (_none, index) => ({
      op: "insert",
      table: "MAC_Binding",
      row: { logical_port: "rp", ip: `10.${batch}.${index >> 8}.${index & 255}`, datapath: ["uuid", uuid] },
    }));
    await (await lab.leader("sb")).transact(inserts, 30_000);
  }
}

async function clearTables(lab: Loopback, ...tables: string[]): Promise<void> {
  await (await lab.leader("sb")).transact(
    tables.map((table) => ({ op: "delete", table, where: [] })),
    30_000,
  );
}

describe.skipIf(realOvs() === "skip")("database growth", { timeout: 240_000 }, () => {
  test("a swollen cache is named, emptying it is no loss, and deleting the network is one", async () => {
    const lab = await startOvn();
    const backups = join(lab.folder, "backups");
    mkdirSync(backups);
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    const succeeds = async (...args: string[]): Promise<void> => {
      const { code, output } = await ovnha(lab, args);
      expect(code, output).toBe(0);
    };
    const northd = startNorthd(lab, "m1");
    await ctl(lab, "nb", ..."--wait=sb lr-add r -- lrp-add r rp 02:00:00:00:00:01 10.0.0.1/8".split(" "));
    await learnAddresses(lab, 10);
    await succeeds("backup", "take");
    expect((await doctor(lab)).said).toMatch(/table-dominates.*MAC_Binding.*mac_binding_age_threshold/);

    await clearTables(lab, "MAC_Binding");
    await succeeds("gate", "--settle", "2s", "--no-reboot");
    await succeeds("backup", "take");
    expect((await doctor(lab)).said).not.toMatch(/content-lost|backup-shrank|table-dominates/);

    await learnAddresses(lab, 10);
    await succeeds("restore", backups, "--accept", "still-alive", "--dry-run");
    await doctor(lab);
    await end(northd.child);
    await clearTables(lab, "MAC_Binding", "Logical_Flow", "Multicast_Group", "Port_Binding");
    expect(await doctor(lab)).toMatchObject({ code: 2, said: expect.stringContaining("content-lost") });
  });

  test("only the leader is asked to count, because other servers can hold back transactions", async () => {
    const lab = await startOvn(["sb"]);
    const leader = await lab.leader("sb");
    const { databases } = await observe(lab.site, { extras: ["memory"] });
    const asked = databases.flatMap(({ members }) => members.filter(({ networkRows }) => networkRows !== undefined));
    expect(asked.map(({ member }) => member)).toEqual([leader.host.name]);
  });

  test.each(["read_only=true", "role=ovn-controller"])("rows are counted behind a listener with %s", async (option) => {
    const lab = await startOvn(["sb"]);
    const server = await lab.leader("sb");
    const index = lab.members.indexOf(server.host.name);
    const connection = ["--id=@c", "create", "Connection", `target="ptcp:7700:${server.host.ip}"`, option];
    await ctl(lab, "sb", "--", ...connection, "--", "set", "SB_Global", ".", "connections=@c");
    await control(server, "ovsdb-server/add-remote", "db:OVN_Southbound,SB_Global,connections");
    await lab.writeToAll("sb");
    writeFileSync(lab.path, readFileSync(lab.path, "utf8").replace(server.remote, `tcp:${server.host.ip}:7700`));
    const previous = await observe(lab.site, { extras: ["memory"] });
    const counted = previous.databases[0]?.members[index]?.networkRows;
    expect(counted?.count).toBe(1);
    // An unchanged database is not counted again.
    const next = await observe(lab.site, { extras: ["memory"], previous });
    expect(next.databases[0]?.members[index]?.networkRows).toBe(counted);
  });

  test("a rewrite loop is named, and a rising nb_cfg is not", async () => {
    const lab = await startOvn(["nb"]);
    const leader = await lab.leader();
    const doctorDuring = async (table: string, row: (count: number) => Record<string, string | number>) => {
      let [count, isDone] = [0, false];
      const write = async (): Promise<boolean> => {
        await leader.transact([{ op: "update", table, where: [], row: row(count++) }]);
        return isDone;
      };
      while (count < 120) await write();
      const [{ said }] = await Promise.all([
        doctor(lab).finally(() => (isDone = true)),
        waitFor(write, { what: "the end of the examination", pauseMs: () => 100 }),
      ]);
      return said;
    };
    expect(await doctorDuring("NB_Global", (count) => ({ nb_cfg: count }))).not.toContain("row-rewritten");
    const uuid = (await ctl(lab, "nb", "get", "Logical_Switch_Port", "port0", "_uuid")).trim();
    const said = await doctorDuring("Logical_Switch_Port", (count) => ({ type: count % 2 ? "virtual" : "" }));
    expect(said).toMatch(new RegExp(`warning.*row-rewritten.*Logical_Switch_Port "port0".*${uuid}.*"virtual"`));
  });
});
