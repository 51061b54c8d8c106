/** A restore while clients insert and delete rows, of a database that is larger than 10,000,000 bytes. */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { realOvs, removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, expect, test } from "vitest";
import { Live } from "./live.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

test.skipIf(realOvs() === "skip")(
  "clients write all the time, and a restore that is killed and resumed ends with every row accounted for",
  { timeout: 300_000 },
  async () => {
    await using live = await Live.start(folder, ["nb"], 11);
    const backup = await live.take("backup");
    const work = join(folder, "work");
    const options = ["--site", live.describe(), "--accept", "STILL_ALIVE", "--work", work, "--yes"];
    const first = ["restore", backup, ...options];
    const killed = await live.run(first, { at: "[6/", afterMs: 20 });
    expect(killed.signal, killed.output).toBe("SIGKILL");
    expect(existsSync(join(work, "plan.json"))).toBe(true);
    const resumed = await live.run(["restore", "--resume", work, "--yes"]);
    expect(resumed.code, resumed.output).toBe(0);
    live.restored();
    expect(statSync(join(work, "nb.standalone.db")).size).toBeGreaterThan(10_000_000);
    expect(resumed.output).toMatch(/OVN_Northbound: the new backup (differs [\sa-z]+Address_Set|matches)/);
    expect(await live.unexplained(backup)).toEqual([]);
  },
);
