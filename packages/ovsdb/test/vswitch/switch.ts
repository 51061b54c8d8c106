/** An ovs-vswitchd with a database and a run folder of its own. All its devices are dummies, so the host stays as it is. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { realOvs, runCommand, SCHEMAS, startProcess, startStandalone } from "@ovnha/testkit";
import { openVSwitch, type VSwitchDatabase } from "../../src/vswitch/edge/index.ts";

export const HAS_SWITCH: boolean = realOvs() === "present" && spawnSync("ovs-vswitchd", ["--version"]).status === 0;

const unpacked = process.env["OVNHA_LAB_OVS"];
export const SCHEMA: string = unpacked === undefined ? SCHEMAS.vswitch : join(unpacked, SCHEMAS.vswitch);

export async function startSwitch() {
  const server = await startStandalone({ schemas: [SCHEMA], listen: "unix" });
  const db = await openVSwitch({ remote: server.unix });
  await db.transact((tx) => tx.insert("Open_vSwitch", {}));
  const control = join(server.dir, "vswitchd.ctl");
  const flags = ["--enable-dummy=override", "--disable-system", "--disable-system-route", "-vsyslog:off"];
  const command = [`OVS_RUNDIR=${server.dir}`, "ovs-vswitchd", server.unix, `--unixctl=${control}`, ...flags];
  const vswitchd = startProcess("env", command, join(server.dir, "vswitchd.log"));
  const exited = once(vswitchd, "exit");
  return {
    server,
    db,
    vswitchd,
    appctl: (...words: string[]): Promise<string> => runCommand("ovs-appctl", ["-t", control, ...words]),
    async [Symbol.asyncDispose](): Promise<void> {
      vswitchd.kill("SIGKILL");
      await exited;
      await db.close();
      await server[Symbol.asyncDispose]();
    },
  };
}

/** `types` has the type of each interface by its name. Each gets a port. */
export async function addBridge(db: VSwitchDatabase, name: string, types: Record<string, string>): Promise<void> {
  await db.transact((tx) => {
    const ports = Object.entries(types).map(([name, type]) =>
      tx.insert("Port", { name, interfaces: [tx.insert("Interface", { name, type })] }),
    );
    const bridge = tx.insert("Bridge", { name, ports, datapath_type: "dummy" });
    tx.where("Open_vSwitch", true).mutate((row) => row.bridges.insert(bridge));
  });
}
