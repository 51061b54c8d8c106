import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";

test.each(["backup", "cli", "cluster", "simulator"])("%s reports the version in its package.json", async (name) => {
  const directory = join(import.meta.dirname, "../../packages", name);
  const { VERSION } = (await import(join(directory, "src/version.ts"))) as { readonly VERSION: string };
  expect(JSON.parse(readFileSync(join(directory, "package.json"), "utf8"))).toMatchObject({ version: VERSION });
});
