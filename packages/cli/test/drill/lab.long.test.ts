/** `ovnha drill` as a process, on five members with OVN's schemas and a running ovn-northd. */
import { realOvs } from "@ovnha/testkit";
import { complaintsAbout, ovnha, startLoopback, stateOf } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";

test.skipIf(realOvs() === "skip")(
  "after a drill with a restart, nothing is lost and ovn-northd translates",
  { timeout: 200_000 },
  async () => {
    await using lab = await startLoopback({ members: 5, northd: true });
    const before = await stateOf(lab);
    const ran = await ovnha(lab, ["drill", "--yes", "--restart", "m2", "--max-pause", "1m"]);
    expect(ran).toMatchObject({ code: 0, output: expect.stringMatching(/drill passed: .* restart of m2: /) });
    await lab.translated();
    expect((await complaintsAbout(lab, before, "healthy")).found).toEqual([]);
  },
);
