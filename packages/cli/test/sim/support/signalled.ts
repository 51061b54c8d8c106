import { spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

/** Runs the command in a process of its own, which gets SIGINT when it reports that work is under way. */
export function signalled(
  args: readonly string[],
  receiver: "process" | "group",
): Promise<{ status: number | null; out: string; err: string }> {
  const program = fileURLToPath(new URL("./interrupted.ts", import.meta.url));
  const child = spawn(process.execPath, ["--conditions=ovnha-source", program, ...args], {
    stdio: ["ignore", "pipe", "pipe", "ipc"],
    detached: receiver === "group",
  });
  let out = "";
  let err = "";
  child.stdout?.setEncoding("utf8").on("data", (text: string) => {
    out += text;
  });
  child.stderr?.setEncoding("utf8").on("data", (text: string) => {
    err += text;
  });
  child.once("message", () => {
    if (receiver === "process") child.kill("SIGINT");
    else process.kill(-child.pid!, "SIGINT");
  });
  return new Promise((resolve) => child.on("close", (status) => resolve({ status, out, err })));
}
