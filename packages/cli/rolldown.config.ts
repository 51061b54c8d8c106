/**
 * Builds one file that runs with Node.js alone: every dependency is in it, and so are the files of the simulator.
 *
 * Operators run the file as root, so they must be able to read it. It is not minified, it keeps the doc comments of the sources,
 * and a line `// PATH` names the origin of each module.
 */
import { chmodSync, readdirSync, readFileSync, realpathSync } from "node:fs";
import { join } from "node:path";
import type { Plugin, RolldownOptions } from "rolldown";
import { builtModule, PAGE_SCRIPT_MODULE } from "../simulator/src/edge/page-script.ts";
import { builtShipped, SHIPPED_MODULE } from "../simulator/src/edge/shipped.ts";
import { quickStart } from "./quick-start.ts";

const PROGRAM = "ovnha.mjs";
/** It is inside the script of the page, so it is not among the modules. */
const PREACT = join(import.meta.dirname, "../simulator/node_modules/preact");

export const WORKER_PROGRAM_MODULE: RegExp = /simulator[\\/]src[\\/]edge[\\/]worker-program\.ts$/;
/** Takes the place of that module. `sweep-worker` is handled in `src/main.ts`. */
const WORKER_PROGRAM =
  'export const workerProgram = () => ({ module: import.meta.filename, args: ["sweep-worker"], execArgv: [] });';

/** Returns the folders of the npm packages that these modules belong to. */
export function packagesOf(paths: readonly string[]): string[] {
  const all = [...paths, realpathSync(PREACT)];
  return [...new Set(all.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []))].sort();
}

const nameOf = (folder: string): string => folder.replace(/^.*node_modules\//, "");

/** The licences of the bundled packages require that their texts go with every copy. */
export function licences(folders: readonly string[]): string {
  const texts = folders.map((folder) => {
    const licence = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
    const text = licence === undefined ? "See its package on npmjs.com." : readFileSync(join(folder, licence), "utf8");
    return `${nameOf(folder)}\n\n${text.trim()}`;
  });
  return `This file contains these packages:\n\n${texts.join("\n\n----\n\n")}\n`;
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
    if (WORKER_PROGRAM_MODULE.test(path)) return WORKER_PROGRAM;
    if (SHIPPED_MODULE.test(path)) return builtShipped();
    if (PAGE_SCRIPT_MODULE.test(path)) return builtModule();
    // Messages are English; the other languages of zod are 0.4 MB.
    if (/zod[\\/]v4[\\/]locales[\\/]index\.js$/.test(path)) return 'export { default as en } from "./en.js";';
    return undefined;
  },
  generateBundle(_options, files) {
    const paths = Object.values(files).flatMap((file) => (file.type === "chunk" ? file.moduleIds : []));
    this.emitFile({ type: "asset", fileName: "bundled.json", source: bundled(packagesOf(paths)) });
  },
  writeBundle: ({ dir = "" }) => chmodSync(join(dir, PROGRAM), 0o755),
};

const quick = quickStart();

const options: RolldownOptions = {
  // The origins of the modules are paths from here, the top of the repository.
  cwd: join(import.meta.dirname, "../.."),
  input: join(import.meta.dirname, "src/ovnha.ts"),
  platform: "node",
  resolve: { conditionNames: ["ovnha-source", "node", "default"] },
  transform: { target: "node26" },
  ...quick,
  plugins: [oneFile, quick.plugins],
  output: {
    dir: join(import.meta.dirname, "dist"),
    entryFileNames: PROGRAM,
    format: "esm",
    codeSplitting: false,
    minify: false,
    postFooter: ({ moduleIds }) => `/* ${licences(packagesOf(moduleIds)).replaceAll("*/", "* /")}*/\n`,
  },
};

export default options;
