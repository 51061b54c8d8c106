/** `npm start`: a cluster survives the loss of its leader, is destroyed by careless restarts, and is brought back. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { assess, type DatabaseVerdict, watch } from "@ovnha/ovsdb/cluster";
import { openNorthbound } from "@ovnha/ovsdb/ovn";
import { simulatorPage } from "@ovnha/ovsdb/simulator";
import { inLab, type Lab, OVNHA_COMMAND, WAIT_MS, ovnha, Writer } from "@ovnha/ovsdb/examples";

const about = `Kills a cluster's leader while a client is writing, wipes two of three disks,
and repairs the cluster with "ovnha recover". The demo takes about a minute.`;

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

void inLab({ name: "start", about }, async (lab) => {
  console.log("This demo breaks a temporary OVN database cluster, and then recovers it.\n");
  console.log("Three members replicate the Northbound database with Raft, all on this machine.");
  console.log("Every write needs a quorum of two members. A client keeps adding logical");
  console.log("switches, so that we can check whether any write is lost.");
  await using db = await openNorthbound(lab.connection());
  await using writer = new Writer(db);
  await writer.goesOn();
  await takeBackup(lab);
  await show(lab, "status");
  await killLeader(lab, writer);
  // Operations examine the hosts with the tools of Linux.
  if (process.platform === "linux") await wipeAndRecover(lab, writer);
  else console.log("\nSkipping steps 2 and 3 (wipe two disks, then recover), which need Linux.");
  writePage();
  console.log(`\nNext, break a cluster yourself: ${OVNHA_COMMAND} sandbox`);
});

/** Without a backup, `ovnha status` would advise taking one. */
async function takeBackup({ site, folder }: Lab): Promise<void> {
  await using command = ovnha(["backup", "take"], "pipe", {
    OVNHA_SITE: site.path,
    XDG_STATE_HOME: folder,
    OVNHA_PROGRESS: "off",
  });
  if ((await command.exitCode) !== 0) throw new Error("ovnha backup take failed");
}

async function killLeader(lab: Lab, writer: Writer): Promise<void> {
  const killed = await lab.leader();
  console.log(`\n1. Failover: we kill the leader, ${killed}.\n`);
  await lab.act("kill", killed);
  const pauseMs = await writer.goesOn();
  console.log(`   ${await lab.leader()} is the new leader. The client resumed writing after ${seconds(pauseMs)}.`);
  await lab.act("start", killed);
  await countLosses(lab, writer);
}

async function wipeAndRecover(lab: Lab, writer: Writer): Promise<void> {
  const survivor = await lab.leader();
  const wiped = lab.members.filter((name) => name !== survivor);
  console.log(`\n2. Outage: we wipe the disks of ${wiped.join(" and ")}, as a faulty boot script`);
  console.log("   might. Both restart with new server IDs. Their old IDs still count as");
  console.log("   cluster members, but can never vote again.");
  for (const name of wiped) await lab.act("wipe", name);
  for (const name of wiped) await lab.act("start", name);
  await untilLeaderless(lab);
  console.log(`\n   The data survives on ${survivor}, which sends a copy to a member that asks to`);
  console.log("   rejoin. A wiped member can thus have data again, and the recovery may use it.");
  console.log("\n3. Recovery: the cluster cannot regain its quorum by itself, so we repair it.");
  if ((await show(lab, "recover", "--yes")) !== 0) throw new Error("ovnha recover failed; see its output above");
  console.log(`\n   The client reconnected by itself, and resumed writing after ${seconds(await writer.goesOn())}.`);
  await countLosses(lab, writer);
}

async function untilLeaderless({ site }: Lab): Promise<void> {
  await using updates = watch(site, { signal: AbortSignal.timeout(WAIT_MS) });
  for await (const { observation } of updates) {
    const [{ leader, quorum }] = assess(observation).databases as [DatabaseVerdict];
    if (leader !== undefined) continue;
    console.log(
      `\n   The cluster has lost its quorum: it needs votes from ${quorum.needed} of ${quorum.configured} server IDs.`,
    );
    console.log("   With no leader, the client cannot write.");
    return;
  }
  throw new Error(`the demo expected a quorum loss, but the cluster still has a leader after ${seconds(WAIT_MS)}`);
}

async function countLosses(lab: Lab, writer: Writer): Promise<void> {
  const acknowledged = [...writer.acknowledged];
  const there = await lab.switches();
  const lost = acknowledged.filter((name) => !there.has(name)).length;
  console.log(`   Writes so far: ${acknowledged.length} acknowledged, ${lost} lost.`);
  if (lost > 0) process.exitCode = 1;
}

/** Runs a command on the sandbox, and returns its exit code. What ovnha remembers is removed with the folder of the lab. */
async function show({ site, folder }: Lab, ...args: readonly string[]): Promise<number | null> {
  console.log(`\n$ ovnha ${args.join(" ")}`);
  await using command = ovnha(args, "wrap", { OVNHA_SITE: site.path, XDG_STATE_HOME: folder });
  return await command.exitCode;
}

function writePage(): void {
  const file = join(mkdtempSync(join(tmpdir(), "ovnha-story-")), "simulator.html");
  writeFileSync(file, simulatorPage());
  console.log("\n4. Prevention: to see which restarts are safe, open the simulator in a browser:\n");
  console.log(`   ${pathToFileURL(file)}`);
}
