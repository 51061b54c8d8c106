// How tsup builds the library in the present folder. The entries are the `exports` of its package.json.
import { parseAst } from "rolldown/parseAst";
import { builtModule, PAGE_SCRIPT_MODULE } from "../packages/simulator/src/edge/page-script.ts";
import { builtShipped, SHIPPED_MODULE } from "../packages/simulator/src/edge/shipped.ts";
import { WORKER } from "../packages/simulator/src/edge/worker-program.ts";
import { buildCopies } from "./build-copies.mjs";
import { entriesOf, manifestOf } from "./setup.mjs";

const { name, imports = {} } = manifestOf(process.cwd());
const entry = Object.fromEntries(entriesOf(process.cwd()).map(({ name, source }) => [name, source]));
if (name === "@ovnha/simulator") entry[WORKER] = "src/edge/worker.ts";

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
  // See buildCopies in build-copies.mjs.
  if (type === "ImportDeclaration" && `#${source.value}` in imports) return [[source, `"#${source.value}"`]];
  // With `{ z }`, esbuild keeps all of zod, in all its languages.
  if (source?.value === "zod" && specifiers.length === 1 && specifiers[0].imported?.name === "z")
    return [[statement, `import * as ${specifiers[0].local.name} from "zod";`]];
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
    if (this.format !== "esm") return undefined;
    const edits = parseAst(code).body.flatMap((statement) => editsOf(statement, code));
    return {
      code: edits.reduceRight((text, [{ start, end }, now]) => text.slice(0, start) + now + text.slice(end), code),
    };
  },
};

export default {
  entry,
  format: ["esm", "cjs"],
  target: "node26",
  shims: true,
  // The entries share chunks, so that an error class is the same in all of them.
  splitting: Object.keys(entry).length > 1,
  esbuildPlugins: [withFiles],
  plugins: [forBundlers],
  onSuccess: () => buildCopies(process.cwd()),
  // For CommonJS tsup converts these chunks with a transform that breaks `a ?? (yield* b)`. esbuild replaces `??` and `?.` first.
  esbuildOptions: (options, { format }) => {
    if (format === "cjs" && options.splitting)
      options.supported = { "nullish-coalescing": false, "optional-chain": false };
  },
};
