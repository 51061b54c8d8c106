/** Follows "Convert a standalone database to a cluster" in docs/operate/maintenance.md. */
import { writeFileSync } from "node:fs";
import { type Lab, writeStartOptions } from "../lab.ts";
import { KEYS } from "../server.ts";
import type { Trial } from "./trial.ts";

const UNITS = ["ovn-central", "ovn-northd", "ovn-ovsdb-server-nb", "ovn-ovsdb-server-sb"];
const FILES = ["ovnnb_db.db", "ovnsb_db.db"];

/** Leaves the site's rows in standalone servers on m1. The other hosts get the empty databases of a new installation. */
async function makeStandalone(lab: Lab): Promise<void> {
  const m1 = lab.member("m1");
  // Without a writer, m1's files have every acknowledged write when the servers stop.
  await lab.chassis.filter("tcp sport 6641 drop");
  await m1.run("ovn-nbctl", "--no-leader-only", "--timeout=60", "--wait=hv", "sync");
  await Promise.all(lab.members.map((host) => host.service("stop", ...UNITS)));
  for (const host of lab.members) {
    for (const file of Object.values(host.databaseFiles)) {
      await host.run("mv", file, "/root/clustered.db");
      if (host === m1) await host.run("ovsdb-tool", "cluster-to-standalone", file, "/root/clustered.db");
    }
    const options = host === m1 ? KEYS.map((key) => `--db-${key}-create-insecure-remote=yes`) : [];
    writeFileSync(host.path("etc/default/ovn-central"), `OVN_CTL_OPTS="${options.join(" ")}"\n`);
  }
  await Promise.all(lab.members.map((host) => host.boot()));
  await lab.connected();
  await Promise.all(lab.members.slice(1).map((host) => host.service("stop", "ovn-central")));
  await lab.chassis.clearFilters();
  await lab.moreWrites(2);
}

export const STANDALONE_TO_CLUSTER: Trial = {
  about: "standalone servers on m1 become clusters of three while a client writes",
  losesNoPacket: true,
  // The oracle measures only clusters, so it compares the result with the lab's original ones.
  damage: async () => {},
  async act(lab) {
    await makeStandalone(lab);
    // The other operator's machine remembers the lab's original clusters.
    const operator = lab.colleague;
    operator.describe(lab.members);
    for (const command of [["join", "m2"], ["recover"]]) {
      const { output } = await operator.ovnha([...command, "--yes"]);
      if (!output.includes("maintenance.md")) throw new Error(`ovnha ${command[0]} does not name the procedure`);
    }
    const ssh = `ssh root@${lab.member("m1").address}`;
    const stopAndCopy = [
      "mkdir standalone",
      `${ssh} systemctl stop ${UNITS.join(" ")}`,
      `${ssh} tar -C /var/lib/ovn -c ${FILES.join(" ")} | tar -C standalone -x`,
    ];
    await operator.host.run("sh", "-c", stopAndCopy.join(" && "));
    for (const host of lab.members) writeStartOptions(host, lab.members);
    await operator.must("restore", ...FILES.map((file) => `standalone/${file}`), "--yes");
    for (const host of lab.members) await host.run("systemctl", "enable", "--now", "ovn-central");
    await lab.moreWrites(2);
    await operator.must("status");
    await operator.must("backup", "take");
  },
};
