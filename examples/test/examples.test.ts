/** The long tests beside this file run every example, on its own cluster and with `--site`. */
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it, vi } from "vitest";
import { FOLDER as folder, run, STORIES } from "./support.ts";

describe("an example", () => {
  const names = Object.keys(STORIES);

  it("is a script at the top and in this folder", () => {
    const scriptsOf = (path: string): Record<string, string> =>
      (JSON.parse(readFileSync(path, "utf8")) as { scripts: Record<string, string> }).scripts;
    const [top, own] = [scriptsOf(`${folder}../package.json`), scriptsOf(`${folder}package.json`)];
    const files = readdirSync(folder).flatMap((file) => /^(.*)\.ts$/.exec(file)?.[1] ?? []);
    const examples = files.filter((name) => !["lab", "ovnha", "own-switch", "start", "writer"].includes(name));
    expect(Object.keys(own).sort()).toEqual(examples.sort());
    expect(names.toSorted()).toEqual(examples);
    for (const name of examples) {
      expect(top[`example:${name}`]).toBe(`node scripts/run.mjs tsx examples/${name}.ts`);
      expect(own[name]).toBe(`node ../scripts/run.mjs tsx examples/${name}.ts`);
    }
  });

  it("prints its usage with --help", async () => {
    const { argv } = process;
    using printed = vi.spyOn(console, "log").mockImplementation(() => {});
    try {
      process.argv = [process.execPath, "follow-leader", "--help"];
      // The query makes it another module than the one that the tests below load.
      await import(`${folder}follow-leader.ts?help`);
    } finally {
      process.argv = argv;
    }
    expect(printed.mock.calls.join("\n")).toContain("npm run example:follow-leader");
    expect(process.exitCode ?? 0).toBe(0);
  });

  it("runs on a cluster of its own", async () => {
    const story = expect.stringMatching(STORIES["safe-edit"] as RegExp);
    expect(await run("safe-edit")).toEqual({ status: 0, out: story, err: "" });
  });

  // In this process: to start one for each example takes longer than all other tests of the examples.
  it.each(names)("%s refuses a wrong argument with exit code 64, and prints its usage", async (name) => {
    const { argv } = process;
    const errors = vi.spyOn(console, "error").mockImplementation(() => {});
    try {
      process.argv = [process.execPath, name, "--nonsense"];
      await import(`../${name}.ts`);
      expect(process.exitCode).toBe(64);
      expect(errors.mock.calls.join("\n")).toMatch(new RegExp(`--nonsense[^]*npm run example:${name}`));
    } finally {
      process.argv = argv;
      process.exitCode = undefined;
      errors.mockRestore();
    }
  });
});
