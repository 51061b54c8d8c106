/** Clients that follow a database in processes of their own, and the CPU time that each change costs them. */
import { type ChildProcess, spawn } from "node:child_process";
import { readdirSync, readFileSync } from "node:fs";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { waitFor } from "@ovnha/testkit";
import { cpuMsOf } from "./idl.ts";

export type Follower = Disposable & {
  /** The CPU time of all its threads, so that garbage collection counts. */
  cpuMs(): number;
  /** Makes a change, and resolves when the follower has processed it. */
  follow(change: () => Promise<unknown>): Promise<void>;
};

/** Starts one of `bench/children` that prints a line when it is ready, and another one after each change. */
export async function startFollower(file: string, args: readonly string[]): Promise<Follower> {
  const path = fileURLToPath(new URL(`../children/${file}`, import.meta.url));
  const command = file.endsWith(".py") ? "/usr/bin/python3" : process.execPath;
  const child = spawn(command, [path, ...args], { stdio: ["ignore", "pipe", "inherit"] });
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  const nextLine = async (): Promise<void> => {
    if ((await lines.next()).done === true) throw new Error(`${file} ${args.join(" ")} has exited`);
  };
  await nextLine();
  return followerOf(child, async (change) => void (await Promise.all([change(), nextLine()])));
}

/** `wait-until` keeps the C IDL following a column, because its condition is never met. */
export async function startIdlFollower(remote: string, table: string, column: string): Promise<Follower> {
  const commands = ["wait-until", table, "never", "--", `--columns=${column}`, "list", table];
  const child = spawn("ovn-nbctl", [`--db=${remote}`, ...commands], { stdio: "ignore" });
  const isIdleAfter = async (beforeMs: number, quietMs: number): Promise<void> => {
    let [lastMs, sinceMs] = [beforeMs, performance.now()];
    const isIdle = (): boolean => {
      const nowMs = cpuMsOf(child.pid);
      if (nowMs !== lastMs) [lastMs, sinceMs] = [nowMs, performance.now()];
      const isAsleep = readFileSync(`/proc/${child.pid}/stat`, "utf8").includes(") S ");
      return nowMs > beforeMs && isAsleep && performance.now() - sinceMs >= quietMs;
    };
    await waitFor(isIdle, { what: "the C IDL to be idle" });
  };
  await isIdleAfter(0, 1_000);
  return followerOf(child, async (change) => {
    const beforeMs = cpuMsOf(child.pid);
    await change();
    await isIdleAfter(beforeMs, 0);
  });
}

function followerOf(child: ChildProcess, follow: Follower["follow"]): Follower {
  const cpuMs = (): number => readdirSync(`/proc/${child.pid}/task`).reduce((sum, id) => sum + cpuMsOf(Number(id)), 0);
  return { cpuMs, follow, [Symbol.dispose]: () => void child.kill() };
}
