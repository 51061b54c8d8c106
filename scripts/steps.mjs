// What the checks of installed packages share: running commands, getting other versions of Node.js and npm, and reporting.
import { execFile, spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { withoutNpmOptions } from "./setup.mjs";

const LIMITS = { maxBuffer: 64 * 1024 * 1024, timeout: 600_000, killSignal: "SIGKILL" };

/** Runs a command and returns its output; throws with all that it printed if it fails. */
export function output(command, args, options) {
  const done = spawnSync(command, args, { encoding: "utf8", ...LIMITS, ...options });
  if (done.status === 0) return done.stdout.trim();
  throw new Error(
    `${command} ${args.join(" ")} failed:\n${done.stdout ?? ""}${done.stderr ?? ""}${done.error?.message ?? ""}`,
  );
}

/** Like `output`, but lets other checks run in the meantime. */
export function outputAsync(command, args, options) {
  return new Promise((resolve, reject) => {
    execFile(command, args, { ...LIMITS, ...options }, (error, stdout) => {
      if (error === null) resolve(stdout.trim());
      else reject(new Error(`${error.message}\n${stdout}`));
    }).stdin.end();
  });
}

/** Returns the path of a command of a package, which npx keeps in npm's cache. */
export function download(spec, command) {
  const args = ["--yes", "--prefer-offline", "--package", spec, "--call", `command -v ${command}`];
  try {
    return output("npx", args, { cwd: tmpdir(), env: withoutNpmOptions() });
  } catch (error) {
    throw new Error(`${spec} could not be installed. The npm registry must be reachable.\n${error.message}`);
  }
}

/** Returns the path of a release of Node.js. */
export function downloadNode(version) {
  return download(`node-${process.platform}-${process.arch}@${version}`, "node");
}

function passed(name, startedMs) {
  console.log(`${name}: passed, ${((performance.now() - startedMs) / 1000).toFixed(1)} s`);
  return true;
}

function failed(name, error) {
  console.error(`${name}: failed\n${error.message}`);
  return false;
}

/** Runs one check and prints its result; returns whether it has passed. */
export function step(name, action) {
  const startedMs = performance.now();
  try {
    action();
    return passed(name, startedMs);
  } catch (error) {
    return failed(name, error);
  }
}

/** Runs asynchronous checks, given as `[name, action]`, at most `width` at a time; resolves to whether all have passed. */
export async function concurrentSteps(steps, width) {
  const waiting = [...steps];
  const results = [];
  const work = async () => {
    while (waiting.length > 0) {
      const [name, action] = waiting.shift();
      const startedMs = performance.now();
      try {
        await action();
        results.push(passed(name, startedMs));
      } catch (error) {
        results.push(failed(name, error));
      }
    }
  };
  await Promise.all(Array.from({ length: width }, work));
  return !results.includes(false);
}
