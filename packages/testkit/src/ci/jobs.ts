/** Divides the long tests into jobs. `.ci/run` runs the essential jobs, and `.ci/long` runs the remaining ones. */
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { TRIALS as KUBERNETES_TRIALS } from "../kubernetes/trials.ts";
import { namesOfRun } from "../lab/pairs/cases.ts";
import { TRIALS as HOST_TRIALS } from "../lab/trials/trials.ts";

export const TOP: string = join(import.meta.dirname, "../../../..");

/** One run of vitest. */
export type Job = {
  /** Also the name of its report files. */
  readonly name: string;
  /** A long test, or a directory of other tests. */
  readonly file: string;
  /** A directory with an Open vSwitch and OVN that take the place of the installed ones. */
  readonly release?: string;
  readonly environment: Readonly<Record<string, string>>;
  /** Decides what may run beside the job. */
  readonly needs: "local servers" | "host lab" | "whole machine";
};

/** CI.md says which of these tests covers each operation that replaces or deletes data. The slowest come first. */
const ESSENTIAL_FILES = [
  "packages/cli/test/change/real/sources/restore-sources.long.test.ts",
  "packages/cli/test/change/real/restore-continuous.long.test.ts",
  "packages/cli/test/keep/real/continuous.long.test.ts",
  "packages/cli/test/change/execute.long.test.ts",
  "packages/cli/test/change/resize.long.test.ts",
  "packages/cli/test/backup/real/restore-command.long.test.ts",
  "packages/cli/test/change/real/restore-at.long.test.ts",
  "packages/cli/test/convert/convert.long.test.ts",
  "packages/cli/test/undelete/refusals.long.test.ts",
  "packages/cli/test/change/real/recover-empty.long.test.ts",
  "packages/cli/test/change/real/recover-undo.long.test.ts",
  "packages/cli/test/change/real/restore-undo.long.test.ts",
  "packages/operations/test/real/restore/failed-load.long.test.ts",
  "packages/operations/test/real/every-check.long.test.ts",
  "packages/cli/test/cluster/real/gate.long.test.ts",
  "packages/operations/test/execute/outage.long.test.ts",
  "packages/ovsdb/test/real/outage.long.test.ts",
];
/** These are essential too. They use the installed Open vSwitch and a newer release side by side. */
const TWO_RELEASES = ["packages/cli/test/change/join.long.test.ts", "test/examples/controller.long.test.ts"];

const NEWEST_REPAIRS = [
  "packages/cli/test/change/real/recover-empty.long.test.ts",
  "packages/cli/test/change/real/recover-undo.long.test.ts",
];

/** A test file that runs the cases which an environment variable names. */
type Suite = {
  readonly name: string;
  readonly file: string;
  readonly variable: string;
  readonly cases: readonly string[];
  readonly essential: readonly string[];
};

const HOSTS: Suite = {
  name: "hosts",
  file: "packages/testkit/test/lab/trials.long.test.ts",
  variable: "OVNHA_TRIALS",
  cases: Object.keys(HOST_TRIALS),
  essential: ["protected-tls", "keeper-restores", "colleague-undoes", "erase-outsider"],
};
const PAIRS: Suite = {
  name: "pairs",
  file: "packages/testkit/test/lab/pairs.long.test.ts",
  variable: "OVNHA_PAIRS",
  cases: namesOfRun("1"),
  essential: [],
};
const KUBERNETES: Suite = {
  name: "kubernetes",
  file: "packages/testkit/test/kubernetes/trials.long.test.ts",
  variable: "OVNHA_KUBERNETES_TRIALS",
  cases: Object.keys(KUBERNETES_TRIALS),
  essential: ["founding"],
};
const SUITES = [HOSTS, PAIRS, KUBERNETES];
/** The cases of one job share a build of the command, and on Kubernetes also a lab. */
const CASES_PER_JOB = 3;

/**
 * Kubernetes and 100 MB databases use both cores, and the simulator is compared with servers in real time. Beside a host
 * lab, whose containers have database files of the same names, ovnha cannot tell that a local server is stopped.
 */
const NEEDS_WHOLE_MACHINE =
  /\/kubernetes\/|\/reports\/servers\.|\/last-screen\.|\/deploy\/api-server\.|\/backup\/real\/live\.|\/simulator\/test\/real\//;

/** Returns the jobs that every commit must pass. `release` is the directory with the newer Open vSwitch. */
export function essentialJobs(release: string): Job[] {
  const withRelease = (job: Job): Job => ({
    ...job,
    name: `${job.name}-newer-release`,
    environment: { ...job.environment, OVNHA_LAB_OVS: release },
  });
  return [
    ...SUITES.flatMap((suite) => jobsOfSuite(suite, suite.essential)),
    ...[...jobsOfSuite(HOSTS, ["two-wiped"]), ...TWO_RELEASES.map(jobOfFile)].map(withRelease),
    ...ESSENTIAL_FILES.map(jobOfFile),
  ];
}

/** Returns jobs for all other long tests and cases, except for test/compat, which `npm run check` runs. */
export function remainingJobs(): Job[] {
  const covered = [...ESSENTIAL_FILES, ...TWO_RELEASES, ...SUITES.map(({ file }) => file)];
  const listing = execFileSync("git", ["ls-files", "*.long.test.ts", ":!test/compat"], { cwd: TOP, encoding: "utf8" });
  const files = listing.split("\n").filter((file) => file !== "" && !covered.includes(file));
  const remainingCases = ({ cases, essential }: Suite): string[] => cases.filter((name) => !essential.includes(name));
  return [...files.map(jobOfFile), ...SUITES.flatMap((suite) => jobsOfSuite(suite, remainingCases(suite)))];
}

/** Returns jobs that repeat the tests in the `real` directories, and the repairs of `NEWEST_REPAIRS`, with the newest release. */
export function newestReleaseJobs(release: string): Job[] {
  const listing = execFileSync("git", ["ls-files", "*/real/*.test.ts"], { cwd: TOP, encoding: "utf8" });
  const files = listing.split("\n").filter((file) => !file.endsWith(".long.test.ts"));
  const directories = [...new Set(files.flatMap((file) => /^.*?\/real\//.exec(file)?.[0] ?? []))];
  const ofDirectories = directories.map(
    (file): Job => ({ name: nameOf(file), file, environment: {}, needs: "local servers" }),
  );
  return [...ofDirectories, ...NEWEST_REPAIRS.map(jobOfFile)].map((job) => ({
    ...job,
    name: `newest-${job.name}`,
    release,
  }));
}

function nameOf(file: string): string {
  const words = file.split("/").filter((word) => !["packages", "test", ""].includes(word));
  return basename(words.join("-"), ".long.test.ts");
}

function jobOfFile(file: string): Job {
  return { name: nameOf(file), file, environment: {}, needs: needsOf(file) };
}

function needsOf(file: string): Job["needs"] {
  if (NEEDS_WHOLE_MACHINE.test(file)) return "whole machine";
  return readFileSync(join(TOP, file), "utf8").includes("canLab") ? "host lab" : "local servers";
}

function jobsOfSuite({ name, file, variable }: Suite, cases: readonly string[]): Job[] {
  const jobs: Job[] = [];
  for (let start = 0; start < cases.length; start += CASES_PER_JOB) {
    const list = cases.slice(start, start + CASES_PER_JOB).join();
    jobs.push({ name: `${name}-${list}`, file, environment: { [variable]: list }, needs: needsOf(file) });
  }
  return jobs;
}
