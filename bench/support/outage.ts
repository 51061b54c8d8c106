/** Two of three disks are lost: what happens before, when it is over, and whether all rows are back. */
import { randomUUID } from "node:crypto";
import type { SiteMember } from "@ovnha/cluster";
import { DATABASE_NAMES, type DatabaseKey, databasesOf } from "@ovnha/cluster/internal/core";
import { rawCall, runCommand, serverRow, waitFor } from "@ovnha/testkit";
import { connected, type Lab, LIMIT_MS, leaderOf, startNorthd, tidy, wipe } from "./large-site.ts";

/** The transactions that clients commit before each outage, so that the survivor has a log. */
export type Churn = { readonly writes: number; readonly change?: (group: string, number: number) => object[] };
/** The table to which they add rows, and the column that names their group. */
const WRITTEN = { nb: ["Logical_Switch_Port", "type"], sb: ["Logical_Flow", "actions"] } as const;

export type Outage = {
  readonly survivor: SiteMember;
  readonly clusterIds: Readonly<Partial<Record<DatabaseKey, string | undefined>>>;
  /** The rows that were added last. */
  readonly group: string;
  readonly content: string;
  /** The last `nb_cfg` that ovn-northd has translated, if it runs. */
  readonly nbCfg: number | undefined;
};

/** Commits transactions, and then kills two members, among them the leaders, and wipes their disks. The third keeps running. */
export async function loseTwoDisks(lab: Lab, churn: Churn = { writes: 200 }): Promise<Outage> {
  tidy(lab);
  const { members } = lab.site;
  const keys = databasesOf(lab.site);
  const [written = "nb"] = keys;
  const group = randomUUID();
  const writer = await leaderOf(lab, written);
  const { writes, change = written === "nb" ? portChange : flowChange } = churn;
  for (let number = 0; number < writes; number++) await transact(writer, written, ...change(group, number));
  const nbCfg = writer.northd === undefined ? undefined : await settleNorthd(lab, writer);
  const leaders = await Promise.all(keys.map((key) => leaderOf(lab, key)));
  const survivor = members.find((member) => !leaders.includes(member)) as SiteMember;
  const ids = keys.map(async (key) => [key, (await serverRow(survivor.remotes[key] ?? "", DATABASE_NAMES[key]))?.cid]);
  const clusterIds = Object.fromEntries(await Promise.all(ids));
  const content = await contentOf(survivor, group);
  await Promise.all(members.filter((member) => member !== survivor).map(wipe));
  return { survivor, clusterIds, group, content, nbCfg };
}

/** Adds a port to a switch. Every fourth transaction deletes the switch of the one before, and so its port. */
function portChange(group: string, number: number): object[] {
  const table = "Logical_Switch";
  if (number % 4 === 3) return [{ op: "delete", table, where: [["name", "==", `${group}-${number - 1}`]] }];
  const name = `${group}-${number}`;
  const port = { op: "insert", table: "Logical_Switch_Port", "uuid-name": "port", row: { name, type: group } };
  const ports = ["named-uuid", "port"];
  if (number % 4 === 2) return [port, { op: "insert", table, row: { name, ports } }];
  return [port, { op: "mutate", table, where: [["name", "==", "switch-0"]], mutations: [["ports", "insert", ports]] }];
}

/** Adds a flow. Every fourth transaction deletes the one before. */
function flowChange(group: string, number: number): object[] {
  const table = "Logical_Flow";
  if (number % 4 === 3) return [{ op: "delete", table, where: [["match", "==", `${group}-${number - 1}`]] }];
  return [{ op: "insert", table, row: { pipeline: "ingress", match: `${group}-${number}`, actions: group } }];
}

async function transact({ name, remotes }: SiteMember, key: DatabaseKey, ...operations: object[]): Promise<unknown[]> {
  const params = [DATABASE_NAMES[key], ...(operations as never[])];
  const results = (await rawCall(remotes[key] ?? "", "transact", params, LIMIT_MS)) as object[];
  if (results.some((result) => "error" in result)) throw new Error(`${name}: ${JSON.stringify(results)}`);
  return results;
}

async function select(member: SiteMember, key: DatabaseKey, query: object): Promise<Record<string, unknown>[]> {
  const [result] = await transact(member, key, { op: "select", where: [], ...query });
  return (result as { readonly rows: Record<string, unknown>[] }).rows;
}

