/** A site in use: ovn-northd runs on the members, and a client writes all the time. */
import { join } from "node:path";
import { waitFor } from "@ovnha/testkit";
import { readReply } from "@ovnha/testkit/advice/reply";
import { type Loopback, type LoopbackServer, ovnha } from "@ovnha/testkit/loopback";
import { expect, onTestFinished } from "vitest";
import { ctl, startNorthd, startOvn } from "../../reports/support.ts";

export async function startInUse(northdOn: readonly string[] = ["m3"]): Promise<Loopback> {
  const lab = await startOvn();
  for (const member of northdOn) startNorthd(lab, member);
  await expectTranslation(lab, "first");
  return lab;
}

export async function expectTranslation(lab: Loopback, name: string): Promise<void> {
  await ctl(lab, "nb", "--wait=sb", "ls-add", name);
  expect(await ctl(lab, "sb", "list", "Datapath_Binding")).toContain(name);
}

/** Returns the output as one line, so that patterns need not know where it was wrapped. */
export async function expectRun(lab: Loopback, args: string, code: number): Promise<string> {
  const ran = await ovnha(lab, args.split(" "));
  expect(ran.code, ran.output).toBe(code);
  return ran.output.replaceAll(/\s+/g, " ");
}

/** Returns the command that a refused recovery offers. */
export async function offeredRecovery(lab: Loopback): Promise<string> {
  const refused = await ovnha(lab, ["recover", "--yes"]);
  const { hasActed, conditional } = readReply(refused);
  expect([refused.code, hasActed], refused.output).toEqual([1, false]);
  return `${conditional?.join(" ")} --yes`;
}

export async function addSets(server: LoopbackServer, prefix: string, count: number): Promise<void> {
  const rows = Array.from({ length: count }, (_none, index) => ({ name: `${prefix}_${index}` }));
  await server.transact(rows.map((row) => ({ op: "insert", table: "Address_Set", row })));
}

export type Writer = { readonly acknowledged: readonly string[]; readonly stop: () => Promise<unknown> };

/** Writes a row to whatever answers at the address of a server, twice a second, until the test ends. */
export function startWriter(server: LoopbackServer, prefix: string): Writer {
  const acknowledged: string[] = [];
  let [count, isStopped] = [0, false];
  const write = async (): Promise<boolean> => {
    const name = `${prefix}_${count++}`;
    const insert = { op: "insert", table: "Address_Set", row: { name } };
    if (await server.transact([insert], 2_000).catch(() => undefined)) acknowledged.push(name);
    return isStopped;
  };
  const ended = waitFor(write, { what: "the end of the writer", deadlineMs: 900_000, pauseMs: () => 500 });
  const stop = (): Promise<unknown> => {
    isStopped = true;
    return ended;
  };
  onTestFinished(async () => void (await stop()));
  return { acknowledged, stop };
}

/** Stops the writers, and checks that every member has each acknowledged row. */
export async function expectWritesKept(lab: Loopback, writers: readonly Writer[]): Promise<void> {
  await Promise.all(writers.map(({ stop }) => stop()));
  await lab.writeToAll();
  const acknowledged = writers.flatMap((writer) => writer.acknowledged);
  expect(acknowledged).not.toEqual([]);
  for (const server of lab.servers("nb")) {
    const [result] = await server.transact([{ op: "select", table: "Address_Set", where: [], columns: ["name"] }]);
    expect(result?.rows?.map((row) => row["name"])).toEqual(expect.arrayContaining(acknowledged));
  }
}

export const keptFile = ({ host }: LoopbackServer, plan: string): string =>
  join(host.home, "state", `ovnha-restore-${plan}`, "old", "ovnnb_db.db");
