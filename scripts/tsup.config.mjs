// How tsup builds the libraries: all `exports` of the top package.json at once, as ES modules with shared chunks.
import { isBuiltin } from "node:module";
import { parseAst } from "rolldown/parseAst";
import { builtModule, PAGE_SCRIPT_MODULE } from "../packages/simulator/src/edge/page-script.ts";
import { builtShipped, SHIPPED_MODULE } from "../packages/simulator/src/edge/shipped.ts";
import { WORKER } from "../packages/simulator/src/edge/worker-program.ts";
import { buildCopy, copyOf } from "./build-copies.mjs";
import { entries } from "./setup.mjs";

const entry = Object.fromEntries(entries().map(({ name, source }) => [name, source]));
entry[WORKER] = "packages/simulator/src/edge/worker.ts";

/** The dependencies that the libraries import, each with a directory from which it resolves. */
const dependencies = new Map();

/** Leads the imports of other authors' packages to our copies. The packages of the workspace are bundled. */
const withCopies = {
  name: "with-copies",
  setup(build) {
    build.onResolve({ filter: /^[@\w]/ }, ({ path, kind, resolveDir }) => {
      if (kind === "entry-point" || isBuiltin(path) || path.startsWith("@ovnha/")) return undefined;
      dependencies.set(path, resolveDir);
      return { path: copyOf(path), external: true, sideEffects: false };
    });
  },
};

/** Puts the simulator's files into its code, because a user's bundle has no files beside it. */
const withFiles = {
  name: "with-files",
  setup(build) {
    build.onLoad({ filter: PAGE_SCRIPT_MODULE }, () => ({ contents: builtModule() }));
    build.onLoad({ filter: SHIPPED_MODULE }, () => ({ contents: builtShipped() }));
  },
};

/** Returns the replacements in a top-level statement, each as the node that it replaces and the new text. */
function editsOf(statement, code) {
  const { type, source, specifiers, declarations } = statement;
  // With `{ z }`, esbuild keeps all of zod, in all its languages.
  if (source?.value === copyOf("zod") && specifiers.length === 1 && specifiers[0].imported?.name === "z")
    return [[statement, `import * as ${specifiers[0].local.name} from "${source.value}";`]];
  if (type !== "VariableDeclaration") return [];
  // A function or a class would lose its name.
  const values = declarations.flatMap(({ init }) =>
    init === null || /^Literal|Function|Class/.test(init.type) ? [] : init,
  );
  return values.map((value) => [value, `/* @__PURE__ */ (() => (${code.slice(value.start, value.end)}))()`]);
}

/**
 * A chunk joins many modules, so `sideEffects: false` no longer lets a bundler drop each of them, and it must keep every
 * schema and table that is computed at the top level. This plugin marks each such value as one that may go if it is unused.
 */
const forBundlers = {
  name: "for-bundlers",
  renderChunk(code) {
    const edits = parseAst(code).body.flatMap((statement) => editsOf(statement, code));
    return {
      code: edits.reduceRight((text, [{ start, end }, now]) => text.slice(0, start) + now + text.slice(end), code),
    };
  },
};

export default {
  entry,
  format: "esm",
  target: "node26",
  // The entries share chunks, so that an error class is the same in all of them.
  splitting: true,
  esbuildPlugins: [withFiles, withCopies],
  plugins: [forBundlers],
  async onSuccess() {
    for (const [name, directory] of dependencies) await buildCopy(name, directory);
  },
};
