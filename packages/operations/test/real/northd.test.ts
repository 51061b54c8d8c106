/** The fence, the probes and the checks before a resume, with real servers and real instances of ovn-northd. */
import { mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { observe } from "@ovnha/cluster";
import { openSession } from "@ovnha/client";
import { realOvs, runCommand, startProcess, waitFor } from "@ovnha/testkit";
import { fault, startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, it, onTestFinished } from "vitest";
import { Fence } from "../../src/execute/edge/fence.ts";
import { execute, planRestart } from "../../src/index.ts";
import { instancesOf } from "../../src/northd/state.ts";
import { resumeStep } from "../../src/northd/steps.ts";
import { step } from "../../src/plan/step.ts";
import { contextOf } from "../../src/steps/context.ts";
import { proofSteps } from "../../src/steps/proof.ts";
import { PROBE_SCRIPT } from "../../src/survey/edge/northbounds.ts";
import { placesOf } from "../../src/survey/edge/places.ts";
import { surveySite } from "../../src/survey/edge/survey-site.ts";
import { runSteps } from "../support/proof.ts";

/** m1 serves an empty Northbound, which the standby on m2 reads. The instance on m3 reads the real one, and is active. */
async function misledStandby() {
  const lab = await startLoopback({ switches: 12 });
  onTestFinished(() => lab[Symbol.asyncDispose]());
  await fault(lab, "second-bootstrap", "m1", ["nb"]);
  await lab.server("m1").transact([{ op: "insert", table: "NB_Global", row: {} }]);
  await lab.write();
  const remotes = (key: "nb" | "sb", members = lab.members) =>
    members.map((name) => lab.server(name, key).remote).join();
  const start = (member: string, northbound: readonly string[]) => {
    const folder = dirname(lab.server(member).run);
    mkdirSync(folder, { recursive: true });
    const options = ["--pidfile", `--ovnnb-db=${remotes("nb", northbound)}`, `--ovnsb-db=${remotes("sb")}`];
    const child = startProcess("env", [`OVN_RUNDIR=${folder}`, "ovn-northd", ...options], join(folder, "northd.out"));
    onTestFinished(() => void child.kill("SIGKILL"));
    const ask = (command: string) =>
      runCommand("ovs-appctl", ["-t", join(folder, `ovn-northd.${child.pid}.ctl`), command]);
    const says = (command: string, text: RegExp) =>
      waitFor(async () => text.test(await ask(command)), { what: `${text} from ${member}`, deadlineMs: 60_000 });
    return { ask, says };
  };
  const bindings = async () => {
    const [result] = await (await lab.leader("sb")).transact([
      { op: "select", table: "Port_Binding", where: [], columns: ["_uuid"] },
    ]);
    return (result?.rows ?? []).map((row) => String(row["_uuid"])).sort();
  };
  const good = start("m3", ["m2", "m3"]);
  await runCommand("ovn-nbctl", [`--db=${remotes("nb", ["m2", "m3"])}`, "--wait=sb", "sync"], 60_000);
  const original = await bindings();
  expect(original).toHaveLength(12);
  const bad = start("m2", ["m1"]);
  await bad.says("memory/show", /Northbound:\d+ .*Southbound:\d+/);
  /** Two answers show that the standby has sent whatever it would write, and a later write shows that this has been applied. */
  const expectKept = async () => {
    for (const _ of [1, 2]) await bad.ask("status");
    await lab.write("sb");
    expect(await bindings()).toEqual(original);
  };
  const erased = () =>
    waitFor(async () => (await bindings()).length === 0, { what: "the erasure", deadlineMs: 60_000 });
  return { lab, good, bad, expectKept, erased };
}

describe.skipIf(realOvs() === "skip")("ovn-northd", { timeout: 180_000 }, () => {
  it("cannot write behind the fence, even after another client has stolen the lock, or a server has restarted", async () => {
    const { lab, good, expectKept, erased } = await misledStandby();
    const { host } = await lab.leader("sb");
    await using partial = new Fence(
      placesOf(lab.site, undefined, undefined),
      lab.members.filter((name) => name !== host.name),
    );
    await expect(partial.ready(1_000)).rejects.toMatchObject({ code: "REFUSED" });
    await partial.release();
    await using fence = new Fence(placesOf(lab.site, undefined, undefined), lab.members);
    await fence.ready();
    await good.ask("pause");
    const leader = await lab.leader("sb");
    for (const _ of [1, 2]) {
      await using thief = openSession(leader.remote);
      const notifications = thief.notifications();
      await thief.call("steal", ["ovn_northd"]);
      expect((await notifications.next()).value).toMatchObject({ method: "stolen" });
    }
    await expectKept();
    await leader.kill();
    await waitFor(() => !fence.holds(leader.host.name), { what: "the connection to end" });
    await lab.leader("sb");
    await leader.service("start");
    await waitFor(() => fence.holds(leader.host.name), { what: "the fence" });
    await expectKept();
    await fence.release();
    await erased();
  });

  it("does not write the rows of a stopped Northbound to a Southbound that starts later", async () => {
    const { lab, good, bad, expectKept } = await misledStandby();
    await fault(lab, "power-cut", "m1", ["sb"]);
    await good.ask("pause");
    await lab.server("m1").service("stop");
    for (const server of lab.servers("sb")) await server.service("start");
    await bad.says("status", /active/);
    await expectKept();
  });

  it("is resumed by any plan only once its empty Northbound has stopped, and then also without a connection", async () => {
    const { lab, good, bad, expectKept } = await misledStandby();
    for (const instance of [bad, good]) {
      await instance.ask("pause");
      await instance.says("status", /paused/);
    }
    const { site } = lab;
    const { hosts } = await surveySite(site, { workFolder: join(lab.folder, "work") });
    expect(hosts.northdCaches).toEqual({ m2: "other", m3: "own" });
    const steps = [
      resumeStep(
        contextOf(site, hosts, 1),
        instancesOf(site, hosts).filter(({ name }) => name === "m2"),
      ),
    ];
    expect(await runSteps(site, steps)).toMatchObject({ shortfalls: [{ code: "NORTHD_DOWN" }] });
    expect(await bad.ask("status")).toContain("paused");
    await lab.server("m1").service("stop");
    expect((await runSteps(site, steps)).shortfalls).toBeUndefined();
    await bad.says("status", /active/);
    await expectKept();
  });

  it("gets no Southbound election from a restart of only that database", async () => {
    const { lab } = await misledStandby();
    const { site } = lab;
    const pids = () => lab.servers("sb").map((server) => server.pid());
    const before = pids();
    const result = await execute(planRestart(site, await observe(site, { databases: ["sb"] })), { site });
    expect(result).toMatchObject({ outcome: "stopped", repair: expect.stringContaining("ovnha recover") });
    expect(pids()).toEqual(before);
  });

  it("is reported if it erases Southbound during a plan, even if the bindings are back at the end", async () => {
    const { lab, good, bad, erased } = await misledStandby();
    const [first, second, ...rest] = proofSteps(lab.site, { members: { nb: ["m2", "m3"], sb: lab.members } });
    const confirm = async () => {
      await good.ask("pause");
      await erased();
      await bad.ask("pause");
      await good.ask("resume");
      return true;
    };
    const steps = [first!, second!, step({ id: "gate", phase: "change", title: "Wait" }), ...rest];
    expect(await runSteps(lab.site, steps, { confirm })).toMatchObject({
      outcome: "done",
      shortfalls: [{ code: "SOUTHBOUND_ERASED" }],
    });
  });

  it.each([false, true])(
    "can be misled by a server that answers, but not by a frozen or dead one (TLS: %s)",
    async (tls) => {
      await using lab = await startLoopback({ members: 1, databases: ["nb"], tls });
      const probe = async () =>
        (
          await runCommand("sh", ["-c", PROBE_SCRIPT, "ovnha", ...lab.server("m1").siteRemote.split(":").slice(1)])
        ).trim();
      expect(await probe()).toBe("answers");
      for (const name of ["hung", "dead"] as const) {
        await fault(lab, name);
        expect(await probe()).toBe("nothing");
      }
    },
  );
});
