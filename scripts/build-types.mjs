// Writes the type declarations of the libraries. The native compiler needs seconds for them, and tsup would need minutes.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { bin, entriesOf, root, run, shippedLibraries } from "./setup.mjs";

const scratch = join(root, "node_modules", ".cache", "declarations");
/** A relative path in an import, an export or an import type. */
const RELATIVE_IMPORT = /(?<=\b(?:from |import |import\()["'])(\.\.?\/[^"']+)\.ts(?=["'])/g;

/** The endings of the declarations, for import and for require. */
export const DECLARATIONS = ["d.ts", "d.cts"];

/** Writes a file, and makes its folder if need be. */
export function write(path, text) {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
}

/**
 * Copies the declarations that the entries of a library need into its dist/types. They are those of CommonJS, which ES modules
 * can import too, so one copy serves both formats.
 */
function place(library) {
  const stemOf = (source) => relative(join(library, "src"), source).replace(/\.ts$/, "");
  const entries = entriesOf(library);
  // The loop also visits the members that it adds.
  const stems = new Set(entries.map(({ source }) => stemOf(source)));
  for (const stem of stems) {
    const text = readFileSync(join(scratch, relative(root, library), "src", `${stem}.d.ts`), "utf8");
    for (const [, path] of text.matchAll(RELATIVE_IMPORT)) stems.add(join(dirname(stem), path));
    write(join(library, "dist", "types", `${stem}.d.cts`), text.replace(RELATIVE_IMPORT, "$1.cjs"));
  }
  for (const { name, source } of entries)
    for (const ending of DECLARATIONS)
      write(join(library, "dist", `${name}.${ending}`), `export * from "./types/${stemOf(source)}.cjs";\n`);
}

/** Returns the exit status of the compiler. */
export function buildTypes() {
  rmSync(scratch, { recursive: true, force: true });
  const config = {
    extends: join(root, "tsconfig.base.json"),
    // `npm test` and `npm run check` check the types.
    compilerOptions: { noEmit: false, noCheck: true, emitDeclarationOnly: true, rootDir: root, outDir: scratch },
    include: shippedLibraries().map((library) => join(library, "src")),
  };
  write(join(scratch, "tsconfig.json"), JSON.stringify(config));
  const status = run(bin("tsc"), ["-p", scratch], { stdio: ["ignore", 2, 2] });
  if (status === 0) for (const library of shippedLibraries()) place(library);
  return status;
}
