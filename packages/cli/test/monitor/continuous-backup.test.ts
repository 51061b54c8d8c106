/** What the exporter, doctor, the gate and the keeper report about a continuous backup. */
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { listStreams } from "@ovnha/backup/internal";
import { temporaryFolder, waitFor } from "@ovnha/testkit";
import { startSite } from "@ovnha/testkit/site";
import { expect, test, vi } from "vitest";
import { parse } from "yaml";
import { runOvnha } from "../../src/program.ts";
import { fakeTerminal, parsed, run } from "../support/terminal.ts";

const HOUR_S = 3_600;

/** Runs a command until `isDone` accepts its output. */
async function runUntil(args: readonly string[], isDone: (output: string) => boolean): Promise<void> {
  const terminal = fakeTerminal({ environment: { XDG_STATE_HOME: temporaryFolder() } });
  const ended = runOvnha([...args], terminal);
  try {
    await waitFor(() => isDone(terminal.text()), { what: `ovnha ${args.join(" ")}`, deadlineMs: 120_000 });
  } finally {
    terminal.abort();
    await ended;
  }
}

async function shiftStreams(backups: string, seconds: number): Promise<void> {
  for (const { path, state } of await listStreams(backups))
    writeFileSync(`${path}.stream.json`, JSON.stringify({ ...state, currentMs: state.currentMs + seconds * 1_000 }));
}

test("a missing or dead continuous backup is reported, and blocks nothing", { timeout: 300_000 }, async ({
  onTestFinished,
}) => {
  await using real = await startSite();
  let alerts = "";
  await using receiver = createServer(async (request, response) => {
    alerts += await text(request);
    response.end();
  });
  await once(receiver.listen(0, "127.0.0.1"), "listening");
  const keeper = { alertmanager: `http://127.0.0.1:${(receiver.address() as AddressInfo).port}` };
  const backups = temporaryFolder();
  writeFileSync(real.path, JSON.stringify({ ...parse(readFileSync(real.path, "utf8")), backups, keeper }));
  const site = ["--site", real.path];
  const lag = async (): Promise<string | undefined> =>
    /^ovn_backup_continuous_lag_seconds\S+ (\S+)/m.exec((await run("metrics", ...site)).out)?.[1];
  const follow = (): Promise<void> =>
    runUntil(["backup", "take", "--follow", ...site], (output) => output.includes("started"));

  expect(await lag()).toBeUndefined();
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv("OVNHA_EXPECT_CONTINUOUS_BACKUP", "1");
  expect(await lag()).toBe("+Inf");
  vi.unstubAllEnvs();
  mkdirSync(join(backups, "continuous"));
  expect(await lag()).toBe("+Inf");

  await follow();
  await shiftStreams(backups, -HOUR_S);
  expect(Math.floor(Number(await lag()) / HOUR_S)).toBe(1);
  const { notices } = parsed((await run("doctor", ...site, "--samples", "1", "--json")).out);
  expect(notices).toContainEqual(expect.objectContaining({ code: "backup-lagging", severity: "warning" }));
  expect((await run("gate", "--wait", ...site)).code).toBe(0);
  await runUntil(
    ["keep", "--interval", "100ms", ...site],
    (output) => / idle: /.test(output) && alerts.includes("OvnBackupLagging"),
  );

  // A file from the future must not count as up to date.
  await shiftStreams(backups, 2 * HOUR_S);
  expect(await lag()).toBe("+Inf");
  await shiftStreams(backups, -2 * HOUR_S);

  writeFileSync(join(backups, "continuous/stopped"), "");
  expect(await lag()).toBeUndefined();
  await follow();
  expect(Number(await lag())).toBeLessThan(HOUR_S);
});
