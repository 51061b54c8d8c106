/** Builds one file that runs with Node.js alone: every dependency is in it, and so are the files of the simulator. */
import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { defineConfig, type Options } from "tsup";

const SCENARIOS = join(import.meta.dirname, "../simulator/scenarios");

/** Takes the place of `edge/assets.ts` of the simulator. `sweep-worker` is handled in `src/ovnha.ts`. */
function simulatorAssets(): string {
  const texts = readdirSync(SCENARIOS)
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => ({ name: basename(file, ".yaml"), text: readFileSync(join(SCENARIOS, file), "utf8") }));
  return `import { fileURLToPath } from "node:url";
    export const shippedTexts = () => ${JSON.stringify(texts)};
    export const workerProgram = () => ({ module: fileURLToPath(import.meta.url), args: ["sweep-worker"], execArgv: [] });`;
}

const METAFILE = join(import.meta.dirname, "dist/metafile-esm.json");

/** The licences of the bundled packages require that their texts go with every copy. */
function appendLicences(): void {
  const { inputs } = JSON.parse(readFileSync(METAFILE, "utf8")) as {
    readonly inputs: Readonly<Record<string, unknown>>;
  };
  const folders = new Set(
    Object.keys(inputs).flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []),
  );
  const texts = [...folders].sort().map((folder) => {
    const path = join(import.meta.dirname, folder);
    const licence = readdirSync(path).find((name) => /^licen[cs]e/i.test(name));
    const text = licence === undefined ? "See its package on npmjs.com." : readFileSync(join(path, licence), "utf8");
    return `${folder.replace(/^.*node_modules\//, "")}\n\n${text.trim()}`;
  });
  const comment = texts.join("\n\n----\n\n").replaceAll("*/", "* /");
  appendFileSync(
    join(import.meta.dirname, "dist/ovnha.mjs"),
    `\n/* This file contains these packages:\n\n${comment}\n*/\n`,
  );
  // For the SBOM of a release.
  const bundled = [...folders].sort().map((folder) => {
    const manifest = readFileSync(join(import.meta.dirname, folder, "package.json"), "utf8");
    const { name, version, license } = JSON.parse(manifest) as Readonly<Record<string, string>>;
    return { name, version, license };
  });
  writeFileSync(join(import.meta.dirname, "dist/bundled.json"), `${JSON.stringify(bundled)}\n`);
  if (existsSync(METAFILE)) rmSync(METAFILE);
}

const options: Options = {
  entry: { ovnha: "src/ovnha.ts" },
  format: ["esm"],
  target: "node20",
  outExtension: () => ({ js: ".mjs" }),
  noExternal: [/.*/],
  splitting: false,
  metafile: true,
  // Some of the packages are CommonJS.
  banner: {
    js: 'import { createRequire as ovnhaRequire } from "node:module"; const require = ovnhaRequire(import.meta.url);',
  },
  esbuildOptions: (esbuild) => {
    esbuild.conditions = ["ovnha-source"];
    // Names stay, so that the stack of a reported bug can be read.
    esbuild.minifyWhitespace = true;
    esbuild.legalComments = "none";
  },
  esbuildPlugins: [
    {
      name: "one-file",
      setup: (build) => {
        build.onLoad({ filter: /simulator[\\/]src[\\/]edge[\\/]assets\.ts$/ }, () => ({
          contents: simulatorAssets(),
          loader: "js",
        }));
        // Messages are English; the other languages of zod are 0.4 MB.
        build.onLoad({ filter: /zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({
          contents: 'export { default as en } from "./en.js";',
          loader: "js",
        }));
      },
    },
  ],
  onSuccess: async () => appendLicences(),
};

export default defineConfig(options) as Options;
