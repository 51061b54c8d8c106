/** The two traps of an upgrade, on real servers of two releases. It needs OVNHA_LAB_UPGRADE; see LAB.md. */
import { expect, test } from "vitest";
import { newerFolder } from "../../src/lab/machine.ts";
import type { Server } from "../../src/lab/server.ts";
import { installNewer, keepSchema } from "../../src/lab/trials/upgrade.ts";
import { canLab, type Lab, startLab } from "../../src/lab.ts";
import { waitFor } from "../../src/wait-for.ts";

const isSkipped = newerFolder() === undefined || !canLab();

async function meet(): Promise<Lab> {
  const lab = await startLab({ onLine: console.log });
  await lab.operator.meet(lab.member("m1"));
  return lab;
}

async function said(lab: Lab, words: string): Promise<string> {
  const { code, output } = await lab.operator.ovnha(words.split(" "));
  return `${code}: ${output.replace(/\s+/g, " ")}`;
}

/** Makes the old member miss a write, and ends the leader. */
async function deadlock(lab: Lab, leader: Server, old: Server): Promise<void> {
  await old.service("stop");
  await lab.moreWrites(2);
  await leader.service("crash");
  await old.service("start");
  await waitFor(async () => (await old.control("cluster/status", old.database)).includes("Role: candidate"), {
    what: "an election",
  });
}

test.skipIf(isSkipped).each(["recover", "upgrade"])("%s ends the deadlock of two releases", async (remedy) => {
  await using lab = await meet();
  const leader = await waitFor(() => lab.leader("nb"), { what: "a leader" });
  const [newer, old] = lab.servers("nb").filter(({ host }) => host !== leader.host) as [Server, Server];
  for (const host of lab.members) await keepSchema(host);
  await installNewer(newer.host);
  await lab.operator.must("restart", newer.host.name, "--db", "nb", "--yes");
  if (remedy === "recover") {
    const gate = ({ host }: Server): Promise<string> => said(lab, `gate ${host.name} --db nb --no-reboot`);
    expect(await gate(old)).toMatch(/^0: open/);
    expect(await gate(leader)).toMatch(/^1: shut.*MIXED_RELEASES/);
  }
  await deadlock(lab, leader, old);
  expect(await said(lab, "doctor --db nb")).toMatch(/^2: .*election-deadlock/);
  expect(await lab.leader("nb")).toBeUndefined();
  if (remedy === "recover") await lab.operator.must("recover", "--yes");
  else await installNewer(old.host).then(() => old.service("restart"));
  await lab.moreWrites(2);
  // The remedy of the gate must work beside mixed releases.
  if (remedy === "recover") await lab.operator.must("drill", "--db", "nb", "--yes");
});

test.skipIf(isSkipped)("an early conversion is announced, and afterwards the older members are upgraded", async () => {
  await using lab = await meet();
  const [first, ...others] = lab.members;
  await installNewer(first!);
  // Outside of an assignment, the option never reaches ovn-ctl.
  await first!.run("sh", "-c", "echo --db-cluster-schema-upgrade=no >>/etc/default/ovn-central");
  expect(await said(lab, "gate m1")).toMatch(/^1: shut.*EARLY_CONVERSION.*m[23], m[23] would crash/);
  expect(await said(lab, "gate m1 --accept early-conversion")).toMatch(/^0: open.*accepted/);
  expect(await said(lab, "doctor")).toMatch(/^1: .*m[23], m[23] would crash.*--db-cluster-schema-upgrade=no/);
  expect(await said(lab, "convert --yes")).toMatch(/^1: .*SCHEMAS_DIFFER/);
  await first!.service("restart", "ovn-central");
  for (const server of [...lab.servers("nb", others), ...lab.servers("sb", others)])
    await waitFor(
      async () => /failed/.test(await server.host.run("sh", "-c", `systemctl is-active ${server.unit}; :`)),
      {
        what: "the older servers to give up",
      },
    );
  const after = await said(lab, "doctor");
  expect(after).toMatch(
    /^2: .*assertion txn_json.*Upgrade Open vSwitch on m[23] and m[23].*What to do: upgrade m[23] and m[23] first/,
  );
  expect(after).not.toMatch(/start m[23], m[23].*upgrade m[23] and m[23] first/);
  for (const host of others) await installNewer(host);
  await lab.operator.must("recover", "--yes");
  await lab.moreWrites(2);
});

test.skipIf(isSkipped)("recover does not start a member that would end the older ones", async () => {
  await using lab = await meet();
  const leader = await waitFor(() => lab.leader("nb"), { what: "a leader" });
  const stopped = lab.servers("nb").find(({ host }) => host !== leader.host) as Server;
  await installNewer(stopped.host);
  await stopped.service("stop");
  expect(await said(lab, "recover --yes")).toMatch(
    /^[13]: .*crashes on schema conversions.*--db-cluster-schema-upgrade=no/,
  );
  expect(stopped.pid()).toBeUndefined();
  await keepSchema(stopped.host);
  await stopped.service("start");
  await lab.connected(lab.members, ["nb"]);
  await lab.moreWrites(2);
});
