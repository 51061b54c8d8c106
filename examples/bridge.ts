/** How does a program add a bridge and a port to Open vSwitch, and follow the counters? */
import { openVSwitch } from "@ovnha/ovsdb/vswitch";
import { inFolder, WAIT_MS, startOwnSwitch } from "@ovnha/ovsdb/examples";

const about = `Adds a bridge and a port to a temporary switch, and prints the port's counters.
It starts an ovs-vswitchd with dummy devices, or a mock if none is installed.`;

void inFolder({ about }, async (folder) => {
  await using ovs = await startOwnSwitch(folder);
  console.log(`The switch is ${ovs.description}.`);
  // Without `remote`, this would open the Open vSwitch of this machine.
  await using db = await openVSwitch({ remote: ovs.remote });

  await db.transact((tx) => {
    const port = tx.insert("Port", { name: "vm1", interfaces: [tx.insert("Interface", { name: "vm1" })] });
    const bridge = tx.insert("Bridge", { name: "br0", ports: [port] });
    tx.where("Open_vSwitch", true)
      .mutate((row) => row.bridges.insert(bridge))
      .expect(1);
  });
  await db.waitForVswitchd({ interfaces: ["vm1"] });
  console.log("Added port vm1 to bridge br0. ovs-vswitchd updates the counters every 5 s.");

  await using replica = await db.replicate({ Interface: { columns: ["statistics"], where: { name: "vm1" } } });
  let before = 0n;
  for (const frameBytes of [64, 1_500]) {
    await ovs.receive("vm1", frameBytes);
    const { statistics } = await replica.Interface.until((row) => (row.statistics.get("rx_bytes") ?? 0n) > before, {
      timeoutMs: WAIT_MS,
    });
    const bytes = statistics.get("rx_bytes") ?? 0n;
    console.log(`vm1: rx_packets ${statistics.get("rx_packets")}, rx_bytes ${bytes} (+${bytes - before})`);
    before = bytes;
  }
});
