// The programs that users get from the documentation, with what each must print: those of this checkout, and of the last release.
import { cpSync, globSync, readFileSync, rmSync } from "node:fs";
import { basename, join } from "node:path";
import { examples, productPackages, root, write } from "./setup.mjs";

const FIXTURES = join(root, "test", "compat", "fixtures");

const recordings = () => globSync("*/programs", { cwd: FIXTURES }).map((path) => join(FIXTURES, path));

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

/** Returns the directory with the programs of the last release. */
export function releasedPrograms() {
  const found = recordings();
  if (found.length !== 1)
    throw new Error(`Exactly one release in ${FIXTURES} must have programs, but ${found.length} have them.`);
  return found[0];
}

/** Records the programs of this checkout as those of the last release. */
export function recordPrograms(release) {
  for (const directory of recordings()) rmSync(directory, { recursive: true });
  writePrograms(join(FIXTURES, release, "programs"));
}
