/** The pure half is one file that a browser runs, without Node.js and without other libraries. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { build } from "tsup";
import { afterAll, expect, test } from "vitest";
import * as sources from "../src/core.ts";
import { builtModule, PAGE_SCRIPT_MODULE } from "../src/edge/page-script.ts";
import { whatIf } from "../src/plan/what-if.ts";

const CORE = fileURLToPath(new URL("../src/core.ts", import.meta.url));
const WRITERS_OF_THE_PAGE = ["simulatorPage"];

const folder = temporaryFolder();
afterAll(() => removeFolder(folder));

/** Bundles these exports of the core, and returns the path of the file. */
async function bundled(name: string, names: readonly string[]): Promise<string> {
  const entry = join(folder, `${name}-entry.ts`);
  writeFileSync(entry, `export { ${names.join(", ")} } from ${JSON.stringify(CORE)};`);
  await build({
    entry: { [name]: entry },
    outDir: folder,
    config: false,
    silent: true,
    format: "esm",
    platform: "browser",
    minify: true,
    // Every package becomes part of the file; one that needs Node.js is an error.
    noExternal: [/.*/],
    esbuildPlugins: [
      {
        name: "page",
        setup: ({ onLoad }) => onLoad({ filter: PAGE_SCRIPT_MODULE }, () => ({ contents: builtModule() })),
      },
    ],
    esbuildOptions: (options) => {
      options.conditions = ["ovnha-source"];
    },
  });
  return join(folder, `${name}.js`);
}

test("the core without the page is one file for browsers, and simulates the same", async () => {
  const names = Object.keys(sources).filter((name) => !WRITERS_OF_THE_PAGE.includes(name));
  const path = await bundled("core", names);
  const text = readFileSync(path, "utf8");
  for (const library of ["ZodError", "YAMLParseError"]) expect(text).not.toContain(library);
  const core = (await import(path)) as typeof sources;
  const plan = { members: 3, downMs: 2000, wait: 5000 };
  expect(core.simulate(whatIf(plan)).traceHash).toBe(sources.simulate(whatIf(plan)).traceHash);
});

test("the built core writes the page without Node.js", async () => {
  const path = await bundled("page", WRITERS_OF_THE_PAGE);
  expect(readFileSync(path, "utf8")).not.toContain("child_process");
  const core = (await import(path)) as typeof sources;
  expect(core.simulatorPage() === sources.simulatorPage()).toBe(true);
});
