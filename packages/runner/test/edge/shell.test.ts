/** A joining runner that keeps its shell. */
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { removeFolder, temporaryFolder, waitFor } from "@ovnha/testkit";
import { afterAll, expect, test } from "vitest";
import { isAlive } from "../../src/edge/ending.ts";
import { joiningRunner, localRunner, type Runner, RunnerError } from "../../src/index.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));
const READS = { readsOnly: true };

/** `commands` are those that went to the place. Each shell writes its process id into the file `pid`. */
function far(name: string): { readonly runner: Runner; readonly commands: string[]; readonly pid: () => number } {
  const [commands, file] = [[] as string[], join(folder, name)];
  const run: Runner["run"] = (command, args, options) => {
    commands.push(command);
    return localRunner().run("sh", ["-c", 'echo $$ >"$0"; exec "$@"', file, command, ...args], options);
  };
  const pid = (): number => Number(spawnSync("cat", [file], { encoding: "utf8" }).stdout);
  return { runner: joiningRunner({ name, run }, { keepsShell: true }), commands, pid };
}

test("answers one question after the other, and one beside a question that waits", async () => {
  const { runner, commands } = far("one");
  const fifo = join(folder, "fifo");
  spawnSync("mkfifo", [fifo]);
  const waiting = runner.run("cat", [fifo], READS);
  for (const text of ["it's", "$(touch never)", "a\n}\n", "@ 0 end -"])
    expect(await runner.run("sh", ["-c", 'printf %s "$0"; exit 3', text], READS)).toMatchObject({
      stdout: text,
      exitCode: 3,
    });
  await runner.run("sh", ["-c", 'echo late >"$0"', fifo], READS);
  expect(await waiting).toMatchObject({ stdout: "late\n" });
  await runner.run("true", [], { isRepeatable: true });
  expect(commands).toEqual(["sh"]);
  await runner.run("true", []);
  expect(commands).toEqual(["sh", "true"]);
});

test.each(["SIGKILL", "SIGSTOP"] as const)(
  "asks a new shell if the old one got %s",
  async (signal) => {
    const { runner, commands, pid } = far(signal);
    await runner.run("true", [], READS);
    process.kill(pid(), signal);
    expect(await runner.run("echo", ["again"], READS)).toMatchObject({ stdout: "again\n" });
    expect(commands).toEqual(["sh", "sh"]);
  },
  30_000,
);

test("ends the shell of a question that was given up", async () => {
  const { runner, pid } = far("given-up");
  await runner.run("true", [], READS);
  const first = pid();
  const tooMuch = runner.run("seq", ["1000"], { ...READS, outputBytesMax: 10 });
  await expect(tooMuch).rejects.toMatchObject({ code: "TOO_MUCH_OUTPUT" });
  await waitFor(() => !isAlive({ pid: first, isGroup: false }), { what: "the end of the shell" });
  expect(await runner.run("true", [], READS)).toMatchObject({ exitCode: 0 });
});

test("tries a place that cannot be reached once for all questions", async () => {
  let tries = 0;
  const run = (): never => {
    tries++;
    throw new RunnerError("UNREACHABLE", "no route");
  };
  const runner = joiningRunner({ name: "off", run }, { keepsShell: true });
  const answers = await Promise.allSettled(["a", "b"].map((command) => runner.run(command, [], READS)));
  expect(answers).toMatchObject(Array(2).fill({ reason: { message: "no route" } }));
  expect(tries).toBe(1);
});

test("reads no output while the caller holds it", async () => {
  let [chunks, isHeld] = [0, false];
  const result = await localRunner().run("head", ["-c", "1000000", "/dev/zero"], {
    onStdout: () => {
      chunks++;
      expect(isHeld).toBe(false);
    },
    holdStdout: () => {
      // The last chunks of a program that has exited are not held back.
      if (chunks > 3) return undefined;
      isHeld = true;
      return localRunner()
        .run("true", [])
        .then(() => {
          isHeld = false;
        });
    },
  });
  expect([result.exitCode, chunks > 3]).toEqual([0, true]);
});
