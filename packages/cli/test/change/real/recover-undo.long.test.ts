/** An undo of a recovery must leave a site that works. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs } from "@ovnha/testkit";
import { fault, ovnha, startLoopback } from "@ovnha/testkit/loopback";
import { expect, test } from "vitest";

test.skipIf(realOvs() === "skip")(
  "a recovery of members that had no files cannot be undone",
  async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const backups = join(lab.folder, "m1", "log");
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    expect(await ovnha(lab, ["backup", "take"])).toMatchObject({ code: 0 });
    for (const member of lab.members) await fault(lab, "wiped", member);
    const recovered = await ovnha(lab, ["recover", "--yes"]);
    expect(recovered.code, recovered.output).toBe(0);
    const pids = lab.servers("nb").map((server) => server.pid());

    const { code, output } = await ovnha(lab, ["recover", "--undo", "--yes", "--accept", "lose-writes"]);
    expect([code, output]).toEqual([1, expect.stringContaining("no member has a database file from before")]);
    expect(lab.servers("nb").map((server) => server.pid())).toEqual(pids);
    await lab.writeToAll();
  },
  120_000,
);
