/** What only a log or the memory of this machine shows, and what an overloaded machine must not make up. */
import { appendFileSync, copyFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { realOvs, waitFor } from "@ovnha/testkit";
import { type Loopback, ovnha, startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { ctl, daemon, doctor, linesOf, logs, startOvn } from "./support.ts";

async function recover(lab: Loopback, ...args: string[]): Promise<{ code: number | undefined; said: string }> {
  const { code, output } = await ovnha(lab, ["recover", ...args]);
  return { code, said: output.replaceAll(/\s+/g, " ") };
}

const SLOW_SPAWN = `
const { prototype } = require("node:child_process").ChildProcess, { spawn } = prototype;
prototype.spawn = function (options) {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 700);
  return spawn.call(this, options);
};`;

describe.skipIf(realOvs() === "skip")("reports about what happens over time", { timeout: 600_000 }, () => {
  test("a machine that needs 0.7 s to start a process finds a healthy cluster healthy", async () => {
    const lab = await startOvn(["nb"]);
    const hook = join(lab.folder, "slow.cjs");
    writeFileSync(hook, SLOW_SPAWN);
    Object.assign(lab.environment, { NODE_OPTIONS: `--require ${hook}` });
    const { said } = await doctor(lab);
    expect(said).toContain("3 of 3 members up");
    expect(said).not.toMatch(/no-answer|TIMEOUT|UNREACHABLE/);
    expect((await recover(lab, "--dry-run")).said).toContain("Nothing to recover");
  });

  test("servers that cannot read a converted schema must be upgraded, not started", async () => {
    const lab = await startOvn(["nb"]);
    const recorded = readFileSync(new URL("../../../cluster/test/fixtures/crashes/failed-starts.txt", import.meta.url));
    for (const name of ["m2", "m3"]) {
      await lab.server(name).kill();
      appendFileSync(lab.server(name).log, String(recorded).replaceAll(/^\d{4}/gm, "2020"));
    }
    expect((await doctor(lab)).said).toMatch(
      /server-crashed.*assertion txn_json.*Upgrade Open vSwitch on m2 and m3.*What to do: upgrade m2 and m3/,
    );
    expect((await recover(lab, "--dry-run")).said).toMatch(
      /assertion txn_json.*crash again.*Upgrade Open vSwitch on m2 and m3/,
    );
    expect((await recover(lab, "--yes")).code).toBe(0);
    expect((await doctor(lab)).said).not.toMatch(/server-crashed|crash-loop/);
  });

  test("a server that its monitor restarts is in a crash loop, also while it runs", async () => {
    const lab = await startOvn(["nb"]);
    const server = lab.server("m3");
    await server.kill();
    const sockets = [`--unixctl=${server.run}.ctl`, `--remote=punix:${server.run}.sock`];
    const options = ["--monitor", `--pidfile=${server.run}.pid`, `--log-file=${server.log}`, ...sockets];
    daemon(server.host.home, ["sh", "-c", 'ulimit -c 0; exec "$@"', "sh", "ovsdb-server", ...options, server.file]);
    const started = /\(Open vSwitch\)/;
    const before = linesOf(server.log, started);
    for (const number of [1, 2, 3]) {
      await logs(server.log, started, before + number);
      if (number < 3) process.kill(await waitFor(() => server.pid(), { what: "the pid of m3" }), "SIGSEGV");
    }
    expect((await doctor(lab)).said).toMatch(/crash-loop: [^(]*\(m3\).*Segmentation fault/);
  });

  test.each(["accept", "restore"])("a single member whose log was cut has lost content: %s", async (wayOut) => {
    await using lab = await startLoopback({ members: 1, databases: ["nb"] });
    const server = lab.server("m1");
    for (let number = 0; number < 30; number++) await ctl(lab, "nb", "ls-add", `switch${number}x`);
    const backups = join(lab.folder, "m1", "log");
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups }));
    expect(await ovnha(lab, ["backup", "take"])).toMatchObject({ code: 0 });
    await ovnha(lab, ["status"]);
    await server.kill();
    // The start script of Kube-OVN keeps a copy, and drops records from the end until the damaged one is gone.
    const copy = `${server.file}.backup-${Math.floor(Date.now() / 1_000)}-0a1b2c`;
    copyFileSync(server.file, copy);
    const lines = readFileSync(server.file, "utf8").split("\n");
    const damaged = lines.findIndex((line) => line.includes("switch20x"));
    writeFileSync(server.file, `${lines.slice(0, damaged - 1).join("\n")}\n`);
    await server.join();
    for (let number = 0; number < 20; number++) await ctl(lab, "nb", "ls-add", `later${number}`);

    const { code, said } = await doctor(lab);
    expect({ code, said }).toEqual({ code: 2, said: expect.stringMatching(/content-lost.*truncated to entry/) });
    expect(said).toContain(copy);
    const refused = await recover(lab, "--yes");
    expect(refused.code).not.toBe(0);
    expect(refused.said).toMatch(/truncated to entry.*backup-.*ovnha restore \S+\/m1\/log\//);
    const [, offered = ""] = /run `ovnha (restore \S+ --accept [\w-]+)/.exec(refused.said) ?? [];
    const way = wayOut === "restore" ? [...offered.split(" "), "--yes"] : ["doctor", "--accept", "content-lost"];
    const { output } = await ovnha(lab, way);
    expect((await doctor(lab)).said, output).not.toContain("content-lost");
    expect(await ctl(lab, "nb", "ls-list")).toContain(wayOut === "restore" ? "switch29x" : "later19");
    expect(await recover(lab, "--yes")).toMatchObject({ code: 0 });
  });
});
