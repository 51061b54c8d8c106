/** What the lab needs from this machine, and the release of Open vSwitch that it runs. */
import { spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";

export const PATH = "/usr/local/bin:/usr/sbin:/usr/bin";

const PACKAGES: Readonly<Record<string, string>> = {
  "/usr/sbin/ovs-vswitchd": "openvswitch-switch",
  "/usr/bin/ovn-northd": "ovn-central",
  "/usr/bin/ovn-controller": "ovn-host",
  "/usr/lib/systemd/systemd": "systemd",
  "/usr/bin/dbus-daemon": "dbus",
  "/usr/sbin/sshd": "openssh-server",
  "/usr/bin/openssl": "openssl",
  "/usr/bin/sudo": "sudo",
  "/usr/sbin/nft": "nftables",
  "/usr/bin/ip": "iproute2",
  "/usr/bin/ping": "iputils-ping",
  "/usr/sbin/mkfs.ext4": "e2fsprogs",
};

let lack: string | undefined | null = null;

/** Returns why this machine cannot run the lab, with the remedy. Undefined: it can. */
export function whyNoLab(): string | undefined {
  if (lack === null) lack = findLack(PACKAGES) ?? findLackOfKernel();
  return lack;
}

function findLackOfKernel(): string | undefined {
  if (!existsSync("/dev/net/tun")) return "the lab's switches need /dev/net/tun; run: modprobe tun";
  if (!/ cgroup2 rw/.test(readFileSync("/proc/self/mounts", "utf8")))
    return "the lab's systemd needs control groups; mount cgroup2, and not read-only";
  return undefined;
}

/** `packages` has the name of the package of each program that a lab needs. */
export function findLack(packages: Readonly<Record<string, string>>): string | undefined {
  const missing = Object.entries(packages).filter(([path]) => !existsSync(path));
  if (missing.length > 0)
    return `the lab needs more packages; run: apt-get install ${missing.map(([, name]) => name).join(" ")}`;
  const mayUnshare = process.getuid?.() === 0 && spawnSync("unshare", ["-mnpf", "true"]).status === 0;
  if (!mayUnshare || !existsSync("/dev/loop-control"))
    return "the lab needs namespaces and loop devices; run it as root on Linux";
  return undefined;
}

/** Whether tests can start a lab. With OVNHA_REQUIRE_OVS=1, it throws instead of returning false. */
export function canLab(): boolean {
  const why = whyNoLab();
  if (why !== undefined && process.env["OVNHA_REQUIRE_OVS"] === "1")
    throw new Error(`OVNHA_REQUIRE_OVS=1 is set, but ${why}`);
  return why === undefined;
}

/** Returns the folder that OVNHA_LAB_OVS names, whose `usr` covers the hosts' `/usr`. Undefined: the installed release. */
export function releaseFolder(): string | undefined {
  return folderIn("OVNHA_LAB_OVS");
}

/** Returns the folder that OVNHA_LAB_UPGRADE names. The hosts see it, and begin with the installed release. */
export function newerFolder(): string | undefined {
  return releaseFolder() === undefined ? folderIn("OVNHA_LAB_UPGRADE") : undefined;
}

function folderIn(variable: string): string | undefined {
  const named = process.env[variable];
  if (named === undefined || named === "") return undefined;
  const folder = resolve(process.env["INIT_CWD"] ?? ".", named);
  if (!existsSync(join(folder, "usr/sbin/ovsdb-server")))
    throw new Error(
      `${variable} is ${named}, which has no usr/sbin/ovsdb-server; fill it with packages/testkit/unpack-debian.sh`,
    );
  return folder;
}

/** Returns the version of the lab's ovsdb-server, such as "3.1.0". */
export function labVersion(): string {
  const { stdout } = spawnSync(`${releaseFolder() ?? ""}/usr/sbin/ovsdb-server`, ["--version"], { encoding: "utf8" });
  return /\d+\.\d+\.\d+/.exec(stdout)?.[0] ?? "unknown";
}
