/** Login shells and their start files, behind a real sshd. */
import { spawnSync } from "node:child_process";
import { startSshd } from "@ovnha/testkit/sshd";
import { describe, expect, onTestFinished, test } from "vitest";
import { joiningRunner, type Runner, sshRunner } from "../../src/index.ts";
import { Preface } from "../../src/edge/preface.ts";

const has = (program: string): boolean => spawnSync("sh", ["-c", 'command -v "$0"', program]).status === 0;
const GREETING = "seq 20000; printf 'Welcome'; echo 'You have mail' >&2";
const BYTES = Buffer.from(Array.from({ length: 100_000 }, (_, at) => at % 256));

async function runnerBehind(login: string, skip: () => never): Promise<Runner> {
  const sshd = (await startSshd(login)) ?? skip();
  onTestFinished(() => sshd[Symbol.asyncDispose]() as Promise<void>);
  return sshRunner(sshd.target);
}

describe.each(["bash", "dash", "tcsh", "fish", "zsh"])("a login with %s that prints", (shell) => {
  test.skipIf(!has(shell))("changes no argument, output or exit code", async ({ skip }) => {
    const runner = await runnerBehind(`${GREETING}; exec ${shell} -c "$SSH_ORIGINAL_COMMAND"`, skip);
    const words = ["it's", "a\n\nb\n", "!! !$ !a", "\\ \\\\ \\' \\\n", '$HOME `id` "{a,b}" ~ *', "", "ü\t%s"];
    const expected = { exitCode: 0, stdout: `${words.join("|")}|`, stderr: "" };
    expect(await runner.run("printf", ["%s|", ...words], { outputBytesMax: 100 })).toMatchObject(expected);
    expect(await runner.run("sh", ["-c", "echo no >&2\nexit 255"])).toMatchObject({
      exitCode: 255,
      stdout: "",
      stderr: "no\n",
    });

    const chunks: Uint8Array[] = [];
    const streamed = await runner.run("cat", [], { input: BYTES, onStdout: (chunk) => chunks.push(chunk) });
    expect([streamed.stdout, Buffer.concat(chunks).equals(BYTES)]).toEqual(["", true]);

    const joining = joiningRunner(runner);
    const joined = [1, 2].map(() => joining.run("printf", ["%s|", ...words], { readsOnly: true }));
    expect(await Promise.all(joined)).toMatchObject([expected, expected]);
  });
});

test.for([
  ["echo 'This account is not available.'; exit 1", /exit code 1\): This account is not available\.; log in as/],
  ["echo 'Log in as the user debian.'", /exit code 0\): Log in as the user debian/],
  ['exec bash -r -c "$SSH_ORIGINAL_COMMAND"', /restricted/],
] as const)("a login that runs no command is no result of the command: %s", async ([login, words], { skip }) => {
  const runner = await runnerBehind(login, skip);
  for (const options of [{}, { onStdout: () => expect.unreachable() }])
    await expect(runner.run("true", [], options)).rejects.toMatchObject({
      code: "UNREACHABLE",
      hasStarted: false,
      isDenied: true,
      message: expect.stringMatching(words),
    });
});

test("a mark is found wherever the chunks end, and only once", () => {
  const text = Buffer.from("hello mar mark\nmark\nrest");
  for (let cut = 0; cut <= text.length; cut++) {
    const preface = new Preface("mark\n");
    const parts = [text.subarray(0, cut), text.subarray(cut)].map((chunk) => preface.skip(chunk));
    expect(Buffer.concat(parts).toString()).toBe("mark\nrest");
  }
});
