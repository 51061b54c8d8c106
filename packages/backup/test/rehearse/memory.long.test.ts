import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createStandalone } from "@ovnha/dbfile";
import { temporaryFolder } from "@ovnha/testkit";
import { describe, expect, test, vi } from "vitest";
import { rehearse } from "../../src/index.ts";
import { freeMemory } from "../../src/rehearse/free-memory.ts";

vi.mock("../../src/rehearse/free-memory.ts", { spy: true });

const GIB = 2 ** 30;
const MEMINFO = { "/proc/meminfo": "MemTotal:       20971520 kB\nMemFree: 1 kB\nMemAvailable:   10485760 kB\n" };
const HOST = { place: "this host", freeBytes: 10 * GIB, reserveBytes: 2 * GIB };
const freeWith = (files: Record<string, string>) => freeMemory((path) => files[path]);

describe("free memory", () => {
  test("is unknown without /proc", () => {
    expect(freeWith({})).toEqual([]);
  });

  test("is limited by a control group above that of the process, whose cache of files counts as free", () => {
    const slice = "/sys/fs/cgroup/system.slice";
    const files = {
      ...MEMINFO,
      "/proc/self/cgroup": "0::/system.slice/a.service\n",
      [`${slice}/a.service/memory.max`]: "max\n",
      [`${slice}/memory.max`]: `${8 * GIB}\n`,
      [`${slice}/memory.high`]: `${5 * GIB}\n`,
      [`${slice}/memory.current`]: `${4 * GIB}\n`,
      [`${slice}/memory.stat`]: `file 7\ninactive_file ${GIB}\nactive_file ${2 * GIB}\n`,
    };
    const group = { place: `the cgroup ${slice}`, freeBytes: 4 * GIB, reserveBytes: GIB / 2 };
    expect(freeWith(files)).toEqual([HOST, group]);
  });

  test("includes the kernel's cache of file names, which can fill a container", () => {
    const [v2, v1] = ["/sys/fs/cgroup/memory", "/sys/fs/cgroup/memory/memory"];
    const files = {
      "/proc/self/cgroup": "4:memory:/\n0::/\n",
      [`${v2}.max`]: "1000\n",
      [`${v2}.current`]: "1000\n",
      [`${v2}.stat`]: "inactive_file 10\nactive_file 0\nslab_reclaimable 800\nslab_unreclaimable 50\n",
      [`${v1}.limit_in_bytes`]: "1000\n",
      [`${v1}.usage_in_bytes`]: "1000\n",
      [`${v1}.kmem.usage_in_bytes`]: "700\n",
    };
    expect(freeWith(files)).toMatchObject([{ freeBytes: 810 }, { freeBytes: 700 }]);
  });

  test("is limited by a container with version 1, which sees its group as the root", () => {
    const root = "/sys/fs/cgroup/memory";
    const files = {
      ...MEMINFO,
      "/proc/self/cgroup": "5:cpu:/\n4:memory:/docker/abc\n0::/\n",
      [`${root}/memory.limit_in_bytes`]: `${1_000}\n`,
      [`${root}/memory.usage_in_bytes`]: `${950}\n`,
      [`${root}/memory.stat`]: "inactive_file 0\ntotal_inactive_file 20\ntotal_active_file 10\n",
    };
    expect(freeWith(files)).toMatchObject([HOST, { freeBytes: 80, reserveBytes: 40 }]);
    expect(freeWith({ ...files, [`${root}/memory.limit_in_bytes`]: "9223372036854771712\n" })).toEqual([HOST]);
  });
});

test("a server that does not fit is not started; if it is accepted, it is killed when the memory runs out", async () => {
  const folder = temporaryFolder();
  const [path, command, started] = [join(folder, "backup.db"), join(folder, "server"), join(folder, "started")];
  await createStandalone({ path, schema: { name: "Lab", tables: { T: { columns: { n: { type: "integer" } } } } } });
  const script = `[ "$1" = --version ] && exec echo 'ovsdb-server (Open vSwitch) 3.1.0'
    trap '' TERM; cat /proc/self/oom_score_adj > "${started}.new"; mv "${started}.new" "${started}"; exec sleep 100`;
  writeFileSync(command, `#!/bin/sh\n${script}\n`);
  chmodSync(command, 0o755);
  vi.mocked(freeMemory).mockImplementation(() => [
    { place: "this host", freeBytes: existsSync(started) ? 1e6 : 10e6, reserveBytes: 5e6 },
  ]);

  await expect(rehearse(path, { command })).rejects.toMatchObject({
    code: "REFUSED",
    message: expect.stringMatching(/needs about \d+ MB .*this host has 10 MB .*OVNHA_ACCEPT_LOW_MEMORY=1/),
  });
  expect(existsSync(started)).toBe(false);

  await expect(rehearse(path, { command, acceptLowMemory: true })).rejects.toMatchObject({
    code: "REFUSED",
    message: expect.stringContaining("was stopped, because this host had only 1 MB of memory left"),
  });
  if (process.platform === "linux") expect(readFileSync(started, "utf8")).toBe("1000\n");
});
