import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { configDefaults, defineConfig, type ViteUserConfig } from "vitest/config";
import { BaseSequencer, type ProjectConfig, type TestSpecification } from "vitest/node";

const FOLDERS = "{packages/*/test,examples/test,test}";
const LONG_TESTS = `${FOLDERS}/**/*.long.test.ts`;

/** Starts the files that wait for servers first. At the end, nothing else would use the cores meanwhile. */
class ServersFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (/\/real\/|\/examples\//.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

/** Returns the test files that replace or reload modules. */
function filesThatMock(): string[] {
  const folders = [
    ...readdirSync(join(import.meta.dirname, "packages")).map((name) => `packages/${name}/test`),
    "examples/test",
    "test",
  ];
  const inside = (path: string): string => join(import.meta.dirname, path);
  return folders
    .filter((folder) => existsSync(inside(folder)))
    .flatMap((folder) =>
      readdirSync(inside(folder), { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${name}`),
    )
    .filter((path) => path.endsWith(".test.ts"))
    .filter((path) => /\bvi\s*\.(mock|doMock|resetModules)\b/.test(readFileSync(inside(path), "utf8")));
}

// `vitest` leaves out the long tests, and `vitest --mode long` runs only them. In both, each file has its own process.
// `npm test` uses the mode "all", in which only files that mock do: loading the sources for each file would take a third of its time.
export default defineConfig(({ mode }) => {
  const isLong = mode === "long";
  const timeoutMs = isLong ? 600_000 : 60_000;
  const project = (test: ProjectConfig): ViteUserConfig => ({
    resolve: { conditions: ["ovnha-source"] },
    ssr: { resolve: { conditions: ["ovnha-source", "node", "import", "module", "default"] } },
    test: {
      include: [isLong ? LONG_TESTS : `${FOLDERS}/**/*.test.ts`],
      setupFiles: ["test/setup/seed.mjs", "test/setup/state.mjs"],
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
      // Node.js has no such proxy around CommonJS packages, and it makes every call to them slow.
      deps: { interopDefault: false },
      // Tests of clusters mostly wait for timers, and a third file can compute meanwhile. With more, servers miss their heartbeats.
      maxWorkers: isLong ? 2 : 3,
      ...test,
      exclude: [...configDefaults.exclude, ...(isLong ? [] : [LONG_TESTS]), ...(test.exclude ?? [])],
    },
  });
  const mocking = mode === "all" ? filesThatMock() : undefined;
  const projects = mocking && [
    project({ name: "shared", isolate: false, exclude: mocking }),
    project({ name: "isolated", include: mocking }),
  ];
  const config = project({});
  const ofRun = {
    globalSetup: ["test/setup/bundles.mjs"],
    sequence: { sequencer: ServersFirst },
    // A line for each of some hundred files would hide the failures.
    ...(mode === "all" && { reporters: ["dot"] }),
  };
  return { ...config, test: { ...config.test, ...ofRun, ...(projects && { projects }) } };
});
