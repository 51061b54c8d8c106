import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { configDefaults, defineConfig, type ViteUserConfig } from "vitest/config";
import { BaseSequencer, type ProjectConfig, type TestSpecification } from "vitest/node";
import { mayUseOvs } from "./packages/testkit/src/ci/uses-ovs.ts";

const FOLDERS = "{packages/*/test,examples/test,test}";
const LONG_TESTS = `${FOLDERS}/**/*.long.test.ts`;
/** Files that take over a second, and directories with several. The client, status parser, simulator and backups do not belong here. */
const SLOW_TESTS = [
  "packages/cluster/test/{disk/files,observe/own-pause,site/mistakes}.test.ts",
  "packages/dbfile/test/{create,replay}/**/*.test.ts",
  "packages/dbfile/test/{form/forms,history/stream-rows,hostile,quick-check/quick-check,record/edge/record-writer}.test.ts",
  "packages/operations/test/recovery/{advice,continuous,defects,empty-database,kube-ovn-obstacles,never-worse,new-master,next-step}.test.ts",
  "packages/operations/test/recovery/{permission,pods,relays,site,undone-restore,unseen-northd,ways-back}.test.ts",
  "packages/operations/test/survey/{continuous-choice,continuous-source,offsite}.test.ts",
  "packages/ovn/test/reconcile/property.test.ts",
  "packages/server/test/{lock,start-server}.test.ts",
  "test/repository/{ci,public-names}.test.ts",
];
/** Tests that are slow, or run real or simulated clusters, processes or a browser. `npm test` leaves them out, and CI runs all of them. */
const INTEGRATION_TESTS = [
  ...SLOW_TESTS,
  "packages/*/test/**/real/**/*.test.ts",
  "packages/*/test/**/real.test.ts",
  `${FOLDERS}/**/*.s3.test.ts`,
  "packages/backup/test/follow/{follow,faults,full-disk,history,identity,site}.test.ts",
  "packages/{cli,testkit}/test/**/*.test.ts",
  "packages/cluster/test/{paste/property,site/discover}.test.ts",
  // The other four directories have the pure tests of the recovery and restore planners.
  "packages/operations/test/!(history|recovery|restore|survey)/**/*.test.ts",
  "packages/operations/test/recovery/{cannot-start,identity,with-kubectl}.test.ts",
  "packages/operations/test/{restore/edge/*,survey/machine}.test.ts",
  "packages/ovn/test/reconcile/reconciler.test.ts",
  "packages/runner/test/edge/**/*.test.ts",
  "packages/server/test/cluster/**/*.test.ts",
  "packages/server/test/{client,hostile-wire,limits,views}.test.ts",
  "packages/simulator/test/{odds,page}/**/*.test.ts",
  "packages/simulator/test/{cause,determinism,explore,groups,heat-map,page-file,profiles,swarm}.test.ts",
  "examples/test/**/*.test.ts",
  "test/{compat,examples,platforms,safety}/**/*.test.ts",
];

/** CI runs the tests a second time with Open vSwitch, but only those that may use it. `npm run check` repeats test/compat. */
const ALREADY_RUN =
  process.env["OVNHA_SECOND_PASS"] === "1"
    ? ["test/compat/**/*.test.ts", ...testFiles().filter((path) => !mayUseOvs(inside(path)))]
    : [];

/** By default, a mode has every test except the long ones. */
const INCLUDED: Readonly<Record<string, string[]>> = { integration: INTEGRATION_TESTS, long: [LONG_TESTS] };
const EXCLUDED: Readonly<Record<string, readonly string[]>> = {
  quick: [LONG_TESTS, ...INTEGRATION_TESTS],
  long: [],
};

/** Most code in a test is hot only briefly, so inlining costs more than it saves. A larger young generation needs fewer collections. */
const V8_FLAGS = ["--no-turbo-inlining", "--max-semi-space-size=64"];

/** Starts the files that wait for servers first. At the end, nothing else would use the cores meanwhile. */
class ServersFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (/\/real\/|\/examples\//.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).toSorted((a, b) => rank(a) - rank(b));
  }
}

function inside(path: string): string {
  return join(import.meta.dirname, path);
}

function testFiles(): string[] {
  const folders = [
    ...readdirSync(join(import.meta.dirname, "packages")).map((name) => `packages/${name}/test`),
    "examples/test",
    "test",
  ];
  return folders
    .filter((folder) => existsSync(inside(folder)))
    .flatMap((folder) =>
      readdirSync(inside(folder), { recursive: true, encoding: "utf8" }).map((name) => `${folder}/${name}`),
    )
    .filter((path) => path.endsWith(".test.ts"));
}

/** Whether a test file replaces or reloads modules. */
function mocksModules(path: string): boolean {
  return /\bvi\s*\.(mock|doMock|resetModules)\b/.test(readFileSync(inside(path), "utf8"));
}

// `vitest` leaves out the long tests, and `vitest --mode long` runs only them. In both, each file has its own process.
// In the modes of the npm scripts, only files that mock do: loading the sources for each file would take a third of the time.
export default defineConfig(({ mode }) => {
  const isLong = mode === "long";
  const sharesProcesses = ["quick", "integration", "all"].includes(mode);
  const timeoutMs = isLong ? 600_000 : 60_000;
  const project = (test: ProjectConfig): ViteUserConfig => ({
    resolve: { conditions: ["ovnha-source"] },
    ssr: { resolve: { conditions: ["ovnha-source", "node", "import", "module", "default"] } },
    test: {
      include: INCLUDED[mode] ?? [`${FOLDERS}/**/*.test.ts`],
      setupFiles: ["test/setup/seed.mjs", "test/setup/state.mjs"],
      testTimeout: timeoutMs,
      hookTimeout: timeoutMs,
      // Node.js has no such proxy around CommonJS packages, and it makes every call to them slow.
      deps: { interopDefault: false },
      // Tests of clusters mostly wait for timers, and a third file can compute meanwhile. With more, servers miss their heartbeats.
      maxWorkers: isLong ? 2 : 3,
      execArgv: sharesProcesses ? V8_FLAGS : [],
      // Without this cache, both projects would transform the same sources, in every run.
      fsModuleCache: sharesProcesses,
      ...test,
      exclude: [
        ...configDefaults.exclude,
        ...ALREADY_RUN,
        ...(EXCLUDED[mode] ?? [LONG_TESTS]),
        ...(test.exclude ?? []),
      ],
    },
  });
  const mocking = sharesProcesses ? testFiles().filter(mocksModules) : undefined;
  const projects = mocking && [
    project({ name: "shared", isolate: false, exclude: mocking }),
    project({ name: "isolated", exclude: testFiles().filter((path) => !mocking.includes(path)) }),
  ];
  const config = project({});
  const ofRun = {
    globalSetup: ["test/setup/bundles.mjs"],
    coverage: {
      include: ["packages/*/src/**/*.ts"],
      exclude: ["packages/testkit/**"],
      reporter: ["text-summary", "html", "lcovonly"],
      reportOnFailure: true,
    },
    sequence: { sequencer: ServersFirst },
    // A line for each of some hundred files would hide the failures.
    ...(sharesProcesses && { reporters: ["dot"] }),
  };
  return { ...config, test: { ...config.test, ...ofRun, ...(projects && { projects }) } };
});
