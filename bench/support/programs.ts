/** Runs programs in processes of their own, as their users do, and measures them. */
import { spawn, spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { median } from "./table.ts";

/** The built command line. */
export const OVNHA: string = fileURLToPath(new URL("../../packages/cli/dist/ovnha.mjs", import.meta.url));
/** What an operator runs after `npm install`: the same program, with a cache of its compiled code. */
export const NPM_COMMAND: string = fileURLToPath(new URL("../../packages/cli/bin.mjs", import.meta.url));

const folder = fileURLToPath(new URL("../children/", import.meta.url));

/** Runs one of `bench/children`, or a program with an absolute path, and reads the JSON of its last line. */
export function runChild<Answer>(file: string, args: readonly string[]): Answer {
  const command = file.endsWith(".py") ? "/usr/bin/python3" : process.execPath;
  const { stdout, stderr, status } = spawnSync(command, [resolve(folder, file), ...args], {
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  if (status !== 0) throw new Error(`${file}: ${stderr}`);
  return JSON.parse(stdout.trim().split("\n").at(-1) ?? "null") as Answer;
}

export type Usage = { readonly wallMs: number; readonly cpuMs: number; readonly rssMiB: number };

/** Runs a command under time(1). Returns nothing if it is not installed, and throws if it fails. */
export function timed(command: string, args: readonly string[]): Usage[] {
  const { stderr, status, error } = spawnSync("/usr/bin/time", ["-f", "\n@ %e %U %S %M", command, ...args], {
    encoding: "utf8",
    maxBuffer: 2 ** 30,
  });
  if (error !== undefined) throw new Error("time(1) is not installed: apt-get install time", { cause: error });
  if (status === 127 && /cannot run .*No such file/.test(stderr)) return [];
  const [, wall, user, system, kib] = /@ ([\d.]+) ([\d.]+) ([\d.]+) (\d+)/.exec(stderr) ?? [];
  // time(1) ends with the status of the command, or with 128 and the signal that ended the command.
  if (status !== 0 || wall === undefined) throw new Error(`${command} ${args.join(" ")} failed:\n${stderr}`);
  return [{ wallMs: Number(wall) * 1000, cpuMs: (Number(user) + Number(system)) * 1000, rssMiB: Number(kib) / 1024 }];
}

/** The medians as text. Wall time is promised; CPU time beside it shows whether the machine was busy. */
export function wallAndCpu(runs: readonly Usage[]): string {
  const seconds = (of: "wallMs" | "cpuMs"): string => `${(median(runs.map((usage) => usage[of])) / 1000).toFixed(2)} s`;
  return `${seconds("wallMs")} (CPU ${seconds("cpuMs")})`;
}

/** Starts a program that prints "ready", and at its end a line of JSON. */
export function startChild<Answer>(
  file: string,
  args: readonly string[],
): { ready: Promise<void>; answer: Promise<Answer> } {
  const command = file.endsWith(".py") ? "/usr/bin/python3" : process.execPath;
  const child = spawn(command, [`${folder}${file}`, ...args], { stdio: ["ignore", "pipe", "pipe"] });
  let out = "";
  let err = "";
  let isReady = (): void => {};
  const ready = new Promise<void>((resolve, reject) => {
    isReady = resolve;
    child.once("exit", () => reject(new Error(`${file} ended before it was ready: ${err}`)));
  });
  child.stderr.on("data", (chunk) => {
    err += chunk;
  });
  child.stdout.on("data", (chunk) => {
    out += chunk;
    if (out.startsWith("ready")) isReady();
  });
  const answer = new Promise<Answer>((resolve, reject) => {
    child.once("close", (status) =>
      status === 0
        ? resolve(JSON.parse(out.trim().split("\n").at(-1) ?? "null") as Answer)
        : reject(new Error(`${file}: ${err}`)),
    );
  });
  answer.catch(() => {});
  return { ready, answer };
}
