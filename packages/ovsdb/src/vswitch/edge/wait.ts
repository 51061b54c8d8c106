/** Waits for ovs-vswitchd through `next_cfg` and `cur_cfg` (ovs-vswitchd.conf.db(5), "Open_vSwitch TABLE"). */
import type { Database } from "../../database/edge/database.ts";
import { OvsdbError, TimeoutError, ValueError } from "../../error/index.ts";
import type { Clock } from "../../runtime/edge/clock.ts";
import { within } from "../../runtime/edge/wait.ts";
import { failureOf, InterfaceError } from "../interface-error.ts";
import type { VSwitch } from "../schema.ts";

/** The options of `waitForVswitchd`. */
export type VswitchdOptions = {
  /** Names of interfaces that must work afterwards. Default: none, because those of other programs may be broken. */
  readonly interfaces?: readonly string[] | undefined;
  /** Milliseconds for the whole call. Default: 30,000; Infinity removes the limit. */
  readonly timeoutMs?: number | undefined;
  /** Ends the wait. The call rejects with the signal's reason. */
  readonly signal?: AbortSignal | undefined;
};

type Inner = { readonly signal: AbortSignal; readonly timeoutMs: number };

const TIMEOUT_MS = 30_000;

/** See `VSwitchDatabase.waitForVswitchd`. */
export async function waitForVswitchd(
  database: Database<VSwitch>,
  clock: Clock,
  { interfaces = [], timeoutMs = TIMEOUT_MS, signal }: VswitchdOptions,
): Promise<void> {
  if (!Array.isArray(interfaces))
    throw new ValueError(undefined, undefined, 'interfaces must be a list of names, such as ["eth0"]');
  signal?.throwIfAborted();
  // One limit covers all steps, so they have none of their own.
  const stop = new AbortController();
  const inner: Inner = { signal: stop.signal, timeoutMs: Number.POSITIVE_INFINITY };
  const work = untilApplied(database, inner).then(() => checkInterfaces(database, interfaces, inner));
  const late = (): TimeoutError => {
    const server = database.status.state === "ready" ? "ovs-vswitchd" : "ovsdb-server";
    const what = `ovs-vswitchd has not confirmed the configuration within ${timeoutMs} ms`;
    return new TimeoutError(`${what}; check that ${server} is running. The committed changes stay in the database`);
  };
  await within(clock, work, { signal, timeoutMs }, late).finally(() => stop.abort());
}

async function untilApplied(database: Database<VSwitch>, inner: Inner): Promise<void> {
  // The replica comes first, because it waits for a server. It also follows one that restarts.
  await using replica = await database.replicate({ Open_vSwitch: ["cur_cfg"] }, inner);
  const [root] = await database.transact((tx) => {
    tx.where("Open_vSwitch", true).mutate((row) => row.next_cfg.add(1));
    return tx.select("Open_vSwitch", { columns: ["next_cfg"] });
  }, inner);
  if (root === undefined) {
    const message = "the table Open_vSwitch has no row; create it with: ovs-vsctl --no-wait init";
    throw new OvsdbError("EXPECTATION", message, { table: "Open_vSwitch" });
  }
  await replica.Open_vSwitch.until(({ cur_cfg }) => cur_cfg >= root.next_cfg, inner);
}

/** ovs-vswitchd writes `ofport` and `error` in the same transaction as `cur_cfg`. */
async function checkInterfaces(database: Database<VSwitch>, names: readonly string[], inner: Inner): Promise<void> {
  if (names.length === 0) return;
  const rows = await database.select("Interface", { columns: ["name", "ofport", "error"], ...inner });
  const byName = new Map(rows.map((row) => [row.name, row]));
  const failures = new Map<string, string>();
  for (const name of names) {
    const failure = failureOf(byName.get(name));
    if (failure !== undefined) failures.set(name, failure);
  }
  if (failures.size > 0) throw new InterfaceError(failures);
}
