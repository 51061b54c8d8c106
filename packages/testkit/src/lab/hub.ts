/** The namespaces that hold one lab. They end with this process, however it ends, and leave no file, mount, link or control group behind. */
import { type ChildProcessByStdio, spawn } from "node:child_process";
import { once } from "node:events";
import type { Readable, Writable } from "node:stream";
import { fileURLToPath } from "node:url";
import { ovnhaProgram } from "../ovnha-program.ts";
import { newerFolder, PATH, releaseFolder } from "./machine.ts";

/** Where the hub and the hosts find the files of `scripts/`. */
export const SCRIPTS = "/usr/local/lib/lab";

export type Child = ChildProcessByStdio<Writable, Readable, Readable>;

export type Ran = {
  /** Undefined: it was killed. */
  readonly code: number | undefined;
  /** Standard output and standard error. */
  readonly output: string;
  readonly stdout: string;
  readonly ms: number;
};

const OUTPUT_MAX = 4_000_000;

export function start([program = "", ...args]: readonly string[]): Child {
  // Both outputs are read as one text, so lines of progress would break JSON on a slow machine.
  const env = { PATH, HOME: "/root", LANG: "C.UTF-8", NO_COLOR: "1", OVNHA_PROGRESS: "off" };
  const child = spawn(program, args, { env });
  child.stdin.on("error", () => {});
  return child;
}

/** Starts a command in the namespaces of a process. */
export function enter(pid: number, command: readonly string[]): Child {
  return start(["nsenter", `--target=${pid}`, "--mount", "--net", "--uts", "--pid", ...command]);
}

/** Collects the output until the process has ended. `onOutput` gets all output so far, and the part of it on standard error. */
export async function finished(child: Child, onOutput?: (output: string, stderr: string) => void): Promise<Ran> {
  const startMs = performance.now();
  let output = "";
  const texts = { stdout: "", stderr: "" };
  for (const name of ["stdout", "stderr"] as const)
    child[name].setEncoding("utf8").on("data", (text: string) => {
      output = (output + text).slice(-OUTPUT_MAX);
      texts[name] = (texts[name] + text).slice(-OUTPUT_MAX);
      onOutput?.(output, texts.stderr);
    });
  await once(child, "close");
  return { code: child.exitCode ?? undefined, output, stdout: texts.stdout, ms: performance.now() - startMs };
}

/** Returns the output of a command, and throws if it fails. */
export async function succeeded(child: Child, input = ""): Promise<string> {
  child.stdin.end(input);
  const { code, output } = await finished(child);
  if (code !== 0) throw new Error(`${child.spawnargs.slice(6).join(" ")} ended with ${code ?? "a signal"}: ${output}`);
  return output;
}

/** The first process of a namespace, which prints its id when it is ready. */
export type Init = { readonly pid: number; readonly end: () => Promise<void> };

export function ready(child: Child): Promise<Init> {
  return new Promise((resolve, reject) => {
    let hasEnded = false;
    const ended = finished(child, (output) => {
      const pid = Number(/^(\d+)\n/m.exec(output)?.[1]);
      if (pid > 0) resolve({ pid, end: () => end(pid) });
    }).then(({ output }) => {
      hasEnded = true;
      reject(new Error(`a part of the lab did not start: ${output}`));
    }, reject);
    const end = async (pid: number): Promise<void> => {
      try {
        if (!hasEnded) process.kill(pid, "SIGKILL");
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
      }
      await ended;
    };
  });
}

export type Hub = Init & {
  /** The lab's files, as this process reaches them. */
  readonly folder: string;
};

export async function startHub(): Promise<Hub> {
  const scripts = fileURLToPath(new URL("scripts", import.meta.url));
  const script = [
    "bash",
    `${scripts}/hub.sh`,
    scripts,
    process.execPath,
    await ovnhaProgram(),
    releaseFolder() ?? "",
    newerFolder() ?? "",
  ];
  const namespaces = ["unshare", "--mount", "--net", "--uts", "--pid", "--cgroup", "--fork", "--kill-child"];
  const init = await ready(start(["bash", `${scripts}/group.sh`, ...namespaces, ...script]));
  return { ...init, folder: `/proc/${init.pid}/root/run/lab` };
}
