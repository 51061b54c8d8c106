/** The long tests beside this file run every example, on its own cluster and with `--site`. */
import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { STORIES } from "./stories.ts";
import { FOLDER as folder, run } from "./support.ts";

describe("an example", () => {
  const names = Object.keys(STORIES);

  it("is a script at the top and in this folder", () => {
    const scriptsOf = (path: string): Record<string, string> =>
      (JSON.parse(readFileSync(path, "utf8")) as { scripts: Record<string, string> }).scripts;
    const [top, own] = [scriptsOf(`${folder}../package.json`), scriptsOf(`${folder}package.json`)];
    const files = readdirSync(folder).flatMap((file) => /^(.*)\.ts$/.exec(file)?.[1] ?? []);
    const examples = files.filter((name) => name !== "start");
    expect(Object.keys(own).sort()).toEqual(files.sort());
    expect(names.toSorted()).toEqual(examples.sort());
    for (const name of examples) {
      expect(top[`example:${name}`]).toBe(`node scripts/run.mjs examples/${name}.ts`);
      expect(own[name]).toBe(`node ../scripts/run.mjs examples/${name}.ts`);
    }
  });

  it.each([...names, "start"])("%s is in the README, and imports only what the README installs", (name) => {
    expect(readFileSync(`${folder}README.md`, "utf8")).toContain(`(${name}.ts)`);
    expect(readFileSync(`${folder}${name}.ts`, "utf8")).not.toMatch(/ from "(?!node:|@ovnha\/ovsdb["/])/);
  });

  it("prints its usage with --help", async () => {
    const usage = expect.stringContaining("npm run example:follow-leader");
    expect(await run("follow-leader", ["--help"])).toEqual({ status: 0, out: usage, err: "" });
  });

  it("runs on a cluster of its own", async () => {
    const story = expect.stringMatching(STORIES["safe-edit"] as RegExp);
    expect(await run("safe-edit")).toEqual({ status: 0, out: story, err: "" });
  });
});
