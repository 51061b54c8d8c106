/** `ovnha` as a process: a full disk, a reader that goes away, and keys on a terminal. No server is needed. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { ovnhaProgram } from "@ovnha/testkit/ovnha-program";
import { afterAll, expect, it } from "vitest";
import { errorsAfterSigusr1 } from "../support/debugger-signal.ts";

const folder = mkdtempSync(join(tmpdir(), "ovnha-process-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const NODE_ARGS = [await ovnhaProgram()];
const OVNHA = [process.execPath, ...NODE_ARGS].map((word) => `'${word}'`).join(" ");
const TARGET = "--nb tcp:127.0.0.1:1";

it.skipIf(!existsSync("/dev/full"))("reports a full disk in one line, and ends with 3", () => {
  const { status, stderr } = spawnSync(`${OVNHA} metrics ${TARGET} >/dev/full`, { encoding: "utf8", shell: true });
  expect(stderr).toMatch(/^ovnha: .*standard output: ENOSPC.*\n$/);
  expect(status).toBe(3);
});

it("a verdict that is not read is in the exit code", async () => {
  const file = join(folder, "damaged.db");
  writeFileSync(file, "not a database");
  const child = spawn(process.execPath, [...NODE_ARGS, "backup", "verify", file], {
    stdio: ["ignore", "pipe", "pipe"],
  });
  child.stdout.destroy();
  let err = "";
  child.stderr.on("data", (chunk) => {
    err += String(chunk);
  });
  const [status] = await once(child, "close");
  expect({ status, err }).toEqual({ status: 1, err: "" });
});

it("gate -- COMMAND does not start the command while no member answers", () => {
  const line = `${OVNHA} gate ${TARGET} --settle 1s -- sh -c 'echo started'`;
  const { status, stdout, stderr } = spawnSync(line, { encoding: "utf8", shell: true });
  expect({ status, stdout }).toEqual({ status: 125, stdout: "" });
  expect(stderr).toMatch(/shut: .*any member/);
});

it.skipIf(spawnSync("script", ["--version"]).status !== 0)("watch ends with the key q", async () => {
  const child = spawn("script", ["-qec", `stty cols 100 rows 30; exec ${OVNHA} watch ${TARGET}`, "/dev/null"]);
  let shown = "";
  child.stdout.on("data", (text) => {
    const wasReady = shown.includes("q to quit");
    shown += text;
    if (!wasReady && shown.includes("q to quit")) child.stdin.write("q");
  });
  const [status] = await once(child, "close");
  // No server answers, so the health is unknown.
  expect(status).toBe(3);
});

it("a command that waits prints a line of progress into a pipe, and none into its JSON", async () => {
  const server = createServer((socket) => socket.on("error", () => {})).listen(0, "127.0.0.1");
  await once(server, "listening");
  const silent = `tcp:127.0.0.1:${(server.address() as AddressInfo).port}`;
  const child = spawn(process.execPath, [...NODE_ARGS, "doctor", "--nb", silent, "--samples", "1000", "--json"], {
    env: { ...process.env, OVNHA_PROGRESS: "" },
  });
  let out = "";
  child.stdout.on("data", (chunk) => {
    out += String(chunk);
  });
  const [line] = await once(child.stderr, "data");
  child.kill("SIGKILL");
  await once(child, "close");
  server.close();
  expect(String(line)).toMatch(/^progress: querying the members.*: \d+ s so far\n/);
  expect(out).toBe("");
});

it.skipIf(process.platform === "win32")("SIGUSR1 neither opens the debugger nor ends a service", async () => {
  expect(await errorsAfterSigusr1(process.execPath, ["--inspect-port=0", ...NODE_ARGS])).not.toContain("Debugger");
});
