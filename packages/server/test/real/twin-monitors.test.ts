/** Monitors that change their conditions and resume after a transaction, on a member of ours and on ovsdb-server. */
import {
  type Json,
  type JsonObject,
  parseJsonExact,
  parseSchema,
  stringifyJson,
  type TableSchema,
  ZERO_UUID,
} from "@ovnha/client/core";
import { ovsVersion } from "@ovnha/testkit/environment";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { startCluster } from "../../src/index.ts";
import { asImitated, comparable, ordered } from "../support/comparable.ts";
import { clause, historiesOf, SCHEMA } from "../support/histories.ts";
import { RealPeer } from "../support/peer.ts";

const RUNS = Number(process.env["RUNS"] ?? 4);

/** A member of release 3.1.0 cannot read all differences of sets with a limit that it writes into its log. */
const UNLIMITED = JSON.parse(JSON.stringify(SCHEMA), (_, value) =>
  value?.max > 1 ? { ...value, min: 0, max: "unlimited" } : value,
) as JsonObject;
const TABLES = [...parseSchema(UNLIMITED).tables.values()];
const METHODS = ["monitor", "monitor_cond", "monitor_cond_since"] as const;

type Step =
  | { readonly type: "transact"; readonly operations: readonly JsonObject[] }
  /** Replaces the monitor. `back` counts transactions; beyond the first one, the server has never had the id. */
  | { readonly type: "monitor"; readonly method: string; readonly requests: JsonObject; readonly back: number }
  | { readonly type: "change"; readonly requests: JsonObject; readonly isRenamed: boolean };

/** No clause twice: ovsdb-server overlooks `true` beside two `false`. */
const where = (table: TableSchema): fc.Arbitrary<Json> =>
  fc.uniqueArray(fc.oneof({ weight: 5, arbitrary: clause(table) }, { weight: 1, arbitrary: fc.boolean() }), {
    maxLength: 3,
  });
const mostly = fc.constantFrom(true, true, true, true, false);

function request(table: TableSchema, method: string): fc.Arbitrary<Json> {
  return fc.record({
    columns: fc.subarray(["_version", ...table.columns.keys()]),
    select: fc.record({ initial: mostly, insert: mostly, delete: mostly, modify: mostly }),
    ...(method === "monitor" ? {} : { where: where(table) }),
  }) as fc.Arbitrary<Json>;
}

const monitor = fc.constantFrom(...METHODS, METHODS[2], METHODS[2], METHODS[2]).chain((method) =>
  fc.record({
    type: fc.constant("monitor"),
    method: fc.constant(method),
    requests: fc.record(Object.fromEntries(TABLES.map((table) => [table.name, request(table, method)]))),
    back: fc.integer({ min: 0, max: 5 }),
  }),
) as fc.Arbitrary<Step>;

/** One table at a time: after an error in a second one, ovsdb-server keeps the new condition of the first. */
const change = fc.constantFrom(...TABLES).chain((table) =>
  fc.record({
    type: fc.constant("change"),
    requests: where(table).map((clauses) => ({ [table.name]: [{ where: clauses }] })),
    isRenamed: fc.boolean(),
  }),
) as fc.Arbitrary<Step>;

const steps = fc
  .tuple(historiesOf(UNLIMITED), historiesOf(UNLIMITED))
  .chain((histories) =>
    fc.tuple(
      ...histories
        .flat()
        .map((operations) =>
          fc
            .array(fc.oneof(monitor, change, change), { maxLength: 2 })
            .map((before): Step[] => [...before, { type: "transact", operations }]),
        ),
    ),
  )
  .map((groups) => groups.flat());

async function dialogue(engine: "embedded" | "ovsdb-server", all: readonly Step[]): Promise<Json[]> {
  await using cluster = await startCluster({ schema: UNLIMITED, members: 1, engine });
  using peer = new RealPeer(cluster.remote);
  const ids: string[] = [];
  const learnLastId = async (): Promise<void> => {
    const { result } = await peer.call("monitor_cond_since", ["Lab", "last", {}, ZERO_UUID]);
    await peer.call("monitor_cancel", ["last"]);
    const [, id] = result as readonly [boolean, string];
    if (id !== ids.at(-1)) ids.push(id);
  };
  let name = 0;
  const perform = async (step: Step): Promise<Json> => {
    if (step.type === "transact") {
      const answer = await peer.call("transact", ["Lab", ...step.operations]);
      await learnLastId();
      return comparable(engine === "embedded" ? answer : asImitated(answer, step.operations), step.operations);
    }
    if (step.type === "change") {
      const newName = name + Number(step.isRenamed);
      const answer = await peer.call("monitor_cond_change", [name, newName, step.requests]);
      if (answer.error === undefined) name = newName;
      return answer as Json;
    }
    await peer.call("monitor_cancel", [name]);
    const since = step.method === "monitor_cond_since" ? [ids.at(-1 - step.back) ?? ZERO_UUID.replace("0", "f")] : [];
    const answer = await peer.call(step.method, ["Lab", name, step.requests, ...since]);
    // Of errors in several tables, either may be the first.
    return answer.error === undefined ? (answer as Json) : "refused";
  };
  await learnLastId();
  const told: Json[] = [];
  for (const step of all) {
    const text = stringifyJson([await perform(step), peer.notices()]);
    const numbered = ids.reduce((each, id, at) => each.replaceAll(id, `transaction ${at}`), text);
    told.push([step as Json, ordered(parseJsonExact(numbered))]);
  }
  return told;
}

test.skipIf(ovsVersion() === undefined)(
  `${RUNS} random histories with new conditions and resumed monitors`,
  async () => {
    const { seed = Date.now() } = fc.readConfigureGlobal();
    for (const all of await fc.sample(steps, { numRuns: RUNS, seed })) {
      const [own, theirs] = [await dialogue("embedded", all), await dialogue("ovsdb-server", all)];
      for (const [at, each] of theirs.entries()) expect(own[at], `OVNHA_SEED=${seed}, step ${at}`).toEqual(each);
    }
  },
  600_000,
);
