/** A member whose file is on a disk that really fills up. */
import { execFileSync } from "node:child_process";
import {
  copyFileSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { canNetns, rawCall, realOvs, removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import { describe, expect, onTestFinished, test } from "vitest";
import { type ClusterMember, type MemberPaths, startCluster } from "../../src/index.ts";

const schema = { name: "Lab", tables: { Item: { isRoot: true, columns: { name: { type: "string" } } } } };
/** The last page of a file takes the start of this, and no more. */
const LONG = "x".repeat(100_000);

const insert = ({ remote }: ClusterMember, name: string) =>
  rawCall(remote, "transact", ["Lab", { op: "insert", table: "Item", row: { name } }]);

for (const engine of ["embedded", "ovsdb-server"] as const)
  describe.skipIf(!canNetns() || (engine === "ovsdb-server" && realOvs() === "skip"))(`the engine ${engine}`, () => {
    /** Gives the last member a disk of its own, and fills that. */
    async function start(members: number) {
      const folder = temporaryFolder();
      const disk = join(folder, "disk");
      mkdirSync(disk);
      execFileSync("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", disk]);
      onTestFinished(() => {
        execFileSync("umount", ["-l", disk]);
        removeFolder(folder);
      });
      const cluster = await startCluster({
        engine,
        schema,
        members,
        folder: join(folder, "c"),
        electionTimerMs: 600_000,
      });
      onTestFinished(() => cluster[Symbol.asyncDispose]() as Promise<void>);
      const member = cluster.member(members - 1);
      const { file, log = "" } = member.paths as MemberPaths;
      await member.kill();
      copyFileSync(file, join(disk, "db"));
      rmSync(file);
      symlinkSync(join(disk, "db"), file);
      await member.start();
      await insert(await cluster.untilLed(), "before");
      await cluster.untilSettled();
      const { bavail, bsize } = statfsSync(disk);
      writeFileSync(join(disk, "ballast"), Buffer.alloc(bavail * bsize));
      const untilRefused = () =>
        waitFor(() => /\|ovsdb_log\|WARN\|.*write failed \(No space left on device\)/.test(readFileSync(log, "utf8")), {
          what: "a write to fail",
        });
      return { cluster, member, disk, log, untilRefused, content: () => readFileSync(file, "utf8") };
    }

    test("a follower on a full disk logs that, keeps its file whole, and goes on", async () => {
      const { cluster, member, disk, log, untilRefused, content } = await start(3);
      await insert(cluster.member(0), LONG);
      await untilRefused();
      const refusal = await member.appctl("ovsdb-server/compact").catch(({ message }: Error) => message);
      expect(await member.appctl("cluster/status", "Lab")).toContain("Status: cluster member");
      // If its compaction thread ends at once, ovsdb-server replies before it writes, and logs the error instead.
      const logged = () => /\|ovsdb_server\|INFO\|.*No space left/.exec(readFileSync(log, "utf8"))?.[0];
      const said = refusal || (await waitFor(logged, { what: "the compaction to fail" }));
      expect(said).toMatch(/could not write the snapshot|No space left/);
      expect(content()).toContain("before");
      expect(content()).not.toContain("xxx");
      expect(readdirSync(disk)).not.toContain("db.tmp");
    });

    test("a leader on a full disk fails, and has not taken the write after its restart", async () => {
      const { cluster, member, disk, untilRefused } = await start(1);
      void insert(member, LONG).catch(() => {});
      await untilRefused();
      await cluster.until(() => !member.isConnected, "the member to fail");
      expect(member.isRunning).toBe(true);
      await member.kill();
      rmSync(join(disk, "ballast"));
      await member.start();
      await cluster.untilSettled();
      const select = { op: "select", table: "Item", where: [], columns: ["name"] };
      expect(await rawCall(member.remote, "transact", ["Lab", select])).toEqual([{ rows: [{ name: "before" }] }]);
    });
  });
