/** What "disk" reports about a real server and its file. */
import { appendFileSync, copyFileSync, renameSync, rmSync, statSync } from "node:fs";
import { dirname } from "node:path";
import { localRunner, type Runner } from "@ovnha/runner";
import { ovsdbTransact, SCHEMAS, startCluster } from "@ovnha/testkit";
import { expect, it } from "vitest";
import { readDisk } from "../../src/observe/disk/edge/read-disk.ts";
import { watch } from "../../src/index.ts";

it("follows a server and its file, and transfers only what was appended", async () => {
  await using cluster = await startCluster({ members: 1, schema: SCHEMAS.northbound, asProcesses: true });
  const [server, path] = [cluster.member(0), cluster.file(0)];
  let sentBytes = 0;
  let functions = "";
  const runner: Runner = {
    name: "ssh",
    run(command, [flag = "", script = "", ...args], { onStdout, ...options } = {}) {
      const count = (chunk: Uint8Array): void => {
        sentBytes += chunk.length;
        onStdout?.(chunk);
      };
      return localRunner().run(command, [flag, `${functions}${script}`, ...args], {
        ...options,
        onStdout: onStdout && count,
      });
    },
  };
  const read = (file = path) =>
    readDisk({ member: "a", control: `${server.dir}/ctl`, runner, path: file }, { timeoutMs: 60_000 });
  const add = (name: string) =>
    ovsdbTransact(server.unix, cluster.database, [{ op: "insert", table: "Logical_Switch", row: { name } }]);
  await add("x".repeat(50_000));
  const first = await read();
  expect(first).toMatchObject({ process: "running", isOpenFile: true, file: { serverId: await cluster.sid(0) } });
  await add("y");
  sentBytes = 0;
  const lastIndex = (first.file?.lastIndex ?? 0) + 1;
  expect((await read()).file).toMatchObject({ lastIndex });
  expect(sentBytes).toBeLessThan(statSync(path).size / 10);
  await server.appctl("ovsdb-server/compact");
  expect(await read()).toMatchObject({ isOpenFile: true, file: { lastIndex } });
  await expect(read(`${path}.wrong`)).rejects.toThrow(`not using ${path}.wrong`);

  server.pause();
  appendFileSync(path, "OVSDB CLUSTER 12");
  expect((await read()).file).not.toHaveProperty("damage");
  await server.kill();
  expect(await read()).toMatchObject({ process: "stopped", file: { isTorn: true } });

  await server.start();
  server.pause();
  copyFileSync(path, `${path}.copy`);
  renameSync(`${path}.copy`, path);
  expect(await read()).toMatchObject({ process: "running", isOpenFile: false, file: { path } });
  renameSync(dirname(path), `${dirname(path)}.moved`);
  // A missing directory has its parent's volume, but no free space.
  const volume = expect.objectContaining({ isRoot: expect.any(Boolean) });
  expect(await read()).toEqual({ process: "running", isOpenFile: false, volume });
  rmSync(`${dirname(path)}.moved`, { recursive: true });
  expect(await read()).toEqual({ process: "running", isOpenFile: false, volume });
  // As with BusyBox.
  functions = 'ls() { case $1 in -*q*) return 1 ;; esac; command ls "$@"; }\n';
  expect(await read()).toEqual({ process: "running", isOpenFile: false, volume });
  await server.kill();
  expect(await read()).toEqual({ process: "stopped", volume });
});

it("a watch notices a file that is deleted later", async () => {
  await using cluster = await startCluster({ members: 1, schema: SCHEMAS.northbound, asProcesses: true });
  const nb = { control: `${cluster.member(0).dir}/ctl`, file: cluster.file(0) };
  const members = [{ name: "a", nb, host: { runner: localRunner() } }];
  for await (const { observation } of watch({ members, extras: ["disk"], pollMs: 60, everyMs: 60 })) {
    const disk = observation.databases[0]?.members[0]?.disk;
    expect(disk).toBeDefined();
    if (disk?.ok === true && disk.value.isOpenFile === false) break;
    rmSync(nb.file, { force: true });
  }
});
