import { spawn } from "node:child_process";
import { once } from "node:events";

/** Sends SIGUSR1 to an exporter that a command starts. Returns its standard error after it has served a request and stopped. */
export async function errorsAfterSigusr1(program: string, args: readonly string[] = []): Promise<string> {
  const words = [...args, "metrics", "--nb", "tcp:127.0.0.1:1", "--listen", "127.0.0.1:0"];
  const child = spawn(program, words);
  const closed = once(child, "close");
  let err = "";
  try {
    const url = await new Promise<string>((resolve, reject) => {
      child.once("close", () => reject(new Error(`the exporter has exited: ${err}`)));
      child.stderr.on("data", (chunk) => {
        err += String(chunk);
        const found = /http:\/\/127\.0\.0\.1:\d+\/metrics/.exec(err)?.[0];
        if (found !== undefined) resolve(found);
      });
    });
    child.kill("SIGUSR1");
    await (await fetch(url)).text();
  } finally {
    child.kill();
    await closed;
  }
  return err;
}
