/** A switch that lives as long as an example. It has its own database and run folder, and touches no device of this machine. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { unixctl } from "@ovnha/cluster";
import { openVSwitch, VSwitch } from "@ovnha/client/vswitch";
import { startServer } from "@ovnha/server";
import { startChild } from "@ovnha/server/internal";

export interface OwnSwitch extends AsyncDisposable {
  readonly description: string;
  readonly remote: string;
  /** Lets an interface receive one frame. */
  receive(name: string, frameBytes: number): Promise<unknown>;
}

/** Starts a private `Open_vSwitch` database, and an ovs-vswitchd for it, or a mock if none is installed. */
export async function startOwnSwitch(folder: string): Promise<OwnSwitch> {
  const listen = `punix:${join(folder, "db.sock")}`;
  const server = await startServer({ schema: VSwitch, rows: { Open_vSwitch: [{}] }, listen });
  const isInstalled = spawnSync("ovs-vswitchd", ["--version"]).status === 0;
  const started = isInstalled ? startVswitchd(server.remote, folder) : await startStandIn(server.remote);
  const stop = async (): Promise<void> => {
    await started[Symbol.asyncDispose]();
    await server.close();
  };
  return { ...started, [Symbol.asyncDispose]: stop };
}

function startVswitchd(remote: string, folder: string): OwnSwitch {
  const control = join(folder, "vswitchd.ctl");
  const flags = ["--enable-dummy=override", "--disable-system", "--disable-system-route", "-vsyslog:off"];
  const command = ["ovs-vswitchd", remote, `--unixctl=${control}`, ...flags];
  const child = startChild(command, join(folder, "vswitchd.log"), { ...process.env, OVS_RUNDIR: folder });
  const exited = once(child, "exit");
  return {
    description: "an ovs-vswitchd with dummy devices",
    remote,
    receive: (name, frameBytes) => unixctl(control).call("netdev-dummy/receive", [name, "ff".repeat(frameBytes)]),
    async [Symbol.asyncDispose]() {
      child.kill("SIGKILL");
      await exited;
    },
  };
}

/** It writes to the database what ovs-vswitchd would write for one port, and forwards nothing. */
async function startStandIn(remote: string): Promise<OwnSwitch> {
  const db = await openVSwitch({ remote });
  const replica = await db.replicate({ Open_vSwitch: ["next_cfg"] });
  const applying = (async (): Promise<void> => {
    for await (const { row } of replica.Open_vSwitch.changes())
      await db.transact((tx) => {
        tx.where("Interface", true).update({ ofport: 1 });
        tx.where("Open_vSwitch", true).update({ cur_cfg: row.next_cfg });
      });
  })();
  const statistics = { rx_packets: 0, rx_bytes: 0 };
  return {
    description: "a mock, because ovs-vswitchd is not in PATH",
    remote,
    receive(name, frameBytes) {
      statistics.rx_packets++;
      statistics.rx_bytes += frameBytes;
      return db.transact((tx) => tx.where("Interface", { name }).update({ statistics }));
    },
    async [Symbol.asyncDispose]() {
      await replica.close();
      await applying;
      await db.close();
    },
  };
}
