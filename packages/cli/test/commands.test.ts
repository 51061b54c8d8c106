/** What all commands have in common: help that fits a screen, exit codes, completion, and the reference page. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { COMMANDS } from "../src/commands.ts";
import { referencePage } from "./reference-page.ts";
import { createProgram } from "../src/program.ts";
import { leavesOf, treeOf } from "../src/reference/tree.ts";
import { VERSION } from "../src/version.ts";
import { fakeTerminal, parsed, run, runWith } from "./support/terminal.ts";

const folder = mkdtempSync(join(tmpdir(), "ovnha-commands-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const tree = treeOf(await createProgram({ terminal: fakeTerminal() }));
const leaves = leavesOf(tree);
const [ROWS, COLUMNS] = [24, 80];

describe("every command", () => {
  test.each(leaves.map(({ path }) => [path.join(" ")]))(
    "%s: help fits a screen, and an unknown option is wrong usage",
    async (name) => {
      const path = name.split(" ");
      const help = await run(...path, "--help");
      expect(help).toMatchObject({ code: 0, err: "" });
      expect(help.out).toContain(`Usage: ovnha ${name}`);
      const lines = help.out.trimEnd().split("\n");
      expect({
        name,
        tooLong: lines.filter(({ length }) => length > COLUMNS),
        rows: lines.length <= ROWS ? "fit" : lines.length,
      }).toEqual({
        name,
        tooLong: [],
        rows: "fit",
      });
      const values = (tree: (typeof leaves)[number]): string[] =>
        tree.arguments.filter(({ name: argument }) => argument.startsWith("<")).map(() => "1s");
      const wrong = await run(...path, ...values(leaves.find((leaf) => leaf.path.join(" ") === name)!), "--frobnicate");
      expect(wrong).toMatchObject({ code: 64, out: "", err: expect.stringContaining("unknown option '--frobnicate'") });
    },
  );

  test("has about half of the 478 options of the four programs that it replaces", () => {
    const options = leaves.flatMap((leaf) => leaf.options);
    expect(options.length).toBeLessThanOrEqual(301);
  });

  test("takes times with a unit, never as a bare number", () => {
    const flags = leaves.flatMap(({ options }) => options.map(({ flags }) => flags));
    const timed = flags.filter((text) => /timeout|interval|settle|<(seconds|ms|duration)>/.test(text));
    expect(timed).not.toEqual([]);
    expect(timed.filter((text) => !/[<[]times?[>\]]$/.test(text))).toEqual([]);
  });

  test("prints JSON, unless its output is text for another program", () => {
    const without = leaves.filter(({ options }) => !options.some(({ long }) => long === "--json"));
    expect(without.map(({ path }) => path.join(" "))).toEqual(["completion", "metrics", "sim page"]);
  });
});

describe("ovnha", () => {
  test("prints its version and its help", async () => {
    expect(await run("--version")).toEqual({ code: 0, out: `${VERSION}\n`, err: "" });
    for (const args of [["--help"], ["help"], ["help", "status"], ["sim", "--help"]])
      expect(await run(...args)).toMatchObject({ code: 0, out: expect.stringContaining("Usage: ovnha"), err: "" });
  });

  test("lists every command on one line, below the heading of its task", async () => {
    const { out } = await run("--help");
    expect(out.split("\n").filter(({ length }) => length > COLUMNS)).toEqual([]);
    expect(out).not.toContain("Commands:");
    for (const { name, summary, task } of COMMANDS) {
      const list = out.split("\n\n").find((text) => text.startsWith(`${task}:\n`));
      expect(list?.replace(/ +/g, " ")).toContain(`\n ${name} ${summary}`);
    }
  });

  test.each([
    [["frobnicate"], "unknown command 'frobnicate'"],
    [["inspect", "x.db"], "ovnha file inspect"],
    [["backup", "history"], "ovnha file history"],
    [["sim", "run"], "missing required argument 'scenario'"],
    [["timer", "nb", "soon"], "Expected a duration"],
  ])("%j is wrong usage", async (args, message) => {
    const { code, err } = await run(...args);
    expect({ code, err }).toEqual({ code: 64, err: expect.stringContaining(message) });
  });

  test("an error is JSON too", async () => {
    const { code, out } = await run("sim", "run", "nothing.yaml", "--json");
    expect(code).toBe(64);
    expect(parsed(out)).toMatchObject({ version: 1, error: { code: "BAD_SCENARIO" } });
  });

  test("a bug is reported as one, and leaves the answer unknown", async () => {
    const environment = new Proxy(
      {},
      {
        get: () => {
          throw new TypeError("planted");
        },
      },
    ) as Record<string, string>;
    const terminal = { ...fakeTerminal(), environment };
    const { runOvnha } = await import("../src/program.ts");
    expect(await runOvnha(["status"], terminal)).toBe(3);
    expect(terminal.errors()).toMatch(/this is a bug in ovnha[\s\S]*TypeError: planted/);
  });

  test("colours are for terminals, and NO_COLOR turns them off", async () => {
    const scenario = ["sim", "run", "s1"];
    const coloured = (await runWith({ isTerminal: true }, ...scenario)).out;
    expect(coloured).toContain("\u001B[");
    for (const options of [{}, { isTerminal: true, environment: { NO_COLOR: "1" } }])
      expect((await runWith(options, ...scenario)).out).not.toContain("\u001B[");
  });
});

test("docs/reference/commands.md is up to date; OVNHA_UPDATE=1 writes it", () => {
  const path = new URL("../../../docs/reference/commands.md", import.meta.url);
  if (process.env["OVNHA_UPDATE"] === "1") writeFileSync(path, referencePage(tree));
  expect(readFileSync(path, "utf8")).toBe(referencePage(tree));
});

describe("completion", () => {
  const complete = async (line: string): Promise<string[]> => {
    const script = join(folder, "ovnha.bash");
    writeFileSync(script, (await run("completion", "bash")).out);
    const words = line.split(" ");
    const ask = `source ${script}; COMP_WORDS=(${words.map((word) => `'${word}'`).join(" ")}); COMP_CWORD=${words.length - 1}; _ovnha; printf '%s\\n' "\${COMPREPLY[@]}"`;
    const { stdout, stderr } = spawnSync("bash", ["-c", ask], { encoding: "utf8" });
    expect(stderr).toBe("");
    return stdout
      .trim()
      .split("\n")
      .filter((word) => word !== "");
  };

  test("bash completes commands and options, and leaves files to the shell", async () => {
    expect(await complete("ovnha st")).toEqual(["status"]);
    expect(await complete("ovnha backup r")).toEqual(["rotate", "rehearse"]);
    expect(await complete("ovnha backup take --in")).toEqual(["--into"]);
    expect(await complete("ovnha file inspect ")).toEqual([]);
    expect(await complete("ovnha sim plan --members ")).toEqual([]);
  });

  test.each(["zsh", "fish"])("%s names every command", async (shell) => {
    const { code, out } = await run("completion", shell);
    expect(code).toBe(0);
    for (const { path } of leaves) expect(out).toContain(path.at(-1));
    const check = spawnSync(shell, ["--no-execute"], { input: out, encoding: "utf8" });
    if (check.error === undefined) expect(check).toMatchObject({ status: 0, stderr: "" });
  });

  test("another shell is refused", async () => {
    expect(await run("completion", "tcsh")).toMatchObject({
      code: 64,
      err: expect.stringContaining("bash, zsh, fish"),
    });
  });
});

test("nothing but commander is loaded before a command is known", () => {
  const seen = new Set<string>();
  const packages = new Set<string>();
  const visit = (path: string): void => {
    if (seen.has(path)) return;
    seen.add(path);
    const text = readFileSync(path, "utf8");
    for (const [, name = ""] of text.matchAll(/^(?:import|export)\s(?!type\b)[^;]*?from\s+"([^"]+)";/gm))
      if (name.startsWith(".")) visit(join(path, "..", name));
      else if (!name.startsWith("node:")) packages.add(name);
  };
  visit(join(import.meta.dirname, "../src/ovnha.ts"));
  expect([...packages].sort()).toEqual(["commander"]);
});

test("an option that was typed without its dashes is suggested", async () => {
  expect(await run("protect", "check")).toMatchObject({ code: 64, err: expect.stringContaining("mean --check?") });
  expect((await run("protect", "everything")).err).not.toContain("Did you mean");
});
