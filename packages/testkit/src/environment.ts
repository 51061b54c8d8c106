/** What Open vSwitch offers on this machine. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";

function firstLine(command: string, args: readonly string[]): string | undefined {
  const { status, stdout } = spawnSync(command, args, { encoding: "utf8" });
  return status === 0 ? stdout.split("\n", 1)[0] : undefined;
}

let version: string | undefined | null = null;

/** Returns the version of ovsdb-server, such as "3.1.0". Undefined: it is not installed. */
export function ovsVersion(): string | undefined {
  if (version === null) version = firstLine("ovsdb-server", ["--version"])?.match(/(\d+\.\d+\.\d+)/)?.[1];
  return version;
}

/** The release that the embedded server imitates if ovsdb-server is not installed. */
export const EMBEDDED_VERSION = "3.1.0";

/**
 * Whether the server of the tests has a feature. `since`: the first release of each branch that has it, in ascending order, such as
 * `ovsHas("3.3.0")`, or `ovsHas("2.17.7", "3.0.5", "3.1.2", "3.2.0")` if older branches got it too.
 */
export function ovsHas(...since: readonly string[]): boolean {
  const own = partsOf(ovsVersion() ?? EMBEDDED_VERSION);
  const releases = since.map(partsOf);
  const sameBranch = releases.find(([major, minor]) => major === own[0] && minor === own[1]);
  return compareParts(own, sameBranch ?? releases.at(-1) ?? own) >= 0;
}

type Parts = readonly [major: number, minor: number, patch: number];

function partsOf(version: string): Parts {
  const [major = 0, minor = 0, patch = 0] = version.split(".").map(Number);
  return [major, minor, patch];
}

function compareParts(a: Parts, b: Parts): number {
  return a[0] - b[0] || a[1] - b[1] || a[2] - b[2];
}

/**
 * Whether Open vSwitch is installed. Without it, the test kit starts embedded servers, and tests that need its programs are skipped.
 * With OVNHA_REQUIRE_OVS=1 both fail.
 */
export function realOvs(): "present" | "skip" {
  if (ovsVersion() !== undefined) return "present";
  if (process.env["OVNHA_REQUIRE_OVS"] === "1")
    throw new Error(
      "OVNHA_REQUIRE_OVS=1 is set, but ovsdb-server is not installed; run: apt-get install openvswitch-switch ovn-common ovn-central",
    );
  return "skip";
}

let netns: boolean | undefined;

/** Whether this process may create network namespaces, and bridges and links between them. */
export function canNetns(): boolean {
  if (netns !== undefined) return netns;
  const name = `ovnha-${process.pid}-probe`;
  const ip = (...args: readonly string[]): boolean => spawnSync("ip", args).status === 0;
  netns = process.getuid?.() === 0 && ip("netns", "add", name);
  if (!netns) return false;
  netns =
    ip("-n", name, "link", "add", "br0", "type", "bridge") &&
    ip("-n", name, "link", "add", "name", "probe0", "type", "veth", "peer", "name", "probe1");
  ip("netns", "del", name);
  return netns;
}

const installedOr = (path: string, part: string): string =>
  existsSync(path) ? path : fileURLToPath(new URL(`../schemas/${part}.ovsschema`, import.meta.url));

/** Paths of the schemas that the packages of OVS and OVN install. Without OVN, its two have only the tables that tests use. */
export const SCHEMAS: { readonly vswitch: string; readonly northbound: string; readonly southbound: string } = {
  vswitch: "/usr/share/openvswitch/vswitch.ovsschema",
  northbound: installedOr("/usr/share/ovn/ovn-nb.ovsschema", "northbound"),
  southbound: installedOr("/usr/share/ovn/ovn-sb.ovsschema", "southbound"),
};
