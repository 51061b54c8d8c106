/**
 * Builds one file that runs with Node.js alone: every dependency is in it, and so are the files of the simulator.
 *
 * Node.js needs more than 0.1 s to parse all of the code, and a command uses a small share of it. So the file holds the code
 * in parts, as comments, and a short loader compiles a part when it is first needed.
 */
import { chmodSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { OutputChunk, Plugin, RolldownOptions } from "rolldown";

const PROGRAM = "ovnha.mjs";
const SCENARIOS = join(import.meta.dirname, "../simulator/scenarios");

/** Each part is a CommonJS module. A stack trace names it like a file in a folder: `ovnha.mjs/plan.js:1:200`. */
const LOADER = `#!/usr/bin/env node
import { createRequire } from "node:module";

// Each function in PARTS holds the code of one part as a JSON string in a comment, which Node.js skips quickly.
const builtin = createRequire(import.meta.url);
const { compileFunction } = builtin("node:vm");
const modules = new Map();

function load(name) {
  if (!Object.hasOwn(PARTS, name)) return builtin(name);
  if (!modules.has(name)) {
    const holder = PARTS[name].toString();
    const code = JSON.parse(holder.slice(holder.indexOf('"'), holder.lastIndexOf('"') + 1));
    const filename = import.meta.url + name.slice(1);
    const run = compileFunction(code, ["module", "exports", "require", "__filename"], { filename });
    const module = { exports: {} };
    modules.set(name, module);
    try {
      run(module, module.exports, load, import.meta.filename);
    } catch (error) {
      modules.delete(name);
      throw error;
    }
  }
  return modules.get(name).exports;
}
`;

/** The JSON has only ASCII: other characters could end the comment, and would make Node.js read the file more slowly. */
function partOf({ fileName, code }: OutputChunk): string {
  const escaped = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;
  return `"./${fileName}": () => { // ${JSON.stringify(code).replace(/[^ -~]/g, escaped)}\n},\n`;
}

/** Takes the place of `edge/assets.ts` of the simulator. `sweep-worker` is handled in `src/main.ts`. */
function simulatorAssets(): string {
  const texts = readdirSync(SCENARIOS)
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => ({ name: basename(file, ".yaml"), text: readFileSync(join(SCENARIOS, file), "utf8") }));
  return `export const shippedTexts = () => ${JSON.stringify(texts)};
    export const workerProgram = () => ({ module: __filename, args: ["sweep-worker"], execArgv: [] });`;
}

const nameOf = (folder: string): string => folder.replace(/^.*node_modules\//, "");

/** The licences of the bundled packages require that their texts go with every copy. */
function licences(folders: readonly string[]): string {
  const texts = folders.map((folder) => {
    const licence = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
    const text = licence === undefined ? "See its package on npmjs.com." : readFileSync(join(folder, licence), "utf8");
    return `${nameOf(folder)}\n\n${text.trim()}`;
  });
  return `/* This file contains these packages:\n\n${texts.join("\n\n----\n\n").replaceAll("*/", "* /")}\n*/\n`;
}

/** For the SBOM of a release. */
function bundled(folders: readonly string[]): string {
  const packages = folders.map((folder) => {
    const manifest = readFileSync(join(folder, "package.json"), "utf8");
    const { name, version, license } = JSON.parse(manifest) as Readonly<Record<string, string>>;
    return { name, version, license };
  });
  return `${JSON.stringify(packages)}\n`;
}

const oneFile: Plugin = {
  name: "one-file",
  load(path) {
    if (/simulator[\\/]src[\\/]edge[\\/]assets\.ts$/.test(path)) return simulatorAssets();
    // Messages are English; the other languages of zod are 0.4 MB.
    if (/zod[\\/]v4[\\/]locales[\\/]index\.js$/.test(path)) return 'export { default as en } from "./en.js";';
    return undefined;
  },
  generateBundle(_options, files) {
    const parts = Object.values(files).filter((file) => file.type === "chunk");
    const paths = parts.flatMap(({ moduleIds }) => moduleIds);
    const folders = [...new Set(paths.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []))];
    folders.sort();
    const table = `const PARTS = {\n${parts.map(partOf).join("")}};\n`;
    const source = [LOADER, table, 'await load("./main.js").main();\n', licences(folders)].join("\n");
    for (const { fileName } of parts) delete files[fileName];
    this.emitFile({ type: "asset", fileName: PROGRAM, source });
    this.emitFile({ type: "asset", fileName: "bundled.json", source: bundled(folders) });
  },
  writeBundle: () => chmodSync(join(import.meta.dirname, "dist", PROGRAM), 0o755),
};

const options: RolldownOptions = {
  input: "src/main.ts",
  platform: "node",
  resolve: { conditionNames: ["ovnha-source", "node", "default"] },
  transform: { target: "node20" },
  plugins: [oneFile],
  output: {
    dir: "dist",
    format: "cjs",
    strict: true,
    dynamicImportInCjs: false,
    chunkFileNames: "[name].js",
    comments: false,
    // Names stay, so that the stack of a reported bug can be read.
    minifyInternalExports: false,
    minify: { compress: false, mangle: false, codegen: { removeWhitespace: true } },
  },
};

export default options;
