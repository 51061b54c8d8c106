/** Puts a TypeScript file into one JavaScript file, for a process that is killed thirty times and has to start quickly. */
import { existsSync, mkdtempSync, realpathSync, symlinkSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";
import type { InputOptions } from "rolldown";
import { temporaryFolder } from "./processes.ts";

/** The workers of one run of the tests share this folder; see `test/setup/bundles.mjs`. */
const SHARED = process.env["OVNHA_BUNDLES"];
const bundles = new Map<string, Promise<string>>();

type Format = "esm" | "cjs";
/** More options of the bundler. It is called only if the file has to be made. */
type More = () => Promise<InputOptions>;
const SUFFIXES = { esm: ".mjs", cjs: ".cjs" } as const;

/** Returns the path of the JavaScript file. It is made once, so sources must have different file names, and one format each. */
export function bundle(source: URL, format: Format = "esm", more: More = async () => ({})): Promise<string> {
  const made =
    bundles.get(source.href) ?? findOrBuild(fileURLToPath(source), format, SHARED ?? temporaryFolder(), more);
  bundles.set(source.href, made);
  return made;
}

async function findOrBuild(source: string, format: Format, shared: string, more: More): Promise<string> {
  const name = `${basename(source, ".ts")}${SUFFIXES[format]}`;
  const link = join(shared, name);
  if (existsSync(link)) return realpathSync(link);
  const folder = mkdtempSync(join(shared, "bundle-"));
  await build(source, format, join(folder, name), await more());
  try {
    symlinkSync(join(folder, name), link);
  } catch (error) {
    // Another worker was faster.
    if (!existsSync(link)) throw error;
  }
  return join(folder, name);
}

async function build(input: string, format: Format, file: string, more: InputOptions): Promise<void> {
  // Few tests need the bundler.
  const rolldown = await import("rolldown");
  await rolldown.build({
    ...more,
    input,
    platform: "node",
    resolve: { conditionNames: ["ovnha-source", "node", "default"] },
    transform: { target: "node26" },
    output: { file, format, strict: true, dynamicImportInCjs: false, codeSplitting: false, comments: false },
  });
}
