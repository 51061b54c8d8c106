/** What loopback servers need from this machine: addresses, and a cleanup that always happens. */
import { spawn, spawnSync } from "node:child_process";
import { randomInt } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:net";
import { fileURLToPath } from "node:url";
import { removeFolder, temporaryFolder } from "../processes.ts";

const beside = (name: string): string => fileURLToPath(new URL(name, import.meta.url));
const RESERVATION_PORT = 7640;

export type Place = {
  readonly folder: string;
  /** Such as "127.83.5". No other lab has addresses that begin with it. */
  readonly network: string;
  readonly release: () => void;
};

const releases = new Set<() => void>();
// Servers must end before temporary folders are deleted.
process.prependListener("exit", () => {
  for (const release of releases) release();
});

/** Reserves a folder and loopback addresses. Servers in the folder end with this process, even if it is killed. */
export async function reservePlace(): Promise<Place> {
  for (let tries = 0; tries < 100; tries++) {
    const network = `127.${randomInt(64, 255)}.${randomInt(256)}`;
    const reservation = createServer().listen(RESERVATION_PORT, `${network}.254`).unref();
    if (!(await once(reservation, "listening").catch(() => false))) continue;
    const folder = temporaryFolder();
    const clean = [beside("clean.sh"), folder];
    const guard = spawn("sh", clean, { detached: true, stdio: ["pipe", "ignore", "ignore"] });
    guard.unref();
    const release = (): void => {
      releases.delete(release);
      spawnSync("sh", clean);
      guard.kill();
      reservation.close();
      removeFolder(folder);
    };
    releases.add(release);
    return { folder, network, release };
  }
  throw new Error(`cannot listen on port ${RESERVATION_PORT} in 127.0.0.0/8; stop the process that uses this port`);
}
