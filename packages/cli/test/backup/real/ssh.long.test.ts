/** What runs over ssh, over a real sshd: arguments, folders of another host, and a restore of three members. */
import { randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Runner, sshRunner } from "@ovnha/runner";
import { dumpRows, removeFolder, temporaryFolder } from "@ovnha/testkit";
import { type Sshd, startSshd } from "@ovnha/testkit/sshd";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { checkDirectories, ovsdbTool } from "@ovnha/backup";
import { parseSite } from "@ovnha/cluster/internal";
import { run } from "../../support/terminal.ts";
import { writeLabSite } from "./commands.ts";
import { createSource, DATABASE, type ServiceCluster, startServiceCluster } from "@ovnha/testkit/service-cluster";

const sshd: Sshd | undefined = await startSshd();

describe.skipIf(sshd === undefined)("over ssh", () => {
  const folder = temporaryFolder();
  let runner: Runner;
  beforeAll(() => {
    runner = sshRunner(sshd!.target);
  });
  afterAll(async () => {
    await sshd?.[Symbol.asyncDispose]();
    removeFolder(folder);
  });

  test("commands of many runners share one login, also when they begin at the same time", async () => {
    const target = { ...sshd!.target, connectTimeoutS: 59 };
    const logins = (): number => sshd!.log().split("Accepted publickey").length;
    const before = logins();
    for (let round = 0; round < 2; round++)
      await Promise.all(Array.from({ length: 8 }, () => sshRunner(target).run("true", [])));
    // On a slow machine, the commands of the first round may stop waiting for the login.
    expect(logins() - before).toBeLessThanOrEqual(8);
  });

  test("arguments, names of programs, inputs and outputs arrive as they are", async () => {
    const nasty = [
      "",
      " ",
      "a b",
      "it's",
      '"',
      "$(touch PWNED)",
      "`id`",
      "$HOME",
      "$'x'",
      "*",
      "~",
      "!!",
      "#",
      ";&|<>(){}[]",
    ];
    const more = [
      "\n",
      "a\nb\n",
      "\t\r",
      "\\",
      "\\n",
      "-n",
      "--",
      "-rf",
      "=",
      "A=b",
      "ü 日本 𝄞",
      "\u0001\u007f",
      "x".repeat(100_000),
    ];
    const args = [...nasty, ...more];
    const print = ["-e", "process.stdout.write(JSON.stringify(process.argv.slice(1)))", "--"];
    const { stdout, exitCode } = await runner.run(process.execPath, [...print, ...args]);
    expect([exitCode, JSON.parse(stdout)]).toEqual([0, args]);
    const program = join(folder, "a 'program' $(x)\n-ü");
    writeFileSync(program, '#!/bin/sh\nprintf "%s|" "$0" "$@"\n', { mode: 0o755 });
    expect((await runner.run(program, ["a b", "-"])).stdout).toBe(`${program}|a b|-|`);
    const bytes = randomBytes(3_000_000);
    async function* pieces(): AsyncGenerator<Uint8Array> {
      for (let at = 0; at < bytes.length; at += 100_000) yield bytes.subarray(at, at + 100_000);
    }
    const got: Uint8Array[] = [];
    await runner.run("cat", [], { input: pieces(), onStdout: (chunk) => void got.push(Uint8Array.from(chunk)) });
    expect(Buffer.concat(got).equals(bytes)).toBe(true);
    // No input is an empty one: a program that reads does not wait for a terminal.
    expect(await runner.run("sh", ["-c", "cat; echo over >&2; exit 7"])).toMatchObject({
      exitCode: 7,
      stderr: "over\n",
    });
    expect(existsSync("PWNED")).toBe(false);
  });

  test("a host that refuses, and one whose key is another, are not reached", async () => {
    const { target } = sshd!;
    const refused = sshRunner({ ...target, port: 1 }).run("true", []);
    await expect(refused).rejects.toMatchObject({ code: "UNREACHABLE", message: expect.stringContaining("refused") });
    const known = join(folder, "known");
    writeFileSync(known, "");
    const stranger = sshRunner({ ...target, options: { ...target.options, UserKnownHostsFile: known } });
    await expect(stranger.run("true", [])).rejects.toMatchObject({
      code: "UNREACHABLE",
      message: expect.stringContaining("Host key verification failed"),
    });
  });

  test("what is canceled ends", async () => {
    const abort = new AbortController();
    const running = runner.run("sh", ["-c", "echo begun; sleep 60"], {
      signal: abort.signal,
      onStdout: () => abort.abort(),
    });
    await expect(running).rejects.toMatchObject({ code: "CANCELED" });
  });

  describe("with servers", () => {
    const source = join(folder, "source.db");
    let lab: ServiceCluster;
    beforeAll(async () => {
      await createSource(source, "it's $(x)");
      lab = await startServiceCluster(source);
    }, 60_000);
    afterAll(() => lab?.[Symbol.asyncDispose]());

    test("another host's folders are looked at as this one's own", async () => {
      const home = lab.folders[0] ?? "";
      const nb = { file: join(home, "db.db"), pidFile: join(home, "pid") };
      const [far, near] = await Promise.all(
        [sshd!.target, undefined].map((ssh) =>
          checkDirectories({
            site: parseSite(JSON.stringify({ members: [{ name: "a", ssh, nb, sb: false }] }), "site.yaml"),
            member: "a",
          }),
        ),
      );
      // The free space of a disk changes between two looks.
      const findings = (of: typeof far): unknown => of?.findings.map(({ code, path }) => [code, path]);
      expect(findings(far)).toEqual(findings(near));
      expect(far?.host).toBe(runner.name);
      const tool = ovsdbTool({ engine: "ovsdb-tool", runner });
      expect(await tool.clusterId(nb.file)).toBe((await lab.cids())[0]);
    });

    test("a lost cluster is restored", { timeout: 120_000 }, async () => {
      for (const index of lab.folders.keys()) await lab.service("stop", index);
      const old = lab.folders.map((home) => readFileSync(join(home, "db.db")));
      const site = writeLabSite(lab, join(folder, "site.json"), sshd!.target);
      const work = join(folder, "work");
      mkdirSync(work);
      const flags = ["--work", join(work, "r"), "--accept", "source-behind", "--yes"];
      const done = await run("restore", source, "--site", site, ...flags);
      expect(done.code, done.out + done.err).toBe(0);
      await lab.connected();
      for (const remote of lab.remotes)
        expect([...((await dumpRows(remote, DATABASE)).get("Logical_Switch")?.values() ?? [])]).toMatchObject([
          { name: "it's $(x)" },
        ]);
      const id = /ovnha-restore-([0-9a-f]{8})/.exec(done.out)?.[1] ?? "";
      for (const [index, home] of lab.folders.entries()) {
        const kept = readFileSync(join(home, `ovnha-restore-${id}/old/db.db`));
        expect(kept.equals(old[index] ?? Buffer.alloc(0))).toBe(true);
        expect(readdirSync(home).join()).not.toContain("ovnha-claim");
      }
      expect(existsSync("PWNED")).toBe(false);
    });
  });
});
