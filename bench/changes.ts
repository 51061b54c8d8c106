/**
 * How often `doctor` reports ordinary churn as a mass deletion, how often it misses a real one, and how exactly the command that
 * it prints selects the deleted rows. The logs are simulated, in real time and compressed a hundredfold.
 */
import { DeletionSearch, type LoggedTransaction, scanBytes } from "@ovnha/cluster/internal";
import type { MassDeletion } from "@ovnha/cluster/core";
import { ChurnSite, CONTROLLERS, deleteInMass, MASS_DELETIONS, ORDINARY_EVENTS } from "@ovnha/testkit/churn";
import { type Row, verdict } from "./support/table.ts";

const TENANTS = [20, 60];
const SPEEDS = [1, 100];
const SEEDS = [1, 2];
/** The pause between two transactions of the deleting client, in ms. Undefined is one transaction. */
const PAUSES_MS = [undefined, 50, 2_000];
const HOUR_MS = 3_600_000;

function* sites(): Generator<ChurnSite> {
  for (const controller of CONTROLLERS)
    for (const tenants of TENANTS)
      for (const speed of SPEEDS)
        for (const seed of SEEDS) {
          const site = new ChurnSite(controller, tenants, seed, speed);
          // The log of a long-running site does not have the creation of most rows.
          if (seed > 1) site.compact();
          site.churn(HOUR_MS);
          yield site;
        }
}

async function examine(site: ChurnSite): Promise<{ log: LoggedTransaction[]; found: MassDeletion[] }> {
  const log = await scanBytes(Buffer.from(site.lines.join("\n")), "OVN_Northbound");
  return { log, found: new DeletionSearch(log).find(site.sizes).map(({ deletion }) => deletion) };
}

function shareRow(promise: string, count: number, total: number, percentMax: number): Row {
  const holds = 100 * count <= percentMax * total;
  return {
    promise,
    rival: "",
    ours: `${count} of ${total}`,
    theirs: "",
    ratio: "",
    bar: `≤ ${percentMax} %`,
    verdict: verdict(holds),
  };
}

export async function run(): Promise<Row[]> {
  return [...(await falseFindings()), ...(await misses())];
}

async function falseFindings(): Promise<Row[]> {
  const rows: Row[] = [];
  for (const [name, event] of Object.entries(ORDINARY_EVENTS)) {
    let [alarms, checks] = [0, 0];
    for (const site of sites()) {
      event(site);
      for (const laterMs of [0, HOUR_MS]) {
        site.churn(laterMs);
        alarms += Number((await examine(site)).found.length > 0);
        checks++;
      }
    }
    rows.push(shareRow(`false findings after ${name}`, alarms, checks, 0));
  }
  return rows;
}

async function misses(): Promise<Row[]> {
  const rows: Row[] = [];
  const selected = { deleted: 0, omitted: 0, others: 0 };
  for (const [name, take] of Object.entries(MASS_DELETIONS)) {
    let [missed, checks] = [0, 0];
    for (const pauseMs of PAUSES_MS)
      for (const site of sites()) {
        const deleted = new Set(deleteInMass(site, take, pauseMs).map(({ uuid }) => uuid));
        site.churn(HOUR_MS / 6);
        const { log, found } = await examine(site);
        checks++;
        if (found.length === 0) missed++;
        else {
          const restored = new Set(found.flatMap((one) => selectedRows(log, one)));
          selected.deleted += deleted.size;
          selected.omitted += deleted.difference(restored).size;
          selected.others += restored.difference(deleted).size;
        }
      }
    rows.push(shareRow(`missed deletions of ${name}`, missed, checks, 5));
  }
  return [
    ...rows,
    shareRow("deleted rows that the printed commands omit", selected.omitted, selected.deleted, 1),
    shareRow("rows of ordinary deletions that they include", selected.others, selected.deleted, 5),
  ];
}

function selectedRows(log: readonly LoggedTransaction[], { selection }: MassDeletion): string[] {
  return log
    .filter(({ atMs }) => selection.sinceMs <= atMs && atMs <= selection.untilMs)
    .flatMap(({ rows }) => rows)
    .filter(({ table, key }) => key === undefined && (selection.tables?.includes(table) ?? true))
    .map(({ uuid }) => uuid);
}
