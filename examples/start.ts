/** `npm start`: a cluster survives the loss of its leader, is destroyed by careless restarts, and is brought back. */
import { mkdtempSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { assess, type DatabaseVerdict, watch } from "@ovnha/ovsdb/cluster";
import { openNorthbound } from "@ovnha/ovsdb/ovn";
import { simulatorPage } from "@ovnha/ovsdb/simulator";
import { inLab, type Lab, OVNHA_COMMAND, WAIT_MS, ovnha, Writer } from "@ovnha/ovsdb/examples";

const about = `Kills the leader of a cluster while a client writes, wipes two of its three
disks, and repairs it with "ovnha recover". It takes about a minute.`;

const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;

void inLab({ name: "start", about }, async (lab) => {
  console.log("Three masters hold the Northbound database of OVN. Two of them must agree, or");
  console.log("the network cannot change. Here they run on this machine, and a client adds");
  console.log("switches all the time.");
  await using db = await openNorthbound(lab.connection());
  await using writer = new Writer(db);
  await writer.goesOn();
  await show(lab, "status");
  await killLeader(lab, writer);
  // Operations examine the hosts with the tools of Linux.
  if (process.platform === "linux") await wipeAndRecover(lab, writer);
  else console.log("\nOn Linux, two disks are now wiped, and ovnha recover repairs the cluster.");
  writePage();
  console.log(`\nBreak a cluster yourself:  ${OVNHA_COMMAND} sandbox`);
});

async function killLeader(lab: Lab, writer: Writer): Promise<void> {
  const killed = await lab.leader();
  console.log(`\n1. The leader, ${killed}, is killed.\n`);
  await lab.act("kill", killed);
  const pauseMs = await writer.goesOn();
  console.log(`   ${await lab.leader()} took over. The client followed it, after ${seconds(pauseMs)} without writes.`);
  await lab.act("start", killed);
  await countLosses(lab, writer);
}

async function wipeAndRecover(lab: Lab, writer: Writer): Promise<void> {
  const survivor = await lab.leader();
  const wiped = lab.members.filter((name) => name !== survivor);
  console.log(`\n2. An operator restarts ${wiped.join(" and ")}, and does not wait between them.`);
  console.log("   At boot, a script overwrites their database folders. They return as new");
  console.log("   servers, and their old ids remain as ghosts that count but never vote.");
  for (const name of wiped) await lab.act("wipe", name);
  for (const name of wiped) await lab.act("start", name);
  await untilLeaderless(lab);
  console.log("\n3. This cluster never heals without help. One command repairs it.");
  if ((await show(lab, "recover", "--yes")) !== 0) throw new Error("the recovery failed");
  console.log(`\n   The same client writes again, after ${seconds(await writer.goesOn())} without writes.`);
  await countLosses(lab, writer);
}

async function untilLeaderless({ site }: Lab): Promise<void> {
  await using updates = watch(site, { signal: AbortSignal.timeout(WAIT_MS) });
  for await (const { observation } of updates) {
    const [{ leader, quorum }] = assess(observation).databases as [DatabaseVerdict];
    if (leader !== undefined) continue;
    console.log(
      `\n   No member leads: ${quorum.needed} of ${quorum.configured} ids must agree. The client cannot write.`,
    );
    return;
  }
  throw new Error(`a member still leads after ${seconds(WAIT_MS)}`);
}

async function countLosses(lab: Lab, writer: Writer): Promise<void> {
  const acknowledged = [...writer.acknowledged];
  const there = await lab.switches();
  const lost = acknowledged.filter((name) => !there.has(name)).length;
  console.log(`   ${acknowledged.length} writes were acknowledged, and ${lost} of them are missing.`);
  if (lost > 0) process.exitCode = 1;
}

/** Runs a command on the sandbox, and returns its exit code. What ovnha remembers is removed with the folder of the lab. */
async function show({ site, folder }: Lab, ...args: readonly string[]): Promise<number | null> {
  console.log(`\n$ ovnha ${args.join(" ")}`);
  await using command = ovnha(args, "inherit", { OVNHA_SITE: site.path, XDG_STATE_HOME: folder });
  return await command.exitCode;
}

function writePage(): void {
  const file = join(mkdtempSync(join(tmpdir(), "ovnha-story-")), "simulator.html");
  writeFileSync(file, simulatorPage());
  console.log("\n4. Which restarts are safe? Try them in the simulator. Open this in a browser:\n");
  console.log(`   ${pathToFileURL(file)}`);
}
