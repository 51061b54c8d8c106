/** Runs the command `ovnha` on a lab, as a process of its own. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { ovnhaProgram } from "../ovnha-program.ts";
import type { Loopback } from "./loopback.ts";

export type Ran = {
  /** Undefined: it was killed. */
  readonly code: number | undefined;
  /** Standard output and standard error. */
  readonly output: string;
  readonly ms: number;
};

const LIMIT_MS = 300_000;

/** Runs `ovnha ARGS --site FILE`. It receives SIGKILL after 5 minutes, or when `kill` aborts. */
export async function ovnha(lab: Loopback, args: readonly string[], kill?: AbortSignal): Promise<Ran> {
  const child = spawn(process.execPath, [await ovnhaProgram(), ...args, "--site", lab.path], {
    cwd: lab.folder,
    env: { ...process.env, ...lab.environment, NO_COLOR: "1", OVNHA_PROGRESS: "off" },
    stdio: ["ignore", "pipe", "pipe"],
    timeout: LIMIT_MS,
    killSignal: "SIGKILL",
  });
  const startMs = performance.now();
  kill?.addEventListener("abort", () => child.kill("SIGKILL"));
  const texts: string[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", (text) => texts.push(text));
  await once(child, "close");
  return { code: child.exitCode ?? undefined, output: texts.join(""), ms: performance.now() - startMs };
}
