/** Restores from a real `backup take --follow`, and goes back to moments around rebuilds and conversions. */
import { execFileSync } from "node:child_process";
import { appendFileSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { listStreams } from "@ovnha/backup/internal";
import { schemaOf } from "@ovnha/dbfile/internal";
import { realOvs, waitFor } from "@ovnha/testkit";
import { type Loopback, ovnha, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { describe, expect, onTestFinished, test } from "vitest";
import { expectTranslation, startInUse } from "./under-load.ts";

type Moment = { readonly at: string; readonly writes: readonly string[] };

const ALIVE = ["--accept", "still-alive"];

/** Runs a command, checks its exit code, and returns its output as one line. */
async function exits(expected: number, lab: Loopback, ...args: string[]): Promise<string> {
  const { code, output } = await ovnha(lab, args);
  expect(code, output).toBe(expected);
  return output.replace(/\s+/g, " ");
}

/** Writes a row, and returns a moment after that write and before all that follow. */
async function write(lab: Loopback): Promise<Moment> {
  await lab.writeToAll();
  const ms = Date.now();
  await waitFor(() => Date.now() > ms, { what: "the next millisecond" });
  return { at: new Date(ms).toISOString(), writes: lab.acknowledged.nb.toSorted() };
}

/** Like `write`, for a moment that the continuous backup of every database has reached. */
async function writeAndSync(lab: Loopback, backups: string): Promise<Moment> {
  const { writes } = await write(lab);
  const sync = async (): Promise<string> => {
    const ms = Date.now();
    const reached = async (): Promise<boolean> =>
      (await listStreams(backups)).filter(({ state }) => state.currentMs > ms).length === lab.keys.length;
    await waitFor(reached, { what: "the continuous backup", deadlineMs: 60_000 });
    return new Date(ms).toISOString();
  };
  // The backup dates a change when it arrives, which is before the first sync.
  await sync();
  return { at: await sync(), writes };
}

async function expectRows(lab: Loopback, { writes }: Moment): Promise<void> {
  expect((await writesOn(await lab.leader())).sort()).toEqual(writes);
}

async function wipe(lab: Loopback, members: readonly string[]): Promise<void> {
  for (const server of lab.keys.flatMap((key) => lab.servers(key))) {
    await server.kill();
    if (members.includes(server.host.name)) rmSync(server.file);
  }
}

// The timeout exceeds that of one command, so that a command which hangs fails with its output.
describe.skipIf(realOvs() === "skip")("restore", { timeout: 600_000 }, () => {
  test("chooses plainly between the periodic and the continuous backup", async () => {
    await using lab = await startLoopback();
    const backups = join(lab.folder, "backups");
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    await exits(0, lab, "backup", "take", "--into", backups);
    const kill = new AbortController();
    onTestFinished(() => kill.abort());
    const following = ovnha(lab, ["backup", "take", "--follow"], kill.signal);
    await writeAndSync(lab, backups);
    const early = await writeAndSync(lab, backups);

    let isChecked = false;
    const checks = Promise.all(["verify", "rehearse"].map((verb) => ovnha(lab, ["backup", verb]))).finally(() => {
      isChecked = true;
    });
    while (!isChecked) await lab.write();
    for (const check of await checks)
      expect(check).toMatchObject({ code: 0, output: expect.stringContaining("continuous/") });
    const last = await writeAndSync(lab, backups);
    kill.abort();
    await following;
    for (const { path } of await listStreams(backups)) appendFileSync(path, `OVSDB JSON 99 ${"0".repeat(40)}\n{`);
    await exits(0, lab, "backup", "rehearse", join(backups, "continuous"));

    const smaller = ["--accept", "source-smaller"];
    const rollback = await exits(0, lab, "restore", backups, ...ALIVE, ...smaller, "--dry-run");
    expect(rollback).toContain("restoring the periodic OVN_Northbound");
    await wipe(lab, lab.members);
    const refusal = await exits(1, lab, "restore", backups, "--yes");
    const files = /to keep those changes, run `ovnha restore (\S+) (\S+) --site /.exec(refusal)?.slice(1) ?? [];
    const regeneration = await exits(1, lab, "restore", backups, "--rebuild-sb", "--yes");
    expect(regeneration).toContain("cannot create an empty Southbound");
    expect(regeneration).toContain(`run \`ovnha restore ${files[0]} --rebuild-sb --site `);
    expect(await exits(3, lab, "restore", "--at", "0s ago")).toMatch(/ovnha recover.*nearest earlier/s);
    expect(await exits(0, lab, "restore", ...files, "--yes")).toContain("including any mistake");
    await expectRows(lab, last);

    await exits(0, lab, "restore", "--at", early.at, ...ALIVE, ...smaller, "--yes");
    await expectRows(lab, early);
    await wipe(lab, lab.members);
    await exits(0, lab, "restore", backups, "--at", last.at, "--accept", "source-behind", "--yes");
    await expectRows(lab, last);
  });

  test("names the files that cover the time before a rebuild, and warns of an older schema", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const [first, second] = [await write(lab), await write(lab)];
    const [leader, schema] = [await lab.leader(), join(lab.folder, "newer.ovsschema")];
    writeFileSync(schema, JSON.stringify({ ...((await schemaOf(leader.file)) as object), version: "99.0.0" }));
    execFileSync("ovsdb-client", ["convert", `unix:${leader.run}.sock`, schema]);
    await write(lab);
    expect(await exits(0, lab, "restore", "--at", first.at, ...ALIVE, "--yes")).toContain("schema from 99.0.0");
    const refusal = await exits(3, lab, "restore", "--at", second.at, ...ALIVE, "--yes");
    const [, file = ""] = /may cover that time: (\S+)/.exec(refusal) ?? [];
    await exits(0, lab, "restore", file, "--at", second.at, ...ALIVE, "--yes");
    await expectRows(lab, second);
  });

  test("leaves ovn-northd working after the undo of a rollback", async () => {
    await using lab = await startInUse();
    const { at } = await write(lab);
    await expectTranslation(lab, "later");
    const work = join(lab.folder, "work");
    await exits(0, lab, "restore", "--at", at, ...ALIVE, "--accept", "source-smaller", "--work", work, "--yes");
    const undone = await exits(0, lab, "restore", "--undo", work, "--accept", "lose-writes", "--yes");
    expect(undone).not.toMatch(/OVN_Southbound|ovn-controller/);
    await expectTranslation(lab, "after-undo");
  });

  test.each([true, false])("never reads an undone period from the old log (continuous backup: %s)", async (follows) => {
    await using lab = await startLoopback({ databases: ["nb"] });
    const [backups, work] = [join(lab.folder, "backups"), join(lab.folder, "work")];
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    const kill = new AbortController();
    onTestFinished(() => kill.abort());
    const following = follows && ovnha(lab, ["backup", "take", "--follow", "--into", backups], kill.signal);
    const moment = (): Promise<Moment> => (follows ? writeAndSync(lab, backups) : write(lab));
    const before = await moment();
    await exits(0, lab, "restore", "--at", before.at, ...ALIVE, "--work", work, "--yes");
    await moment();
    const during = await moment();
    await exits(0, lab, "restore", "--undo", work, "--accept", "lose-writes", "--yes");
    const afterUndo = follows ? [] : [new Date().toISOString()];
    await lab.write();
    kill.abort();
    await following;

    for (const at of [before.at, ...afterUndo, "0s ago"])
      await exits(0, lab, "restore", "--at", at, ...ALIVE, "--dry-run");
    const risks = [...ALIVE, "--accept", "source-cluster"];
    const output = await exits(follows ? 0 : 3, lab, "restore", "--at", during.at, ...risks, "--yes");
    if (follows) await expectRows(lab, during);
    else expect(output).toContain("may cover that time");
  });

  test("does not trust the end of the only log that is left", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await lab.server("m3").kill();
    await lab.write();
    await wipe(lab, ["m1", "m2"]);
    expect(await exits(3, lab, "restore", "--at", "0s ago", "--dry-run")).toContain("without a majority");
  });
});
