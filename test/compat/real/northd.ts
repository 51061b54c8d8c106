/** One real ovn-northd on each member of a lab. */
import { existsSync, rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { waitFor } from "../../../packages/testkit/src/index.ts";
import { DATABASES, type Key, KEYS, MEMBERS, namesServed, SERVERS, tool, transact } from "./lab.ts";

/** The first instance gets the Southbound lock. It must not be that of m1, which reads the empty Northbound of a split brain. */
const START_ORDER = ["m2", "m3", "m1"];

export type NorthdSetup = {
  readonly isPaused: boolean;
  /** m1 serves newly bootstrapped empty clusters. */
  readonly isSplit: boolean;
};

function control(folder: string, member: string, command: string): Promise<string> {
  return tool("env", `OVN_RUNDIR=${join(folder, member)}`, "ovn-appctl", "--timeout=50", "-t", "ovn-northd", command);
}

async function awaitAnswer(folder: string, member: string, command: string, answer: string): Promise<void> {
  const what = `ovn-northd on ${member} to answer ${command} with "${answer}"`;
  await waitFor(async () => (await control(folder, member, command)) === answer, { what });
}

/** An instance also reports "connected" while it waits for a server that it will reject, so only rows show which cluster it has chosen. */
async function awaitRows(folder: string, member: string, key: Key): Promise<void> {
  const { name } = DATABASES[key];
  const cells = new RegExp(`idl-cells-${name}:[1-9]`);
  const what = `ovn-northd on ${member} to read ${name}`;
  await waitFor(async () => cells.test(await control(folder, member, "memory/show")), { what });
}

/** Each instance reaches the servers through its own symbolic links, so that the lab can choose which it finds first. */
function linkPath(folder: string, member: string, server: string): string {
  return join(folder, member, `${server.replace("/", "-")}.sock`);
}

function link(folder: string, member: string, servers: readonly string[]): void {
  for (const server of servers) symlinkSync(join(folder, `${server}.sock`), linkPath(folder, member, server));
}

/** In a split brain, the instance on m1 reads the empty Northbound and the real Southbound, which it erases if it gets the lock. */
function hiddenInSplit(member: string): string[] {
  return member === "m1" ? ["m2/nb", "m3/nb", "m1/sb"] : ["m1/nb", "m1/sb"];
}

/** Starts the instances, and waits until they are connected if the servers are running. */
export async function startNorthd(folder: string, { isPaused, isSplit }: NorthdSetup): Promise<void> {
  const isServed = SERVERS.every((server) => existsSync(join(folder, `${server}.pid`)));
  const hasSouthbound = MEMBERS.some((member) => existsSync(join(folder, member, "sb.pid")));
  // An instance that finds no leader backs off for up to 8 s at each address.
  for (const key of isServed ? KEYS : []) await namesServed(folder, "m2", key);
  for (const member of START_ORDER) {
    const hidden = isSplit ? hiddenInSplit(member) : [];
    const visible = SERVERS.filter((server) => !hidden.includes(server));
    const remotes = (key: Key): string[] => MEMBERS.map((name) => `unix:${linkPath(folder, member, `${name}/${key}`)}`);
    link(folder, member, visible);
    await tool(
      "env",
      `OVN_RUNDIR=${join(folder, member)}`,
      ...["ovn-northd", "--detach", "--no-chdir", "-vconsole:off", "-vsyslog:off"],
      `--log-file=${join(folder, member, "ovn-northd.log")}`,
      `--pidfile=${join(folder, member, "ovn-northd.pid")}`,
      ...KEYS.map((key) => `--ovn${key}-db=${remotes(key).join(",")}`),
      // Despite its name, this option only starts the instance paused.
      ...(isPaused ? ["--dry-run"] : []),
    );
    for (const key of isServed ? KEYS : []) await awaitAnswer(folder, member, `${key}-connection-status`, "connected");
    const state = hasSouthbound && member === START_ORDER[0] ? "active" : "standby";
    await awaitAnswer(folder, member, "status", `Status: ${isPaused ? "paused" : state}`);
    for (const key of KEYS) if (hidden.includes(`m1/${key}`)) await awaitRows(folder, member, key);
    link(folder, member, hidden);
  }
}

/** Stops the instances, and removes their links. */
export async function stopNorthd(folder: string): Promise<void> {
  for (const member of MEMBERS) await control(folder, member, "exit");
  const hasExited = (member: string): boolean => !existsSync(join(folder, member, "ovn-northd.pid"));
  await waitFor(() => MEMBERS.every(hasExited), { what: "ovn-northd to exit" });
  for (const member of MEMBERS) for (const server of SERVERS) rmSync(linkPath(folder, member, server));
}

/** Returns the members whose instance is paused. Rejects if an instance is not running. */
export async function pausedMembers(folder: string): Promise<string[]> {
  const answers = await Promise.all(MEMBERS.map((member) => control(folder, member, "is-paused")));
  return MEMBERS.filter((_, index) => answers[index] !== "false");
}

/** Adds a switch with a port of the same name, and waits until ovn-northd has created its Port_Binding. */
export async function addPort(folder: string, name: string): Promise<void> {
  const options = [`--db=unix:${folder}/m3/nb.sock`, "--no-leader-only", "--timeout=50"];
  await tool("ovn-nbctl", ...options, "ls-add", name, "--", "lsp-add", name, name);
  await waitFor(async () => name in (await portBindings(folder, "m3")), { what: `the Port_Binding of ${name}` });
}

/** Returns the UUID of each Port_Binding that a member serves, by port name. */
export async function portBindings(folder: string, member: string): Promise<Record<string, string>> {
  const answer = await transact(folder, member, "sb", { op: "select", table: "Port_Binding", where: [] });
  const [{ rows }] = JSON.parse(answer) as [{ rows: { logical_port: string; _uuid: ["uuid", string] }[] }];
  return Object.fromEntries(rows.map(({ logical_port: port, _uuid: [, uuid] }) => [port, uuid]));
}
