/** Hosts return with the files that they had before a rebuild without them. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { execute, prepareRecovery } from "@ovnha/operations";
import { realOvs, waitFor } from "@ovnha/testkit";
import { fault, type Loopback, writesOn } from "@ovnha/testkit/loopback";
import { describe, expect, it } from "vitest";
import { ctl, doctor } from "../../reports/support.ts";
import { addSets, expectRun, expectTranslation, startInUse, startWriter, type Writer } from "./under-load.ts";

const AWAY = ["m1", "m2"];

/** Rebuilds both databases on m3 while the other hosts are off, and lets a client write there. The hosts then return. */
async function rebuiltAlone(): Promise<{ lab: Loopback; writer: Writer }> {
  const lab = await startInUse();
  await ctl(lab, "sb", "chassis-add", "chassis", "geneve", "192.0.2.1");
  for (const key of lab.keys) await lab.writeToAll(key);
  for (const member of AWAY) await fault(lab, "dead", member);
  const ssh = '#!/bin/sh\necho "ssh: connect to host m1 port 22: No route to host" >&2; exit 255\n';
  writeFileSync(join(lab.folder, "ssh"), ssh, { mode: 0o700 });
  Object.assign(lab.environment, { PATH: `${lab.folder}:${process.env["PATH"]}` });
  const whole = readFileSync(lab.path, "utf8");
  const site = JSON.parse(whole) as { members: { name: string }[] };
  const members = site.members.map((member) =>
    AWAY.includes(member.name) ? { ...member, ssh: `root@${member.name}.invalid` } : member,
  );
  writeFileSync(lab.path, JSON.stringify({ ...site, members }));
  expect(await expectRun(lab, "recover --yes --stopped m1 --stopped m2", 1)).toContain("again to add it");
  writeFileSync(lab.path, whole);
  await expectTranslation(lab, "alone");
  return { lab, writer: startWriter(lab.server("m3"), "since") };
}

async function expectWhole(lab: Loopback, writer: Writer): Promise<void> {
  await writer.stop();
  for (const key of lab.keys) await lab.writeToAll(key);
  expect(writer.acknowledged).not.toEqual([]);
  for (const server of lab.servers("nb"))
    expect(await writesOn(server)).toEqual(expect.arrayContaining([...writer.acknowledged, ...lab.acknowledged.nb]));
  await expectTranslation(lab, "whole");
}

describe.skipIf(realOvs() === "skip")("members that were left out of a rebuild", { timeout: 300_000 }, () => {
  it("are added without a flag, and doctor does not suspect the server that works", async () => {
    const { lab, writer } = await rebuiltAlone();
    await lab.server("m1").service("start");
    await waitFor(async () => (await lab.server("m3").status()).includes("<-"), { what: "a link from m1" });
    const { code, said } = await doctor(lab);
    expect(said, said).toContain("a split brain has left members in different clusters (m1");
    expect(code).toBe(2);
    expect(said).not.toMatch(/split-suspect|Keep clients away/);
    expect(await expectRun(lab, "recover --yes", 0)).toMatch(/m1, m2: database file predates .* Loses nothing/);
    await expectWhole(lab, writer);
  });

  it("are left to a person once they have taken a write, and the first advice keeps the present cluster", async () => {
    const { lab, writer } = await rebuiltAlone();
    await Promise.all(AWAY.map((member) => lab.server(member).join()));
    // An election adds an entry to the old log, but no rows.
    const { plan } = await prepareRecovery(lab.site, { stateFolder: join(lab.folder, "state"), variationsMax: 1 });
    expect([plan.questions, plan.losses]).toEqual([[], []]);
    await addSets(lab.server("m1"), "late", 1);
    expect(await execute(plan, { site: lab.site, takesBack: true })).toMatchObject({
      step: "stop-accidental",
      isOutdated: true,
      remedy: expect.not.stringMatching(/\bresume\b/),
    });
    const said = await expectRun(lab, "recover --yes", 1);
    expect(said).toMatch(/A Cluster \w+, in service on m3 .* 1\. Keep A\. You lose 1 row of B: Address_Set late_0/);
    await expectRun(lab, "recover --yes --accept second-cluster", 0);
    await expectWhole(lab, writer);
  });
});
