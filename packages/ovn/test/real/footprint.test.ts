/** `keep` skips the changes outside a plan's footprint, so no such change may alter the result of planning again. */
import type { Database } from "@ovnha/client";
import { realOvs } from "@ovnha/testkit";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { DesiredState } from "../../src/index.ts";
import { Reconciler } from "../../src/reconcile/edge/reconciler.ts";
import { Footprint } from "../../src/reconcile/footprint.ts";
import { type Ovn, startNorthbound } from "../support/ovn.ts";
import { addStrangers, states } from "../support/states.ts";

const one = <const T>(...values: T[]): fc.Arbitrary<T> => fc.constantFrom(...values);
const TABLES = [
  "Logical_Switch",
  "Logical_Router",
  "Port_Group",
  "Address_Set",
  "Load_Balancer",
  "Load_Balancer_Group",
];

/** Commands of ovn-nbctl. Those that name a missing row fail, and change nothing. */
const commands = fc
  .tuple(one("s1", "x-sw", "y-sw"), one("p1", "x-port", "y-port"), one("lb1", "x-lb", "x-lb2"), one("pg1", "y-pg"))
  .chain(([sw, port, lb, group]) =>
    one(
      `--add-duplicate ls-add ${sw}`,
      `ls-del ${sw}`,
      `set Logical_Switch ${sw} name=z`,
      `set Logical_Switch y-sw name=${sw}`,
      `set Logical_Switch ${sw} other_config:a=3`,
      `clear Logical_Switch ${sw} external_ids`,
      `set Logical_Switch ${sw} external_ids:"ovnha:owner"=me`,
      `lsp-add ${sw} new-port`,
      `lsp-del ${port}`,
      `set Logical_Switch_Port ${port} name=z`,
      `set Logical_Switch_Port ${port} type=z`,
      `--id=@p get Logical_Switch_Port ${port} -- add Logical_Switch ${sw} ports @p`,
      `pg-set-ports ${group} ${port}`,
      `acl-add ${sw} to-lport 900 ip4 drop`,
      `acl-del ${sw}`,
      `create Load_Balancer name=${lb}`,
      `set Load_Balancer ${lb} name=z`,
      `lb-del ${lb}`,
      `ls-lb-add ${sw} ${lb}`,
      "clear Address_Set x-as addresses",
      "destroy Address_Set x-as",
      "dhcp-options-create 10.1.0.0/16",
      "clear NB_Global . options",
    ),
  );

async function reset({ nb, nbctl }: Ovn): Promise<void> {
  const tables = [...TABLES, "DHCP_Options", "DNS", "Meter", "NB_Global"];
  // The server refuses to delete a row while a child of a row in the same transaction refers to it.
  for (const table of tables) await nb.transactRaw([{ op: "delete", table, where: [] }]);
  await addStrangers(nb);
  await nbctl(..."ls-add y-sw -- lsp-add y-sw y-port -- pg-add y-pg".split(" "));
}

/** Applies a state, and returns the footprint of the plan that finds nothing left to do. */
async function converge(reconciler: Reconciler, desired: DesiredState): Promise<Footprint> {
  await reconciler.apply({ desired, isPartial: false });
  const { promise, resolve } = Promise.withResolvers<Footprint>();
  await reconciler.apply({ desired, isPartial: false, onPlan: (planned) => resolve(new Footprint(planned)) });
  return promise;
}

describe.skipIf(realOvs() === "skip")("a plan's footprint", { timeout: 120_000 }, () => {
  test("has every change that gives the next plan something to do or to refuse", async () => {
    await using ovn = await startNorthbound();
    const reconciler = new Reconciler(ovn.nb as unknown as Database);
    await fc.assert(
      fc.property(states, fc.array(commands, { minLength: 6, maxLength: 6 }), async (desired, lines) => {
        await reset(ovn);
        for (const line of lines) {
          using footprint = await converge(reconciler, desired).catch(() => undefined);
          if (footprint === undefined) return;
          await ovn.nbctl(...line.split(" ")).catch(() => {});
          const outcome = await reconciler.plan(desired).then(({ isEmpty }) => isEmpty, String);
          if (!footprint.isOutdated) expect(outcome, line).toBe(true);
        }
      }),
      { numRuns: Number(process.env["OVNHA_RUNS"] ?? 40), endOnFailure: true },
    );
  });

  test("lacks the rows of other programs, until one of them meets the desired state", async () => {
    await using ovn = await startNorthbound();
    await reset(ovn);
    const reconciler = new Reconciler(ovn.nb as unknown as Database);
    const desired = { owner: "me", Logical_Switch: [{ name: "s1", ports: [{ name: "p1" }], load_balancer: ["x-lb"] }] };
    using footprint = await converge(reconciler, desired);
    const isOutdatedBy = async (line: string): Promise<boolean> => {
      await ovn.nbctl(...line.split(" "));
      await reconciler.synced(() => ({}));
      return footprint.isOutdated;
    };
    expect(await isOutdatedBy("lsp-add y-sw pod -- pg-set-ports y-pg pod -- ls-add other")).toBe(false);
    expect(await isOutdatedBy("lsp-del pod -- set Logical_Switch x-sw other_config:a=1")).toBe(false);
    expect(await isOutdatedBy("create Load_Balancer name=x-lb")).toBe(true);
  });
});
