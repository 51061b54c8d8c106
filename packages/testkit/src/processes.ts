/** Child processes and folders that end with their test. */
import { type ChildProcess, execFile } from "node:child_process";
import { randomInt } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { startChild } from "@ovnha/server/internal";

const folders = new Set<string>();
const cleaners: (() => void)[] = [];

process.on("exit", () => {
  if (process.env["OVNHA_KEEP"] !== "1") for (const folder of folders) rmSync(folder, { recursive: true, force: true });
  for (const clean of cleaners) clean();
});
for (const signal of ["SIGINT", "SIGTERM"] as const)
  process.once(signal, () => process.exit(signal === "SIGINT" ? 130 : 143));

/** Creates a folder that is deleted when this process exits. */
export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "ovnha-"));
  folders.add(folder);
  return folder;
}

/** Deletes a folder now, unless OVNHA_KEEP=1 is set. */
export function removeFolder(folder: string): void {
  if (process.env["OVNHA_KEEP"] === "1") return;
  rmSync(folder, { recursive: true, force: true });
  folders.delete(folder);
}

/** Calls a synchronous function when this process exits, after its children were killed. */
export function atExit(clean: () => void): void {
  cleaners.push(clean);
}

/** Starts a process that writes to a file, and that ends with this process. */
export function startProcess(command: string, args: readonly string[], outputFile: string): ChildProcess {
  return startChild([command, ...args], outputFile);
}

/** Runs a command, and returns its output. Rejects with its error output if it fails or takes longer than `timeoutMs`. */
export function runCommand(command: string, args: readonly string[], timeoutMs = 15_000): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile(command, args, { timeout: timeoutMs, maxBuffer: 2 ** 30, encoding: "utf8" }, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new Error(`${command} ${args.join(" ")}: ${stderr.trim() || error.message}`, { cause: error }));
    });
  });
}

/**
 * Below the ports that Linux uses for outgoing connections, and above those that `@ovnha/server` chooses, so that none takes the
 * port of a stopped server.
 */
const PORTS = { from: 20_000, to: 32_000 } as const;
/** At least `maxWorkers` of vitest.config.ts. */
const WORKERS = 5;
const given = new Set<number>();

/**
 * Returns a TCP port of 127.0.0.1 that is free now. No other test gets it: each worker has its own share of the ports, and
 * this process never returns a port twice, because the server on it may only be stopped.
 */
export async function freePort(): Promise<number> {
  const worker = Number(process.env["VITEST_POOL_ID"] ?? 0) % WORKERS;
  for (let tries = 0; tries < 100; tries++) {
    const port = randomInt(PORTS.from / WORKERS, PORTS.to / WORKERS) * WORKERS + worker;
    if (given.has(port) || !(await isFree(port))) continue;
    given.add(port);
    return port;
  }
  throw new Error(`no free port found between ${PORTS.from} and ${PORTS.to}`);
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

/** Returns the text of a file, or an empty text if it cannot be read. */
export function textOf(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}
