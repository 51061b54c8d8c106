import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { build } from "tsup";
import { expect, test } from "vitest";

test("the core is one file for browsers", async () => {
  const folder = temporaryFolder();
  try {
    await build({
      entry: { core: fileURLToPath(new URL("../src/core.ts", import.meta.url)) },
      outDir: folder,
      config: false,
      silent: true,
      format: "esm",
      platform: "browser",
      minify: true,
      // Every package becomes part of the file; one that needs Node.js is an error.
      noExternal: [/.*/],
      esbuildOptions: (options) => {
        options.conditions = ["ovnha-source"];
      },
    });
    const path = join(folder, "core.js");
    const { assess } = (await import(path)) as typeof import("../src/core.ts");
    expect(assess({ startedMs: 0, endedMs: 1, databases: [] })).toMatchObject({ databases: [] });
  } finally {
    removeFolder(folder);
  }
});
