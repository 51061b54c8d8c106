/** `restore --at` makes the cluster that the members' logs had at a moment. */
import { createHash, randomUUID } from "node:crypto";
import { appendFileSync, copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "@ovnha/dbfile";
import { readSourceAt } from "@ovnha/operations";
import { rawCall, realOvs, waitFor } from "@ovnha/testkit";
import { type Loopback, ovnha, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";

const flat = (text: string) => text.replace(/\s+/g, " ");
const compact = (lab: Loopback, member: string) =>
  rawCall(`unix:${lab.server(member).run}.ctl`, "ovsdb-server/compact", []);

/** Returns a moment after all writes so far, and before all that follow. */
async function now(): Promise<string> {
  const ms = Date.now();
  await waitFor(() => Date.now() > ms, { what: "the next millisecond" });
  return new Date(ms).toISOString();
}

describe.skipIf(realOvs() === "skip")("restore --at", { timeout: 240_000 }, () => {
  test("uses the one log that reaches back, and leaves Southbound alone", async () => {
    await using lab = await startLoopback();
    const [wanted, at] = [[...lab.acknowledged.nb], await now()];
    for (const key of lab.keys) await lab.writeToAll(key);
    for (const member of ["m1", "m2"]) await compact(lab, member);
    const southbound = lab.servers("sb").map((server) => server.pid());

    const refused = await ovnha(lab, ["restore", "--at", at, "--yes"]);
    expect([refused.code, refused.output]).toEqual([1, expect.stringContaining("STILL_ALIVE")]);
    const { code, output } = await ovnha(lab, ["restore", "--at", at, "--accept", "still-alive", "--yes"]);
    expect(code, output).toBe(0);
    expect(flat(output)).toContain(`OVN_Northbound as of ${at}, from the Raft log on m3`);
    for (const server of lab.servers("nb")) expect((await writesOn(server)).sort()).toEqual(wanted.sort());
    expect(lab.servers("sb").map((server) => server.pid())).toEqual(southbound);
  });

  test("says where the logs begin and which backup is earlier, and reads a collected file", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const [backups, copy] = [join(lab.folder, "m1", "log"), join(lab.folder, "collected.db")];
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    const [backup] = JSON.parse((await ovnha(lab, ["backup", "take", "--json"])).output).backups;
    await lab.writeToAll();
    const [wanted, at] = [[...lab.acknowledged.nb], await now()];
    await lab.writeToAll();
    copyFileSync(lab.server("m2").file, copy);
    for (const member of lab.members) await compact(lab, member);

    const { code, output } = await ovnha(lab, ["restore", "--at", at, "--yes"]);
    const about = await inspect(lab.server("m1").file);
    const begins = new Date(about.format === "clustered" ? about.snapshot.dateMs! : 0).toISOString();
    expect(code).toBe(3);
    expect(flat(output)).toContain(`the Raft log on m1 begins at ${begins.slice(0, 19).replace("T", " ")}`);
    expect(flat(output)).toContain(`last backup before that time: ${backup.path}`);
    expect(await ovnha(lab, ["restore", "--at", "2999-01-01 00:00"])).toMatchObject({ code: 64 });

    const unborn = await ovnha(lab, ["restore", copy, "--at", "2020-01-01 00:00", "--dry-run"]);
    expect([unborn.code, unborn.output]).toEqual([3, expect.stringContaining("no database log covers")]);
    const early = await ovnha(lab, ["restore", backups, "--at", at, "--accept", "still-alive", "--yes"]);
    expect([early.code, early.output]).toEqual([1, expect.stringContaining("SOURCE_ENDS_EARLY")]);
    expect(flat(early.output)).toContain(`ovnha restore --at ${at}`);
    const restored = await ovnha(lab, ["restore", copy, "--at", at, "--accept", "still-alive", "--yes"]);
    expect(restored.code, restored.output).toBe(0);
    expect((await writesOn(await lab.leader())).sort()).toEqual(wanted.sort());
  });

  test("keeps the guards of a backup, and warns of a clock that has gone back", async () => {
    await using lab = await startLoopback({ databases: ["nb"], members: 1 });
    const taken = await ovnha(lab, ["backup", "take", "--into", join(lab.folder, "backups"), "--json"]);
    const [{ path, manifest }] = JSON.parse(taken.output).backups;
    const [atMs, file] = [Date.now(), join(lab.folder, "copy.db")];
    const read = (path: string) => readSourceAt(lab.site, { atMs, path, folder: lab.folder });
    expect(await read(path)).toMatchObject({ cid: manifest.cluster.cid, problems: [] });
    copyFileSync(path, file);
    for (const [number, _date] of [atMs + 3_600_000, atMs - 1].entries()) {
      const body = `${JSON.stringify({ Address_Set: { [randomUUID()]: { name: `set${number}` } }, _date })}\n`;
      appendFileSync(file, `OVSDB JSON ${body.length} ${createHash("sha1").update(body).digest("hex")}\n${body}`);
    }
    appendFileSync(file, `OVSDB JSON 99 ${"0".repeat(40)}\n{`);
    expect((await read(file)).warnings).toEqual([expect.stringContaining("loses 1 write dated before")]);
    copyFileSync(file, path);
    expect((await read(path)).problems).not.toEqual([]);
  });
});
