/** Public reports in which both clusters are healthy and ovn-northd does not translate Northbound. */
import { observe } from "@ovnha/cluster";
import { Examiner } from "@ovnha/operations";
import { realOvs, waitFor } from "@ovnha/testkit";
import type { Loopback } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { control, ctl, doctor, end, linesOf, logs, startNorthd, startOvn } from "./support.ts";

/** While a leader is new, doctor only asks to be run again in half a minute. */
async function untilLeadersAreOld(lab: Loopback): Promise<void> {
  for (const key of ["nb", "sb"] as const) {
    const isOld = async (): Promise<boolean> =>
      Number(/Last Election won: (\d+) ms/.exec(await (await lab.leader(key)).status())?.[1]) >= 30_000;
    await waitFor(isOld, { what: "a leader of half a minute", pauseMs: () => 1_000 });
  }
}

describe.skipIf(realOvs() === "skip")("reports about ovn-northd", { timeout: 240_000 }, () => {
  // https://github.com/openshift/cluster-network-operator/pull/631
  test("a frozen ovn-northd keeps the lock, because no probe ends its connection", async () => {
    const lab = await startOvn();
    // Unix sockets have no probe, as a listener with inactivity_probe=0 has none.
    const sockets = lab
      .servers("sb")
      .map(({ run }) => `unix:${run}.sock`)
      .join(",");
    const holder = startNorthd(lab, "m1", undefined, sockets);
    await ctl(lab, "nb", "--wait=sb", "sync");
    await logs(startNorthd(lab, "m2", undefined, sockets).log, /ovnsb_db.sock: connected/);
    holder.child.kill("SIGSTOP");
    await ctl(lab, "nb", "ls-add", "waiting");

    const { code, said } = await doctor(lab);
    expect(code).not.toBe(0);
    expect(said).toMatch(/northd-hung: [^.]* on m1/);
    expect(said).toContain(`kill -CONT ${holder.child.pid}`);

    holder.child.kill("SIGCONT");
    await ctl(lab, "nb", "--wait=sb", "sync");
    expect((await doctor(lab)).said).not.toMatch(/northd-/);
  });

  // https://github.com/mulgadc/spinifex/pull/466
  test("each ovn-northd knows only its own member, and the two leaders are on different hosts", async () => {
    const lab = await startOvn();
    const single = lab.members.map((name) =>
      startNorthd(lab, name, lab.server(name).remote, lab.server(name, "sb").remote),
    );
    await ctl(lab, "nb", "--wait=sb", "sync");
    const before = await lab.leader("nb");
    await control(before, "cluster/failure-test", "transfer-leadership");
    await waitFor(async () => (await lab.leader("nb")) !== before, { what: "another leader of Northbound" });
    await ctl(lab, "nb", "ls-add", "waiting");

    await untilLeadersAreOld(lab);
    const { code, said } = await doctor(lab);
    expect(await ctl(lab, "sb", "list", "Datapath_Binding")).not.toContain("waiting");
    expect(code).not.toBe(0);
    expect(said).toMatch(/northd-cut-off.*addresses of all members/);

    for (const { child } of single) await end(child);
    for (const name of lab.members) startNorthd(lab, name);
    await ctl(lab, "nb", "--wait=sb", "sync");
    expect((await doctor(lab)).said).not.toMatch(/northd-/);
  });

  test("ovn-northd is not blamed for an election that begins after the servers were observed", async () => {
    const lab = await startOvn();
    const { log } = startNorthd(lab, "m1");
    await ctl(lab, "nb", "--wait=sb", "sync");
    await untilLeadersAreOld(lab);
    const observation = await observe(lab.site);

    // Without Raft messages the election cannot end, so ovn-northd stays disconnected during the examination.
    for (const server of lab.servers("nb")) await control(server, "cluster/failure-test", "stop-raft-rpc");
    await logs(log, /disconnected from cluster/, linesOf(log, /disconnected from cluster/) + 1);

    using examiner = new Examiner(lab.site, { depth: "glance" });
    const { notices } = await examiner.judge(observation);
    expect(notices.filter(({ code }) => code.startsWith("northd-"))).toEqual([]);
  });
});
