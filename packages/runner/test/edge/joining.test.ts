import { spawnSync } from "node:child_process";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { afterAll, describe, expect, it } from "vitest";
import { Slots } from "../../src/edge/slots.ts";
import { joiningRunner, localRunner, type Runner, RunnerError } from "../../src/index.ts";

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));
const READS = { readsOnly: true };

function counted(inner: Runner): { readonly runner: Runner; readonly commands: string[] } {
  const commands: string[] = [];
  const run: Runner["run"] = (command, args, options) => {
    commands.push(command);
    return inner.run(command, args, options);
  };
  return { runner: joiningRunner({ name: "far", run }), commands };
}

/** Returns a PATH with these programs alone; undefined if one is not installed. */
function pathWith(name: string, programs: Readonly<Record<string, string>>): string | undefined {
  mkdirSync(join(folder, name));
  for (const [link, program] of Object.entries(programs)) {
    const found = spawnSync("sh", ["-c", 'command -v "$0"', program], { encoding: "utf8" }).stdout.trim();
    if (found === "") return undefined;
    symlinkSync(found, join(folder, name, link));
  }
  return join(folder, name);
}

const SHELLS = {
  sh: process.env["PATH"],
  bash: pathWith("bash", { sh: "bash", head: "head", base64: "base64", seq: "seq", sleep: "sleep" }),
  busybox: pathWith("busybox", Object.fromEntries(["sh", "head", "base64", "seq", "sleep"].map((n) => [n, "busybox"]))),
};

const WAYS = Object.entries(SHELLS).flatMap(([name, PATH]) =>
  [false, true].map((printsText) => ({ shell: printsText ? `${name}, as text` : name, PATH, printsText })),
);

for (const { shell, PATH, printsText } of WAYS)
  describe.skipIf(PATH === undefined)(`joined commands with ${shell}`, () => {
    const READS = { readsOnly: true, printsText };
    const far = (): ReturnType<typeof counted> => counted(localRunner({ env: { PATH: PATH ?? "" } }));

    it("are one command, and keep their arguments, outputs and exit codes", async () => {
      const { runner, commands } = far();
      const texts = ["it's", "$(touch never)", "a\n\n", "@ 0 end -\n", "", "ü*"];
      const script = 'printf %s "$1"; printf "e%s" "$1" >&2; exit "$0"';
      const small = texts.map((text, code) => runner.run("sh", ["-c", script, `${code}`, text], READS));
      const large = [1, 2, 3].map((first) => runner.run("seq", [`${first}`, "50000"], READS));
      const missing = runner.run("no-such-program", [], READS);
      expect(await Promise.all(small)).toMatchObject(
        texts.map((stdout, exitCode) => ({ exitCode, stdout, stderr: `e${stdout}` })),
      );
      for (const [index, { stdout }] of (await Promise.all(large)).entries())
        expect(stdout).toBe(Array.from({ length: 50_000 - index }, (_, at) => `${at + index + 1}\n`).join(""));
      expect(await missing).toMatchObject({ exitCode: 127 });
      expect(commands).toEqual(["sh"]);
    });

    it("keep error output of any shape, up to its limit", async () => {
      const { runner } = far();
      const texts = ["", "\n", "\n\nlate", " \\ %s ü \n\n", `${"long".repeat(2_000)}\nmore\n`];
      const runs = texts.map((text) => runner.run("sh", ["-c", 'printf %s "$0" >&2', text], READS));
      const endless = runner.run("sh", ["-c", "seq 1000000000 >&2"], { readsOnly: true, outputBytesMax: 1_000 });
      await expect(endless).rejects.toMatchObject({ code: "TOO_MUCH_OUTPUT" });
      expect((await Promise.all(runs)).map(({ stderr }) => stderr)).toEqual(texts);
    });

    it("keep every byte of a stream, and every character of a text", async () => {
      const { runner } = counted(localRunner({ env: { PATH: PATH ?? "", LC_ALL: "C.UTF-8" } }));
      const bytes = Buffer.from(Array.from({ length: 512 }, (_, at) => at % 256));
      const text = `${bytes.toString("latin1", 1, 256)}\r\n:\n;\n${"€".repeat(900)}\n${"€".repeat(400)}`;
      const [binary, textual] = [join(folder, "bytes"), join(folder, "text")];
      writeFileSync(binary, bytes);
      writeFileSync(textual, text);
      const chunks: Uint8Array[] = [];
      const results = await Promise.all([
        runner.run("head", ["-c", "9999", textual], READS),
        runner.run("head", ["-c", "9999", binary], { ...READS, onStdout: (chunk) => chunks.push(chunk) }),
        runner.run("sh", ["-c", "echo $LC_ALL; kill -ALRM $$"], READS),
      ]);
      expect(results).toMatchObject([{ stdout: text }, { stdout: "" }, { stdout: "C.UTF-8\n", signal: "SIGALRM" }]);
      expect(Buffer.concat(chunks)).toEqual(bytes);
    });

    it("outlast the limit for idle shells that hardened hosts export", async () => {
      const { runner } = counted(localRunner({ env: { PATH: PATH ?? "", TMOUT: "0.01" } }));
      const runs = ["a", "b"].map((text) => runner.run("sh", ["-c", 'sleep 0.2; echo "$0" >&2', text], READS));
      expect(await Promise.all(runs)).toMatchObject([{ stderr: "a\n" }, { stderr: "b\n" }]);
    });

    it("do not wait for each other, and have their own limits", async () => {
      const { runner, commands } = far();
      const go = join(folder, `go-${shell}`);
      const wait = ["-c", 'until [ -e "$0" ] || [ ! -e "$1" ]; do sleep 0.05; done; echo late', go, folder];
      const abort = new AbortController();
      const late = runner.run("sh", wait, READS);
      const given = [
        runner.run("sh", wait, { ...READS, timeoutMs: 20 }),
        runner.run("sh", wait, { ...READS, signal: abort.signal }),
        runner.run("seq", ["1000000000"], { ...READS, outputBytesMax: 1_000 }),
      ].map((run) => run.catch(({ code }: RunnerError) => code));
      expect(await runner.run("seq", ["1"], READS)).toMatchObject({ stdout: "1\n" });
      abort.abort();
      expect(await Promise.all(given)).toEqual(["TIMED_OUT", "CANCELED", "TOO_MUCH_OUTPUT"]);
      writeFileSync(go, "");
      expect(await late).toMatchObject({ stdout: "late\n" });
      expect(commands).toEqual(["sh"]);
    });
  });

