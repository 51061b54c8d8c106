/** The start command of the RPM profile, with a systemctl that prints what it is asked. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { expect, it, onTestFinished } from "vitest";
import { RPM } from "../../src/site/layouts/hosts.ts";

it.skipIf(process.platform !== "linux")(
  "restarts the unit of a dead server, and never that of one that runs",
  async () => {
    const folder = temporaryFolder();
    onTestFinished(() => removeFolder(folder));
    writeFileSync(join(folder, "systemctl"), '#!/bin/sh\necho "$@"\n', { mode: 0o700 });
    const pidFile = join(folder, "pid");
    const { start, pidFile: usual } = RPM.databases.nb;
    const [program = "", ...args] = start.flat().map((word) => (word === usual ? pidFile : word));
    const env = { PATH: `${folder}:${process.env["PATH"]}` };
    const asked = (): string => spawnSync(program, args, { env, encoding: "utf8" }).stdout;
    expect(asked()).toBe("restart ovn-db@nb.service\n");

    // The kernel names a process after the path that started it.
    symlinkSync("/bin/sh", join(folder, "ovsdb-server"));
    const server = spawn(join(folder, "ovsdb-server"), ["-c", "echo; read line"], { argv0: "sh" });
    onTestFinished(() => void server.kill());
    await once(server.stdout, "data");
    writeFileSync(pidFile, `${server.pid}\n`);
    expect(asked()).toBe("start ovn-db@nb.service\n");

    server.kill("SIGKILL");
    await once(server, "exit");
    expect(asked()).toBe("restart ovn-db@nb.service\n");
  },
);
