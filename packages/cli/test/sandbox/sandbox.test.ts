import { existsSync, readdirSync, writeFileSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { unixctl } from "@ovnha/cluster";
import { openDatabase } from "@ovnha/client";
import { temporaryFolder, waitFor } from "@ovnha/testkit";
import { expect, onTestFinished, test, vi } from "vitest";
import { addSwitch, sandbox, sandboxWith, switchesOf } from "../support/sandbox.ts";
import { run } from "../support/terminal.ts";

const folder = temporaryFolder();

function fileWith(name: string, content: unknown): string {
  writeFileSync(join(folder, name), JSON.stringify(content));
  return join(folder, name);
}

const lab = fileWith("lab.ovsschema", { name: "Lab", tables: { Switch: { columns: { name: { type: "string" } } } } });

test("--foreground prints ready and serves on every address, until it is interrupted", async () => {
  const sockets = ["a.sock", "b.sock"].map((name) => join(folder, name));
  const args = [
    "--foreground",
    "--members",
    "1",
    "--schema",
    lab,
    "--listen",
    ...sockets.map((path) => `punix:${path}`),
  ];
  await using running = await sandboxWith({}, ...args);
  for (const path of sockets) {
    await using db = await openDatabase("Lab", { remote: `unix:${path}` });
    await db.transact((tx) => void tx.insert("Switch", { name: path }));
  }
  running.terminal.abort();
  expect({ code: await running.code, out: running.terminal.text() }).toEqual({ code: 130, out: "ready\n" });
  expect(sockets.filter(existsSync)).toEqual([]);
});

test("keys act on the chosen member; q ends with 0 and removes the files", async () => {
  const options = { isTerminal: true, environment: { NO_COLOR: "1" } };
  await using running = await sandboxWith(options, "--schema", lab);
  const { terminal } = running;
  const press = async (keys: string, shown: RegExp): Promise<void> => {
    for (const key of keys) terminal.press(key);
    await waitFor(() => shown.test(terminal.screens.at(-1) ?? ""), { what: `${shown} after the keys "${keys}"` });
  };
  await press("", /^Lab {2}leader: member\d/);
  await press("1k", /> member1 +stopped/);
  await press("2c", /> member2 +\w+, cut off/);
  await press("0p", /no leader[\s\S]*> member0 +paused/);
  await press("h", /leader: member\d.*\n.*(\n. member\d +(leader|follower) .*){3}/);
  const lines = terminal.screens.flatMap((screen) => screen.split("\n"));
  expect(lines.filter((line) => line.length > 80 || line.includes("\u001B"))).toEqual([]);

  const [, site = ""] = /status --site (\S+)/.exec(terminal.text()) ?? [];
  expect(existsSync(site)).toBe(true);
  terminal.press("q");
  expect(await running.code).toBe(0);
  expect([terminal.isClosed(), existsSync(dirname(site))]).toEqual([true, false]);
});

test("in a pipe it prints a line for each change, and its control socket takes the verbs", async () => {
  await using running = await sandboxWith({}, "--members", "1", "--schema", lab);
  const [, site = ""] = /--site (\S+)/.exec(running.terminal.text()) ?? [];
  const control = unixctl(join(dirname(site), "ctl"), { timeoutMs: 30_000 });
  await control.call("stop", ["member0"]);
  await waitFor(() => /Z member0 leader\n.*Z member0 stopped\n$/.test(running.terminal.text()), { what: "two lines" });
  await expect(control.call("stop", ["member1"])).rejects.toThrow("member0");
  await expect(control.call("constructor")).rejects.toThrow("kill, stop");
  await expect(control.call("wipe", ["member0"])).rejects.toThrow("no other member");
});

test("a backup of one sandbox starts the next, which only its user can reach", async () => {
  await using first = await sandbox("--members", "1");
  await addSwitch(first.remote, "red");
  const taken = await run("backup", "take", "--site", first.site, "--gzip", "--json");
  await using second = await sandbox("--members", "1", "--from", JSON.parse(taken.out).backups[0].path);
  expect(await switchesOf(second.remote)).toEqual(["red"]);
  expect(second.remote).toBe(`unix:${dirname(second.site)}/member0.sock`);
  expect(statSync(dirname(second.site)).mode & 0o077).toBe(0);
});

test.each([
  [["--members", "10"], 64, "from 1 to 9"],
  [["--listen", "tcp:127.0.0.1:6641"], 64, "ptcp:6641"],
  [["--listen", "ptcp:6641"], 64, "3 members, but got 1"],
  [["--schema", "nothing"], 64, "nothing does not exist"],
  [["--schema", fileWith("wrong.ovsschema", { name: "Lab" })], 64, "is not a valid schema"],
  [["--schema", lab, "--from", lab], 64, "cannot be used with"],
  [["--from", lab], 3, lab],
  [["--members", "1", "--listen", "punix:/nonexistent/db.sock"], 3, "/nonexistent/db.sock"],
])("%j fails with %i, and leaves no files", async (args, code, message) => {
  const temporary = temporaryFolder();
  vi.stubEnv("TMPDIR", temporary);
  onTestFinished(() => void vi.unstubAllEnvs());
  const ran = await run("sandbox", ...args);
  expect(ran).toEqual({ code, out: "", err: expect.stringContaining(message) });
  expect(ran.err).not.toContain("bug");
  expect(readdirSync(temporary)).toEqual([]);
});
