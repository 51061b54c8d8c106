/** What the tests of mass deletions do to a site. */
import { followBackup } from "@ovnha/backup";
import { listStreams } from "@ovnha/backup/internal";
import { readSite, type Site } from "@ovnha/cluster";
import { planUndelete, undelete, type UndeletePlan } from "@ovnha/operations";
import { rawCall, type RawJson, waitFor } from "@ovnha/testkit";
import { expect, onTestFinished } from "vitest";
import type { OvnSite } from "../monitor/ovn-site.ts";
import { rowsOf, startSite, write } from "./site.ts";

export const NAMES: readonly string[] = Array.from({ length: 12 }, (_, number) => `g${number}`);
export const since = (): string => `--since ${new Date().toISOString()}`;
export const column = async (site: OvnSite, table: string, name = "name"): Promise<string[]> =>
  (await site.nbctl("--bare", `--columns=${name}`, "list", table)).split(/\s+/).filter(Boolean).sort();
export const named = (op: string, name: string): Record<string, RawJson> => ({
  op,
  table: "Port_Group",
  where: [["name", "==", name]],
});
export const transact = (site: OvnSite, comment: string | undefined, ...operations: RawJson[]): Promise<unknown> =>
  rawCall(`unix:${site.at("m1", "nb.sock")}`, "transact", [
    "OVN_Northbound",
    ...operations,
    ...(comment === undefined ? [] : [{ op: "comment", comment }]),
  ]);
export const clear = (site: OvnSite, name: string): Promise<unknown> =>
  transact(site, undefined, { ...named("update", name), row: { acls: ["set", []] } });

type Backup = {
  readonly recorded: () => Promise<{ readonly path: string }>;
  readonly startFile: () => Promise<void>;
  readonly stop: () => Promise<unknown>;
};

/** Starts the continuous backup. `recorded` waits until it has all writes, and `startFile` until it has begun a new file. */
export function startBackup(site: OvnSite): Backup {
  const into = site.at("m1", "backups");
  const abort = new AbortController();
  const following = followBackup({
    databases: [{ database: "OVN_Northbound", remote: site.sockets("nb") }],
    into,
    logBytesMin: 1 << 17,
    signal: abort.signal,
  });
  const stop = () => {
    abort.abort();
    return following;
  };
  onTestFinished(stop);
  const fileAfterNow = (time: "currentMs" | "startMs", nowMs = Date.now()) =>
    waitFor(async () => (await listStreams(into)).find(({ state }) => state[time] > nowMs), {
      what: "the continuous backup",
    });
  const startFile = async () => {
    const nowMs = Date.now();
    const row = { external_ids: ["map", [["note", "x".repeat(1 << 18)]]] };
    await transact(site, undefined, { op: "update", table: "NB_Global", where: [], row });
    await fileAfterNow("startMs", nowMs);
    await fileAfterNow("currentMs");
  };
  return { recorded: () => fileAfterNow("currentMs"), startFile, stop };
}

export const numbers = (length: number): number[] => Array.from({ length }, (_, number) => number);

/** Deletes a switch and a port group whose return needs three transactions. */
export async function deleteNetwork(members = 1) {
  const site = await startSite(members);
  const ports = numbers(520).map((number) => `p${number}`);
  await write(site, "ls-add net", ...ports.map((port) => `lsp-add net ${port}`), `pg-add all ${ports.join(" ")}`);
  await write(site, "acl-add all to-lport 1 outport==@all drop");
  const before = await rowsOf(site);
  const sinceMs = Date.now();
  await write(site, "ls-del net", "pg-del all");
  const own = await readSite(site.path);
  const plan = await planUndelete(own, { sinceMs });
  expect(plan.transactions).toHaveLength(3);
  return { site, own, plan, before, sinceMs, period: `--since ${new Date(sinceMs).toISOString()}` };
}

/** Stops a restore after its first transaction. */
export async function interrupt(site: Site, plan: UndeletePlan): Promise<void> {
  const abort = new AbortController();
  const restore = undelete(site, plan, { signal: abort.signal, onProgress: () => abort.abort() });
  await expect(restore).rejects.toMatchObject({ code: "INCONSISTENT" });
}
