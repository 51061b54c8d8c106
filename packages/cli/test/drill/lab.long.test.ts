/** `ovnha drill` on five hosts, with ovn-northd, a controller and a writer. */
import { canLab, NO_COMPLAINT, startLab, startOracle } from "@ovnha/testkit/lab";
import { expect, test } from "vitest";

test.skipIf(!canLab())("after a drill with a restart, nothing is lost and the network works", async () => {
  await using lab = await startLab({ members: 5 });
  using oracle = await startOracle(lab);
  lab.operator.describe(lab.members);
  await oracle.before();
  const output = await lab.operator.must("drill", "--yes", "--restart", "m2", "--max-pause", "1m");
  expect(output).toMatch(/drill passed: .* restart of m2: /);
  expect(await oracle.judge("healthy", { isQuick: true }), lab.transcript).toEqual(NO_COMPLAINT);
});
