/** `untilUp` looks only at the ports that have changed. */
import { expect, test, vi } from "vitest";
import { startNorthbound } from "../support/ovn.ts";

/** Starts to wait for the ports "a" and "b", which are down, and returns when the call follows them. */
async function waiting() {
  const ovn = await startNorthbound();
  const { nb } = ovn;
  await nb.apply({ owner: "me", Logical_Switch: [{ name: "sw", ports: [{ name: "a" }, { name: "b" }] }] });
  const replicate = vi.spyOn(nb, "replicate");
  const isUp = vi.fn();
  const done = nb.untilUp(["a", "b"]).then(isUp, (error: unknown) => error);
  await replicate.mock.results[0]?.value;
  const change = async (name: string, columns: { up?: boolean; name?: string }): Promise<void> => {
    await nb.transact((tx) => tx.where("Logical_Switch_Port", { name }).update(columns));
    await nb.select("NB_Global");
  };
  return { ...ovn, done, isUp, change };
}

test("the ports must be up at the same time", async () => {
  await using ports = await waiting();
  await ports.change("a", { up: true });
  await ports.change("a", { up: false });
  await ports.change("b", { up: true });
  expect(ports.isUp).not.toHaveBeenCalled();
  await ports.change("a", { up: true });
  await ports.done;
  expect(ports.isUp).toHaveBeenCalled();
});

test("a port that was up and is gone ends the wait", async () => {
  await using ports = await waiting();
  await ports.change("a", { up: true });
  await ports.change("a", { name: "c" });
  expect(await ports.done).toMatchObject({ code: "VALUE", column: "name" });
});
