/** The four codes of a failure, on this machine, over a real sshd, through sudo, and through a kubectl that lies in its words. */
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { startSshd } from "@ovnha/testkit/sshd";
import { afterAll, describe, expect, it } from "vitest";
import {
  failureOf,
  joiningRunner,
  kubectlRunner,
  localRunner,
  type Runner,
  type RunnerError,
  type RunOptions,
  sshRunner,
  sudoRunner,
} from "../../src/index.ts";

const folder = temporaryFolder();
const sshd = await startSshd();
const hasSudo = spawnSync("sudo", ["-n", "-l", "sh"]).status === 0;
afterAll(async () => {
  await sshd?.[Symbol.asyncDispose]();
  removeFolder(folder);
});

function program(name: string, script: string): string {
  writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o700 });
  return join(folder, name);
}

const EXEC = `while [ "$1" != -- ]; do shift; done; shift`;
const kubectl = program(
  "kubectl",
  `${EXEC}; echo Defaulted container >&2; "$@" || { s=$?; echo "command terminated with exit code $s" >&2; exit $s; }`,
);
const ssh = sshd && sshRunner(sshd.target);
const RUNNERS: Record<string, Runner | undefined> = {
  local: localRunner(),
  kubectl: kubectlRunner({ pod: "p", kubectl }),
  ssh,
  sudo: hasSudo ? sudoRunner(localRunner()) : undefined,
  "ssh with sudo, joined": ssh && hasSudo ? joiningRunner(sudoRunner(ssh)) : undefined,
};

const outcomeOf = (runner: Runner, script: string, options: RunOptions = {}) =>
  runner.run("sh", ["-c", script], { readsOnly: true, ...options }).catch((error: RunnerError) => error);

for (const [name, runner] of Object.entries(RUNNERS))
  describe.skipIf(runner === undefined)(name, () => {
    it("tells the endings of a command apart, whatever it prints", async () => {
      const words = "error: Unable to connect to the server";
      const scripts = ["true", `printf '${words}' >&2; exit 1`, "exit 255", "kill -ALRM $$", "kill -KILL $$"];
      const outcomes = await Promise.all(scripts.map((script) => outcomeOf(runner as Runner, script)));
      expect(outcomes.map(failureOf)).toEqual([
        undefined,
        "COMMAND_FAILED",
        "COMMAND_FAILED",
        "ENDED_BY_SIGNAL",
        "ENDED_BY_SIGNAL",
      ]);
      expect(outcomes).toMatchObject([
        { stderr: "" },
        { exitCode: 1, stderr: words },
        { exitCode: 255, stderr: "" },
        { signal: "SIGALRM" },
        { signal: "SIGKILL" },
      ]);
    });

    it("reports its own time limit", async () => {
      expect(failureOf(await outcomeOf(runner as Runner, "exec sleep 3", { timeoutMs: 50 }))).toBe("TIMED_OUT_HERE");
    });
  });

describe("a failure of the transport", () => {
  it.skipIf(sshd === undefined)("of a real ssh has a message without carriage returns", async () => {
    const refused = sshRunner({ host: "127.0.0.1", ...sshd?.target, identityFile: join(folder, "no-key") });
    const error = (await outcomeOf(refused, "true")) as RunnerError;
    expect(failureOf(error)).toBe("TRANSPORT_FAILED");
    expect(error.message).toMatch(/^[^\r]*Permission denied[^\r]*$/);
    expect(error.isDenied).toBe(true);
  });

  it("of kubectl is recognized in any words, also after the command has started", async () => {
    const before = program("before", "echo Verbindung abgelehnt >&2; exit 1");
    const after = program("after", `${EXEC}; "$@"; exit 1`);
    const outcomes = [before, after].map((kubectl) => outcomeOf(kubectlRunner({ pod: "p", kubectl }), "true"));
    expect(await Promise.all(outcomes)).toMatchObject([
      { code: "UNREACHABLE", hasStarted: false },
      { code: "UNREACHABLE", hasStarted: true },
    ]);
  });

  it("is not reported for a pod without a shell", async () => {
    const refusal = `echo 'unable to start container process: exec: "sh": executable file not found' >&2; exit 1`;
    const bare = program("bare", `${EXEC}; [ "$1" != sh ] || { ${refusal}; }; exec "$@"`);
    expect(await kubectlRunner({ pod: "p", kubectl: bare }).run("echo", ["a"])).toMatchObject({ stdout: "a\n" });
  });

  it("of sudo names the remedy", async () => {
    program("sudo", `[ "$1" = -n ] && echo "sudo: a password is required" >&2; exit 1`);
    const refusing = sudoRunner(localRunner({ env: { PATH: folder } }));
    expect(await outcomeOf(refusing, "true")).toMatchObject({
      code: "NOT_STARTED",
      message: expect.stringMatching(/a password is required; .*NOPASSWD/),
    });
  });
});