describe("joining", () => {
  const twice = (runner: Runner, options = READS) =>
    Promise.allSettled(["1", "2"].map((last) => runner.run("seq", [last], options)));

  it("leaves commands alone that may change something", async () => {
    const { runner, commands } = counted(localRunner());
    await twice(runner, { readsOnly: false });
    expect(commands).toEqual(["seq", "seq"]);
  });

  it("is given up on a host without base64", async () => {
    const { runner, commands } = counted(
      localRunner({ env: { PATH: pathWith("bare", { sh: "sh", seq: "seq" }) ?? "" } }),
    );
    expect(await twice(runner)).toMatchObject([{ value: { stdout: "1\n" } }, { value: { stdout: "1\n2\n" } }]);
    await twice(runner);
    expect(commands).toEqual(["sh", "seq", "seq", "seq", "seq"]);
  });

  it("works where a here-document is no pipe", async () => {
    // At this level, bash writes here-documents to files, as it did before 5.1.
    const { runner } = counted(localRunner({ env: { PATH: SHELLS.bash ?? SHELLS.sh ?? "", BASH_COMPAT: "44" } }));
    const options = { ...READS, printsText: true };
    expect(await twice(runner, options)).toMatchObject([{ value: { stdout: "1\n" } }, { value: { stdout: "1\n2\n" } }]);
  });

  it("gives a failure of the transport to every command", async () => {
    const reason = new RunnerError("UNREACHABLE", "no route");
    const { runner, commands } = counted({ name: "far", run: () => Promise.reject(reason) });
    expect(await twice(runner)).toMatchObject([{ reason }, { reason }]);
    expect(commands).toEqual(["sh"]);
  });

  it("does not take a reply that was cut off for an answer", async () => {
    const cut: Runner["run"] = (_command, _args, options) =>
      localRunner().run("sh", ["-c", "sh -s | grep -v '^@ 1 end'"], options);
    expect(await twice(joiningRunner({ name: "far", run: cut }))).toMatchObject([
      { value: { stdout: "1\n" } },
      { reason: { code: "UNREACHABLE" } },
    ]);
  });
});

it("a program waits for a free slot, but not beyond its limits", async () => {
  const slots = new Slots(1);
  const first = await slots.take(60_000, undefined);
  const abort = new AbortController();
  const refused = [slots.take(1, undefined), slots.take(60_000, abort.signal)];
  const next = slots.take(60_000, undefined);
  abort.abort();
  expect(await Promise.all(refused)).toEqual([undefined, undefined]);
  first?.[Symbol.dispose]();
  expect(await next).toBeDefined();
  expect(await slots.take(1, undefined)).toBeUndefined();
});
