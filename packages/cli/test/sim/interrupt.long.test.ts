/** SIGINT to one process, and to a whole group of processes that fills a table. */
import { expect, test } from "vitest";
import { signalled } from "./support/signalled.ts";

test.each(["process", "group"] as const)("a table of plans: SIGINT to the %s", async (receiver) => {
  const args = ["sim", "plan", "--wait", "5s,10s,20s", "--down", "2s,5s", "--seeds", "10000"];
  const { status, out, err } = await signalled(args, receiver);
  expect({ status, err }).toEqual({ status: 130, err: "" });
  expect(out).toMatch(/Interrupted: .* \d+ of 60000 runs/);
});

test("a terminal sends SIGINT to the whole group of processes, workers among them", async () => {
  const args = ["sim", "sweep", "s1", "--seeds", "1000000", "--workers", "2"];
  const { status, out, err } = await signalled(args, "group");
  expect({ status, err }).toEqual({ status: 130, err: "" });
  expect(out).toMatch(/Interrupted: .* \d+ runs?/);
});
