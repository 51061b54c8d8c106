/** Faults of a real ovn-northd that show only over time, or that look like another one. */
import { mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readSite } from "@ovnha/cluster";
import { examine, prepareRecovery, stateFolder } from "@ovnha/operations";
import { realOvs, runCommand, temporaryFolder, waitFor } from "@ovnha/testkit";
import { startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { SCENES } from "../advice/scenes.ts";
import { parsed, runWith, watchUntil } from "../support/terminal.ts";
import { OvnSite } from "./ovn-site.ts";

const logOf = (site: OvnSite, member: string): string => readFileSync(site.at(member, "ovn-northd.log"), "utf8");
const countOf = (text: string, part: string): number => text.split(part).length - 1;

/** Expects that a program, doctor, watch and recover report this notice. Returns what recover prints. */
async function allReport(site: OvnSite, code: string): Promise<string> {
  const [examined, doctor, recover] = await Promise.all([
    readSite(site.path).then(examine),
    site.judge("doctor"),
    site.ovnha("recover", "--dry-run"),
    watchUntil(` ${code}: `, {}, "--site", site.path),
  ]);
  for (const { notices } of [examined, doctor]) expect(notices).toMatchObject([{ code }]);
  expect(recover.out).toContain(`${code}: `);
  return recover.out.replaceAll(/\s+/g, " ");
}

describe.skipIf(realOvs() === "skip")("one examination", { timeout: 240_000 }, () => {
  test("of an ovn-northd that is dead", async () => {
    const site = await OvnSite.start(3);
    await site.stop("m1 northd");
    await allReport(site, "northd-down");
    const held = await site.ovnha("gate", "m2", "--hold", "--wait", "--no-reboot");
    expect(held.code, held.out + held.err).toBe(0);
    expect((await site.ovnha("metrics")).out).toContain('ovn_notice{code="northd-down",severity="critical"} 1');
  });

  test("of an ovn-northd that lacks the address of the leader, which no reset repairs", async () => {
    const site = await OvnSite.start(3);
    const { verdict } = await examine(await readSite(site.path), { depth: "databases", samples: 1 });
    const followers = site.names.filter((name) => name !== verdict.databases[0]?.leader?.member);
    await site.startNorthd("m1", { nb: followers.map((name) => `unix:${site.at(name, "nb.sock")}`).join(",") });
    await waitFor(() => countOf(logOf(site, "m1"), "is not cluster leader") > 4, {
      what: "two rounds",
      deadlineMs: 60_000,
    });
    await site.startNorthd("m2");
    const said = await allReport(site, "northd-cut-off");
    expect(said).toContain("the addresses of all members");
    expect(said).not.toContain("reset");
  });

  test("of a lock that is stolen again and again", async () => {
    const site = await OvnSite.start(3);
    // On its way to the leader, ovn-northd can get and lose the lock of each follower.
    const { length } = logOf(site, "m1");
    const countSinceStart = (part: string): number => countOf(logOf(site, "m1").slice(length), part);
    for (let thefts = 1; thefts <= 4; thefts++) {
      site.run("thief", ["ovsdb-client", "steal", site.sockets("sb"), "ovn_northd"]);
      await waitFor(() => countSinceStart("lock lost") >= thefts, { what: "a theft" });
      await site.stop("thief");
      await waitFor(() => countSinceStart("lock acquired") >= thefts, { what: "the lock" });
    }
    await allReport(site, "northd-loses-lock");
  });

  test("of an ovn-northd that crashes at each start", async () => {
    const site = await OvnSite.start(3);
    await site.stop("m1 northd");
    rmSync(site.at("m1", "ovn-northd.log"));
    const options = ["--pidfile=/nonexistent/northd.pid", `--log-file=${site.at("m1", "ovn-northd.log")}`];
    const start = () => runCommand("env", [`OVN_RUNDIR=${join(site.folder, "m1")}`, "ovn-northd", ...options]);
    await expect(start()).rejects.toThrow();
    expect((await site.judge("status")).notices).toMatchObject([
      { code: "northd-down", text: expect.stringContaining("/nonexistent/northd.pid") },
    ]);
    await expect(start()).rejects.toThrow();
    expect(await allReport(site, "northd-crashes")).toContain("has exited");
  });

  test("of an ovn-northd that works on another host", async () => {
    const site = await OvnSite.start(3);
    const pid = readFileSync(site.at("m1", "ovn-northd.pid"), "utf8").trim();
    await runCommand("ovs-appctl", ["-t", site.at("m1", `ovn-northd.${pid}.ctl`), "exit"]);
    await waitFor(async () => (await site.judge("status")).code === 2, { what: "northd-down" });
    mkdirSync(join(site.folder, "other"));
    await site.startNorthd("other");
    const isSeen = async (): Promise<boolean> => {
      await site.nbctl("--wait=sb", "sync");
      return (await site.judge("status")).code === 0;
    };
    await waitFor(isSeen, { what: "a change after the end of the other instance" });
    expect(await site.judge("doctor")).toMatchObject({ code: 0, notices: [{ code: "northd-elsewhere" }] });
    expect((await site.ovnha("recover", "--dry-run")).code).toBe(0);
    expect((await site.ovnha("metrics")).out).not.toContain("\novn_northd_up 0");

    await site.stop("other northd");
    await site.nbctl("set", "NB_Global", ".", "nb_cfg=1000");
    expect(await site.judge("status")).toMatchObject({ code: 2, notices: [{ code: "northd-down" }] });
  });

  test("spares for a program the cluster that an operator has accepted", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const ovnha = (...args: string[]) => runWith({ environment: { ...lab.environment } }, ...args, "--site", lab.path);
    await SCENES["all disks are wiped"].make(lab, async (...args) => (await ovnha(...args)).code);
    const site = await readSite(lab.path);
    const rebuilt = async (folder: string) =>
      (await prepareRecovery(site, { stateFolder: folder, variationsMax: 2 })).plan.rebuilt;
    expect(await rebuilt(temporaryFolder())).toEqual(["OVN_Northbound"]);

    const accept = async () =>
      parsed((await ovnha("doctor", "--accept", "content-lost", "--json")).out)["health"] === "ok";
    await waitFor(accept, { what: "the new cluster", deadlineMs: 60_000 });
    expect(await rebuilt(stateFolder(site, lab.environment))).toEqual([]);
    // The members record the acceptance too, so a program without saved state also keeps the cluster.
    expect(await rebuilt(temporaryFolder())).toEqual([]);
  });
});
