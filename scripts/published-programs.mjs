// The programs that users get from the documentation, with what each must print.
// `npm run compat:record` runs this file, which records the programs of this checkout as those of the last release.
import { cpSync, globSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { examples, productPackages, root, write } from "./setup.mjs";

export const RELEASED_PROGRAMS = join(root, "test", "compat", "last-release-programs");

/** Writes the TypeScript and JavaScript blocks of a page to NAME-1.mts, NAME-2.cjs, …. */
function extractBlocks(page, name, directory) {
  const blocks = [...readFileSync(page, "utf8").matchAll(/^```(ts|js)\n(.*?)^```$/gms)];
  for (const [i, [, language, code]] of blocks.entries())
    write(join(directory, `${name}-${i + 1}.${language === "ts" ? "mts" : "cjs"}`), code);
}

/** Writes the programs of the manual and the READMEs into a directory, and the examples into its subdirectory `examples`. */
export function writePrograms(directory) {
  extractBlocks(join(root, "README.md"), "ovnha", directory);
  for (const folder of productPackages()) extractBlocks(join(folder, "README.md"), basename(folder), directory);
  for (const page of globSync("**/*.md", { cwd: join(root, "docs") }))
    extractBlocks(join(root, "docs", page), page.slice(0, -".md".length).replaceAll("/", "-"), directory);
  cpSync(join(root, "test", "published", "expected.mjs"), join(directory, "expected.mjs"));

  for (const file of globSync("*.ts", { cwd: examples }))
    cpSync(join(examples, file), join(directory, "examples", `${basename(file, ".ts")}.mts`));
  cpSync(join(examples, "test", "stories.ts"), join(directory, "examples", "stories.mts"));
}

if (import.meta.main) {
  rmSync(RELEASED_PROGRAMS, { recursive: true, force: true });
  writePrograms(RELEASED_PROGRAMS);
  console.log(`Recorded in ${RELEASED_PROGRAMS}; commit that directory.`);
}
