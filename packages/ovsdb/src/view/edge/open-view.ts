import { ValueError } from "../../error/index.ts";
import { rejectDroppedCondition } from "../../operation/dropped-condition.ts";
import type { Replicas, ReplicateOptions } from "../../replica/edge/replicas.ts";
import type { AnySchema } from "../../schema/define.ts";
import type { TableName, WhereOf } from "../../schema/row-types.ts";
import type { OrRows } from "../../value/uuid.ts";
import { planView, type ViewPlan } from "../shape.ts";
import type { LiveView } from "../typed-view.ts";
import { viewOf } from "../view.ts";

export type ViewOptions<S extends AnySchema, T extends TableName<S>> = ReplicateOptions & {
  /**
   * The rows of the view, as in `tx.where`: all clauses must hold. It can name columns that are not in the shape, and it does
   * not apply to rows behind references. Default: all rows.
   */
  readonly where?: OrRows<WhereOf<S, T>>;
};

/** See `Database.view`. All tables of a view share one monitor, so that an update brings their changes together. */
export async function openView<S extends AnySchema, T extends TableName<S>, Shape>(
  replicas: Replicas,
  table: T,
  shape: Shape,
  options: ViewOptions<S, T>,
): Promise<LiveView<S, T, Shape>> {
  const { where = true } = options;
  let plan: ViewPlan | undefined;
  const { replica, members } = await replicas.open((server, program) => {
    const front = program.tables.get(table) ?? server.tables.get(table);
    if (front !== undefined && plan === undefined)
      rejectDroppedCondition(front, options, "view(table, shape, { where: { column: value } })");
    const next = planView({ server, program }, table, shape, where);
    plan ??= next;
    if (JSON.stringify(next.front) === JSON.stringify(plan.front)) return plan.wishes;
    throw new ValueError(table, undefined, "the new schema changes a reference that the view follows; reopen the view");
  }, options);
  const { synced, close } = members;
  return Object.defineProperties(viewOf(replica, plan as ViewPlan), {
    freshness: { get: () => replica.freshness },
    missing: { get: () => members.missing },
    synced: { value: synced },
    close: { value: close },
    [Symbol.asyncDispose]: { value: close },
  }) as unknown as LiveView<S, T, Shape>;
}
