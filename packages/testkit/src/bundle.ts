/** Puts a TypeScript file into one JavaScript file, for a process that is killed thirty times and has to start quickly. */
import { existsSync, mkdtempSync, realpathSync, symlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import { temporaryFolder } from "./processes.ts";

/** The workers of one run of the tests share this folder; see `.house/bundles.mjs`. */
const SHARED = process.env["OVNHA_BUNDLES"];
const bundles = new Map<string, Promise<string>>();

/** Returns the path of the JavaScript file. It is made once, so sources must have different file names. */
export function bundle(source: URL): Promise<string> {
  const made = bundles.get(source.href) ?? findOrBuild(fileURLToPath(source), SHARED ?? temporaryFolder());
  bundles.set(source.href, made);
  return made;
}

async function findOrBuild(source: string, shared: string): Promise<string> {
  const name = `${basename(source, ".ts")}.mjs`;
  const link = join(shared, name);
  if (existsSync(link)) return realpathSync(link);
  const folder = mkdtempSync(join(shared, "bundle-"));
  await build(source, folder);
  try {
    symlinkSync(join(folder, name), link);
  } catch (error) {
    // Another worker was faster.
    if (!existsSync(link)) throw error;
  }
  return join(folder, name);
}

async function build(source: string, folder: string): Promise<void> {
  // The bundler takes long to load, and few tests need it.
  const tsup = await import("tsup");
  await tsup.build({
    config: false,
    silent: true,
    entry: [source],
    outDir: folder,
    format: ["esm"],
    target: "node20",
    noExternal: [/.*/],
    outExtension: () => ({ js: ".mjs" }),
    banner: { js: 'import{createRequire as __r}from"node:module";const require=__r(import.meta.url);' },
    esbuildOptions: (options) => {
      options.conditions = ["ovnha-source"];
    },
  });
}
