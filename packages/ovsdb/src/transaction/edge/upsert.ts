/** Inserts a row, or updates the one that has its key, also when other clients do the same. */
import { ConflictError, ValueError } from "../../error/index.ts";
import { pause } from "../../runtime/edge/wait.ts";
import { synchronous } from "../../safety.ts";
import type { TransactionBuilder } from "../builder.ts";
import type { InsertedRow } from "../symbols.ts";
import { planUpsert, type UpsertPlan } from "../upsert.ts";
import { checkColumns } from "../wrong-call.ts";
import { Call } from "./call.ts";
import type { TransactOptions } from "./host.ts";
import { buildTransaction, commit, transact } from "./transact.ts";

const PAUSE_MS_MAX = 500;

type Options = TransactOptions & {
  readonly key?: readonly string[] | undefined;
  readonly onInsert?: ((tx: TransactionBuilder, row: InsertedRow) => unknown) | undefined;
};

/** Resolves with the row's uuid. */
export function upsert(call: Call, table: string, row: object): Promise<unknown> {
  const { key, onInsert }: Options = call.options;
  checkColumns(row, "upsert(table, { column: value })");
  const plan = planUpsert(call.host.encoder(), table, row as Readonly<Record<string, unknown>>, key);
  const run = (): Promise<unknown> => upsertUntilCommitted(call, plan, onInsert);
  return call.options.dryRun === true ? run() : call.inTurn(run);
}

/** Looks the key up, and writes on the condition that the same rows still have it. */
async function upsertUntilCommitted(call: Call, plan: UpsertPlan, onInsert: Options["onInsert"]): Promise<unknown> {
  const { host, options } = call;
  const { table, where, row, fixed } = plan;
  for (let attempt = 1; ; attempt++) {
    const { signal, whileDown } = options;
    const reading = new Call(host, { signal, whileDown, timeoutMs: call.leftMs });
    const found = await transact(reading, (tx) => tx.where(table, where).select(["_uuid", ...fixed]));
    if (found.length > 1) {
      const remedy = "delete the duplicates, or choose a key that is unique";
      throw new ValueError(table, undefined, `${found.length} rows have the key of this upsert; ${remedy}`);
    }
    const [existing] = found;
    const rows = found.map(({ _uuid }) => ({ _uuid }));
    const { builder, value } = buildTransaction(call, (tx) => {
      tx.add("verify", host.encoder().wait(table, { where, columns: ["_uuid"], until: "==", rows, timeout: 0 }));
      if (existing === undefined) {
        const inserted = tx.insert(table, row);
        synchronous(onInsert?.(tx, inserted), "onInsert");
        return inserted;
      }
      const changes = plan.changesFor(existing);
      if (Object.keys(changes).length > 0) tx.row(table, existing).update(changes);
      return existing["_uuid"];
    });
    try {
      return await commit(call, builder, value);
    } catch (error) {
      if (!(error instanceof ConflictError)) throw error;
      await pause(host.clock, Math.min(PAUSE_MS_MAX, 2 ** attempt) * (host.clock.seed() / 2 ** 32), signal);
      const details = "other writers inserted or deleted a row with this key on every attempt; raise timeoutMs";
      if (call.isTooLate) throw new ConflictError(attempt, details, { cause: error });
    }
  }
}
