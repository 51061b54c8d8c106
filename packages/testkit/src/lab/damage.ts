/** Damage that takes more than one call to a host. */
import { randomUUID } from "node:crypto";
import { appendFileSync } from "node:fs";
import type { RawJson } from "../raw-client.ts";
import { waitFor } from "../wait-for.ts";
import { recordOf } from "./content.ts";
import type { Host } from "./host.ts";
import { type Lab, NETWORK, pauseMs } from "./lab.ts";
import { textOf } from "../processes.ts";
import { happens } from "./oracle/measure.ts";
import { KEYS, type Server } from "./server.ts";

/** A server that comes back without its file joins within this time, if it can. */
const JOIN_MS = 6_000;

/** Waits until the servers of these hosts answer, and gives them the time to join a cluster. They may never join. */
export async function settle(lab: Lab, hosts: readonly Host[]): Promise<void> {
  const servers = KEYS.flatMap((key) => lab.servers(key, hosts));
  for (const server of servers)
    await waitFor(() => server.row(), { what: `${server.key} on ${server.host.name} to answer`, pauseMs });
  await happens(
    async () => (await Promise.all(servers.map((server) => server.row()))).every((row) => row?.connected),
    JOIN_MS,
  );
}

/** The hosts lose their disks together, and boot. Their start options make them create or join a cluster. */
export async function reinstall(lab: Lab, ...names: readonly string[]): Promise<void> {
  lab.note(`${names.join(", ")}: new disk, boot`);
  const hosts = names.map((name) => lab.member(name));
  await Promise.all(hosts.map((host) => host.wipe()));
  await Promise.all(hosts.map((host) => host.boot()));
  await settle(lab, hosts);
}

/** m2 and m3 come back with empty disks, and m1 is restarted. It has the only copy, and no majority. */
export async function loseQuorum(lab: Lab): Promise<void> {
  await reinstall(lab, "m2", "m3");
  await lab.member("m1").service("restart", "ovn-central");
  await waitFor(() => lab.server("m1", "sb").row(), { what: "m1 to answer", pauseMs });
}

/** Gives members new addresses, also in the start options and the site file. */
export async function move(lab: Lab, names: readonly string[]): Promise<void> {
  const hosts = names.map((name) => lab.member(name));
  await Promise.all(hosts.map((host) => host.powerOff()));
  for (const host of hosts) {
    const address = `${NETWORK}.3${host.name.slice(1)}`;
    lab.operator.replaceAddress(host.address, address);
    await host.setAddress(address);
  }
  await lab.configure();
  // ovn-northd reads the addresses only at its start. With the old ones, it cannot follow the leadership to a member that has moved.
  // The stop command of Debian's unit would stop the databases too.
  for (const host of lab.members.filter((other) => !hosts.includes(other)))
    for (const verb of ["crash", "start"] as const) await host.service(verb, "ovn-northd");
  await Promise.all(hosts.map((host) => host.boot()));
  await settle(lab, hosts);
}

export async function freeze(server: Server): Promise<void> {
  await server.service("start");
  const pid = await waitFor(async () => (await server.row()) && server.pid(), {
    what: `${server.key} on ${server.host.name} to run`,
    pauseMs,
  });
  await server.host.run("sh", "-c", `kill -STOP ${pid}`);
  await waitFor(() => !server.isAwake(), { what: `${server.key} on ${server.host.name} to freeze` });
}

/** Cuts the power of all members, and adds the same committed entry with these rows to each Southbound log. */
export async function plantEntry(lab: Lab, rows: Readonly<Record<string, RawJson>>): Promise<void> {
  const servers = lab.servers("sb");
  const lastOf = ({ host, file }: Server): { readonly term: number; readonly index: number } => {
    const entries = textOf(host.path(file))
      .split("\n")
      .filter((line) => line.includes('"index":'));
    const { term, index } = JSON.parse(entries.at(-1) ?? "{}") as { term: number; index: number };
    return { term, index };
  };
  const agree = (): boolean => new Set(servers.map((server) => JSON.stringify(lastOf(server)))).size === 1;
  await Promise.all(lab.members.map((host) => host.service("crash", "ovn-northd")));
  await lab.moreWrites();
  await waitFor(agree, { what: "all Southbound logs to end with the same entry" });
  await Promise.all(lab.members.map((host) => host.powerOff()));
  if (!agree()) throw new Error("Southbound was written to after ovn-northd had stopped");
  const shared = { eid: randomUUID(), data: [null, { ...rows, _date: Date.now(), _is_diff: true }] };
  for (const server of servers) {
    const { term, index } = lastOf(server);
    appendFileSync(
      server.host.path(server.file),
      recordOf({ term, index: index + 1, ...shared }) + recordOf({ commit_index: index + 1 }),
    );
  }
}
