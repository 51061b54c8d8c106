/** Runs the examples as a user does. */
import { execFile } from "node:child_process";
import { fileURLToPath } from "node:url";

export const FOLDER: string = fileURLToPath(new URL("..", import.meta.url));

export type Ran = { readonly status: unknown; readonly out: string; readonly err: string };

/** `until`: the example gets `signal` when its output matches. */
export function run(
  name: string,
  args: readonly string[] = [],
  until?: RegExp,
  signal: NodeJS.Signals = "SIGINT",
): Promise<Ran> {
  const words = ["--conditions=ovnha-source", `${name}.ts`, ...args];
  return new Promise((resolve) => {
    const child = execFile(process.execPath, words, { cwd: FOLDER, timeout: 200_000 }, (error, out, err) =>
      resolve({ status: error === null ? 0 : (error.code ?? error.signal), out, err }),
    );
    let printed = "";
    child.stdout?.on("data", (text: string) => {
      printed += text;
      if (until?.test(printed) === true && !child.killed) child.kill(signal);
    });
  });
}
