// `node --import` this before a program: it prints the usage of that process alone. time(1) would include a scratch server.
import { readFileSync, writeSync } from "node:fs";

process.on("exit", () => {
  const rssMiB = Number(/VmHWM:\s+(\d+)/.exec(readFileSync("/proc/self/status", "utf8"))[1]) / 1024;
  const { user, system } = process.cpuUsage();
  writeSync(2, `\n${JSON.stringify({ wallMs: performance.now(), cpuMs: (user + system) / 1000, rssMiB })}\n`);
});
