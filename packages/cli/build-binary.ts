/**
 * `npm run build:binary [-- DIRECTORY]`: writes `ovnha-linux-ARCH`, which contains the command and the Node.js that runs this script.
 * V8's code cache works only with the Node.js that wrote it, so each architecture is built on its own machine.
 */
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { build, type Plugin } from "rolldown";
import { downloadNode, output } from "../../scripts/steps.mjs";
import options, { licences, packagesOf, WORKER_PROGRAM_MODULE } from "./rolldown.config.ts";

const TOP = join(import.meta.dirname, "../..");
const USE_OFFICIAL_BUILD = "Run this script with a Linux build of Node.js from nodejs.org.";

/** `fork` passes its module as the first argument. The executable ignores modules, and reads that argument as its command. */
const forksItself: Plugin = {
  name: "forks-itself",
  load: {
    filter: { id: WORKER_PROGRAM_MODULE },
    handler: () => 'export const workerProgram = () => ({ module: "sweep-worker", args: [], execArgv: [] });',
  },
};

/**
 * Returns the licence of this Node.js, which includes those of its own dependencies. Some installations leave the file out.
 * It then comes from the npm package of the same version.
 */
function nodeLicence(): string {
  const beside = (executable: string): string => join(realpathSync(executable), "../../LICENSE");
  const installed = beside(process.execPath);
  return readFileSync(existsSync(installed) ? installed : beside(downloadNode(process.versions.node)), "utf8");
}

/** Writes `ovnha.cjs` and `licenses.txt`. */
async function bundle(directory: string): Promise<void> {
  const bundled = await build({
    ...options,
    input: join(import.meta.dirname, "src/binary.ts"),
    plugins: [forksItself, options.plugins],
    transform: { ...options.transform, define: { "import.meta.filename": "process.execPath" } },
    // `import()` does not work in a script that is loaded from the code cache.
    output: { format: "cjs", strict: true, codeSplitting: false, dynamicImportInCjs: false, comments: false },
    write: false,
  });
  const [{ code, moduleIds }] = bundled.output;
  const texts = [
    `ovnha\n\n${readFileSync(join(TOP, "LICENSE"), "utf8")}`,
    `Node.js ${process.version}\n\n${nodeLicence()}`,
    licences(packagesOf(moduleIds)),
  ];
  writeFileSync(join(directory, "ovnha.cjs"), code);
  writeFileSync(join(directory, "licenses.txt"), texts.join("\n----\n\n").replaceAll("\r", ""));
}

/** Adds the bundle to a copy of Node.js, and returns the path of that copy. */
function inject(cwd: string): string {
  const config = {
    main: "ovnha.cjs",
    output: "ovnha",
    assets: { licenses: "licenses.txt" },
    useCodeCache: true,
    disableExperimentalSEAWarning: true,
  };
  writeFileSync(join(cwd, "sea.json"), JSON.stringify(config));
  // V8 rejects a code cache that was written with other flags, so NODE_OPTIONS must not apply.
  output(process.execPath, ["--build-sea", "sea.json"], { cwd, env: {} });
  return join(cwd, config.output);
}

const [given = join(TOP, "release")] = process.argv.slice(2);
const directory = resolve(process.env["INIT_CWD"] ?? ".", given);
mkdirSync(directory, { recursive: true });
const work = mkdtempSync(join(directory, ".build-"));
try {
  const usesSharedLibraries = Object.entries(process.config.variables).some(
    ([name, value]) => name.startsWith("node_shared") && value === true,
  );
  if (process.platform !== "linux" || usesSharedLibraries)
    throw new Error(`A copy of this Node.js would not run on other Linux hosts. ${USE_OFFICIAL_BUILD}`);
  await bundle(work);
  const built = inject(work);
  const version = output(built, ["--version"]);
  const path = join(directory, `ovnha-linux-${process.arch}`);
  renameSync(built, path);
  console.log(`Wrote ${path}: ovnha ${version} with Node.js ${process.version}.`);
} catch (error) {
  console.error(`build:binary: ${(error as Error).message}`);
  process.exitCode = 1;
} finally {
  rmSync(work, { recursive: true, force: true });
}