async function nbCfgIn(member: SiteMember, key: DatabaseKey): Promise<number> {
  const [row] = await select(member, key, { table: `${key.toUpperCase()}_Global`, columns: ["nb_cfg"] });
  return Number(row?.["nb_cfg"]);
}

/** Makes the change of `ovn-nbctl --wait=sb sync`, and waits until Southbound has one after `last`. */
async function translate(member: SiteMember, last: number, isSouthBack?: Promise<void>): Promise<void> {
  const raise = { op: "mutate", table: "NB_Global", where: [], mutations: [["nb_cfg", "+=", 1]] };
  await waitFor(() => transact(member, "nb", raise), { what: "a change of Northbound", deadlineMs: LIMIT_MS });
  await isSouthBack;
  await waitFor(async () => (await nbCfgIn(member, "sb")) > last, { what: "its translation", deadlineMs: LIMIT_MS });
}

/**
 * Starts each ovn-northd in turn, because their initial syncs together can depose the leader. Returns the time that the first
 * took to translate a change, in ms.
 */
export async function startEachNorthd({ site }: Lab): Promise<number> {
  const beforeMs = performance.now();
  let firstMs: number | undefined;
  for (const member of site.members) {
    await startNorthd([member]);
    await translate(member, await nbCfgIn(member, "nb"));
    firstMs ??= performance.now() - beforeMs;
  }
  return firstMs ?? 0;
}

/** Waits until every ovn-northd is connected, and all changes are translated. Returns `nb_cfg`. */
async function settleNorthd({ site }: Lab, member: SiteMember): Promise<number> {
  for (const { name, databases } of site.members)
    for (const key of databasesOf(site)) {
      const words = ["-t", databases.nb.controlSocket.replace(/ctl$/, "ovn-northd.ctl"), `${key}-connection-status`];
      const isConnected = async (): Promise<boolean> =>
        (await runCommand("ovs-appctl", words, LIMIT_MS)).trim() === "connected";
      await waitFor(isConnected, { what: `ovn-northd of ${name}`, deadlineMs: LIMIT_MS });
    }
  const last = await nbCfgIn(member, "nb");
  await translate(member, last);
  for (const each of site.members)
    await waitFor(async () => (await nbCfgIn(each, "sb")) > last, { what: `${each.name} to have all rows` });
  return last + 1;
}

/** The number of cells in all rows, as each server counts them, and the number of rows of the last transactions. */
async function contentOf(member: SiteMember, group: string): Promise<string> {
  const [written = "nb"] = member.serves;
  const [table, column] = WRITTEN[written];
  const rows = await select(member, written, { table, where: [[column, "==", group]], columns: ["_uuid"] });
  const counts = member.serves.map(async (key) => {
    const memory = await runCommand("ovs-appctl", ["-t", member.databases[key].controlSocket, "memory/show"], LIMIT_MS);
    const cells = /cells:(\d+)/.exec(memory)?.[1];
    if (cells === undefined) throw new Error(`memory/show does not count cells: ${memory}`);
    return cells;
  });
  return `${(await Promise.all(counts)).join(" + ")} cells and ${rows.length} new rows`;
}

export async function checkNoRowLost(lab: Lab, { group, content }: Outage): Promise<void> {
  for (const member of lab.site.members) {
    const now = await contentOf(member, group);
    if (now !== content) throw new Error(`${member.name} has ${now}, and the survivor had ${content}`);
  }
}

/** In ms from the start of a recovery. */
export type Times = {
  /** Until a change is translated; 0 without ovn-northd. */
  readonly translatedMs: number;
  /** Until all members are connected too. */
  readonly allMs: number;
};

/** Runs `work`, which makes new clusters, and watches from outside when they are back. */
export async function untilBack<T>(
  { site }: Lab,
  { survivor, clusterIds, nbCfg }: Outage,
  work: () => Promise<T>,
): Promise<Times & { readonly result: T }> {
  const startMs = performance.now();
  const back = (member: SiteMember, key: DatabaseKey): Promise<void> => connected(member, key, clusterIds[key]);
  const translated = async (): Promise<number> => {
    if (nbCfg === undefined) return 0;
    await back(survivor, "nb");
    await translate(survivor, nbCfg, back(survivor, "sb"));
    return performance.now() - startMs;
  };
  const servers = site.members.flatMap((member) => member.serves.map((key) => back(member, key)));
  const all = Promise.all(servers).then(() => performance.now() - startMs);
  const [translatedMs, connectedMs, result] = await Promise.all([translated(), all, work()]);
  return { translatedMs, allMs: Math.max(translatedMs, connectedMs), result };
}
