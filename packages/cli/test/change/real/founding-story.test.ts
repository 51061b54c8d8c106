/** The disaster that this project exists for, cured by one command. `bench/recover.ts` measures its time. */
import { realOvs } from "@ovnha/testkit";
import { complaintsAbout, foundingDisaster, ovnha, startLoopback, stateOf } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";

test.skipIf(realOvs() === "skip")(
  "two of three disks are wiped, and no row is lost",
  { timeout: 420_000 },
  async () => {
    await using lab = await startLoopback({ switches: 100, northd: true });
    await foundingDisaster(lab);
    const before = await stateOf(lab);
    expect(before.databases).toMatchObject(lab.keys.map((key) => ({ serving: [], stored: lab.acknowledged[key] })));
    expect(lab.rows.sb.filter((row) => row.startsWith("Datapath_Binding "))).toHaveLength(100);

    const { code, output } = await ovnha(lab, ["recover", "--yes"]);
    expect(code, output).toBe(0);
    expect((await complaintsAbout(lab, before, "healthy")).found, output).toEqual([]);
  },
);
