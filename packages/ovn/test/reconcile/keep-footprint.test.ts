/** `keep` skips unrelated changes, but none that its function may have missed. */
import type { Database } from "@ovnha/client";
import { expect, test } from "vitest";
import type { DesiredState } from "../../src/index.ts";
import { Reconciler } from "../../src/reconcile/edge/reconciler.ts";
import { Footprint } from "../../src/reconcile/footprint.ts";
import { namesOf, startNorthbound } from "../support/ovn.ts";

const owner = "me";
const Logical_Switch = [{ name: "web" }];

test("the function runs again if an own row changes after it has read that row", async () => {
  await using ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.apply({ owner, Logical_Switch });
  let isFirst = true;
  const desired = async (): Promise<DesiredState> => {
    const [web] = await nb.select("Logical_Switch");
    if (isFirst)
      await nb.transact((tx) =>
        tx.row("Logical_Switch", web!._uuid).mutate((row) => row.external_ids.set("tenant", "red")),
      );
    isFirst = false;
    const name = web?.external_ids.get("tenant");
    return { owner, Logical_Switch, Address_Set: name === undefined ? [] : [{ name }] };
  };
  await using _kept = nb.keep(desired, { lock: owner });
  await expect.poll(() => namesOf(nb, "Address_Set"), { timeout: 5_000 }).toEqual(["red"]);
});

test("an unrelated change before the plan does not start another round", async () => {
  await using ovn = await startNorthbound();
  const reconciler = new Reconciler(ovn.nb as unknown as Database);
  const task = { desired: { owner, Logical_Switch }, isPartial: false };
  await reconciler.apply(task);
  const router = await ovn.nb.transact((tx) => tx.insert("Logical_Router", {}));
  const { promise, resolve } = Promise.withResolvers<Footprint>();
  await reconciler.apply({ ...task, onPlan: (planned) => resolve(new Footprint(planned, [router])) });
  using footprint = await promise;
  expect(footprint.isOutdated).toBe(false);
});
