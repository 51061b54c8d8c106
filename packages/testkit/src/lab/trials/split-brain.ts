/** Builds a split brain in which m1 serves empty clusters, and decides which clusters each ovn-northd connects to. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { waitFor } from "../../wait-for.ts";
import type { Host } from "../host.ts";
import { type Lab, pauseMs } from "../lab.ts";
import { askNorthd } from "../oracle/evidence.ts";
import { DATABASES, KEYS, type Key } from "../server.ts";

type Clusters = Readonly<Record<Key, "empty" | "real">>;

/** An instance with these connections erases Southbound as soon as it gets the lock. */
export const MISLED: Clusters = { nb: "empty", sb: "real" };

/** Waits until the ovn-northd of a host reports this status. */
export async function northdBecomes(host: Host, status: "active" | "standby" | "paused"): Promise<void> {
  await waitFor(async () => (await askNorthd(host, "status")).includes(status), {
    what: `ovn-northd on ${host.name} to be ${status}`,
  });
}

/** Pauses an instance, which gives up the lock or its place in the lock's queue. */
export async function pauseNorthd(host: Host): Promise<void> {
  await askNorthd(host, "pause");
  await northdBecomes(host, "paused");
}

/** Wipes m1 and starts only its databases. Returns when they serve empty clusters, and the real clusters have leaders. */
export async function bootstrapEmptyClusters(lab: Lab): Promise<void> {
  const m1 = lab.member("m1");
  await m1.wipe();
  await m1.powerOn();
  await m1.service("start", "ovn-nb-ovsdb", "ovn-sb-ovsdb");
  await lab.connected([m1]);
  for (const key of KEYS) await waitFor(() => lab.leader(key), { what: `a leader of ${key}`, pauseMs });
  lab.note("m1 is wiped, and serves empty clusters");
}

/** Leaves the ovn-northd of m1 on the empty clusters, that of m3 with the real lock, and that of m2 on standby. */
export async function splitBrain(lab: Lab): Promise<void> {
  await pauseNorthd(lab.member("m2"));
  await bootstrapEmptyClusters(lab);
  await restartNorthd(lab, lab.member("m1"), { nb: "empty", sb: "empty" });
  await northdBecomes(lab.member("m3"), "active");
  await askNorthd(lab.member("m2"), "resume");
}

/** Lets clients on `host` reach only these clusters, until {@link clearFilters}. */
export async function steer(lab: Lab, host: Host, clusters: Clusters): Promise<void> {
  for (const key of KEYS) {
    const rule = `ip saddr ${host.address} tcp dport ${DATABASES[key].clientPort} reject with tcp reset`;
    const closed = clusters[key] === "empty" ? lab.members.slice(1) : [lab.member("m1")];
    await Promise.all(closed.map((member) => member.filter(rule)));
  }
}

/** Removes the packet filters of all members. */
export async function clearFilters(lab: Lab): Promise<void> {
  await Promise.all(lab.members.map((host) => host.clearFilters()));
}

/** Starts a new ovn-northd, and waits until it is connected to the leaders of these clusters, or the empty Northbound has stopped. */
export async function restartNorthd(lab: Lab, host: Host, clusters: Clusters): Promise<void> {
  if ((await askNorthd(host, "status")) !== "") await host.service("crash", "ovn-northd");
  await steer(lab, host, clusters);
  await host.service("start", "ovn-northd");
  for (const key of KEYS) {
    const isConnected = async (): Promise<boolean> => {
      const leader = clusters[key] === "empty" ? lab.server("m1", key) : await lab.leader(key);
      if (leader === undefined) return false;
      const peer = `${leader.host.address}:${DATABASES[key].clientPort}`;
      return (await host.run("ss", "-Htnp", "state", "established", "dst", peer)).includes("ovn-northd");
    };
    await waitFor(() => !hasEmptyNorthbound(lab) || isConnected(), {
      what: `ovn-northd on ${host.name} to connect to the ${clusters[key]} ${key}`,
      pauseMs,
    });
  }
  await clearFilters(lab);
  lab.note(
    hasEmptyNorthbound(lab)
      ? `ovn-northd on ${host.name} uses the ${clusters.nb} Northbound and the ${clusters.sb} Southbound`
      : `the empty Northbound stopped while ovn-northd on ${host.name} was starting`,
  );
}

/** Whether the Northbound server of m1 runs. Call it only before m1 has rejoined. */
export function hasEmptyNorthbound(lab: Lab): boolean {
  return lab.server("m1", "nb").isAwake();
}

/** Cuts or restores the operator's route to m1. Without it, connections fail as they do to a dead host, but need no timeout. */
export async function setRouteToFirst(lab: Lab, state: "cut" | "restored"): Promise<void> {
  const { host } = lab.operator;
  await host.powerOn();
  await host.run("ip", "route", state === "cut" ? "add" : "delete", "unreachable", lab.member("m1").address);
  lab.note(`the operator's route to m1 is ${state}`);
}

/** Makes systemd on m1 refuse to stop the databases. Returns a function that allows it again. */
export async function refuseStops(lab: Lab): Promise<() => Promise<void>> {
  const m1 = lab.member("m1");
  const directories = KEYS.map((key) => m1.path(`run/systemd/system/${lab.server("m1", key).unit}.service.d`));
  for (const directory of directories) {
    mkdirSync(directory, { recursive: true });
    writeFileSync(`${directory}/refuse.conf`, "[Unit]\nRefuseManualStop=yes\n");
  }
  await m1.run("systemctl", "daemon-reload");
  return async () => {
    for (const directory of directories) rmSync(`${directory}/refuse.conf`);
    await m1.run("systemctl", "daemon-reload");
  };
}
