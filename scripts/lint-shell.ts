/** Runs ShellCheck on the shell scripts of the repository, including those that the libraries send to members as strings. */
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";

/** Scripts that predate this check. Do not add to this list. */
const EXEMPT: readonly string[] = [
  "HOST_SCRIPT",
  "REPORT_SCRIPT",
  "SURVEY_SCRIPT",
  "packages/cli/deploy/chart/find-site.sh",
  "packages/cli/deploy/chart/first-backup.sh",
  "packages/operations/test/profiles/stand-in.sh",
  "packages/server/test/support/upstream.sh",
  "packages/testkit/src/kubectl.sh",
  "packages/testkit/src/kubernetes/image/common.sh",
  "packages/testkit/src/kubernetes/image/ovn-healthcheck.sh",
  "packages/testkit/src/kubernetes/image/start-controller.sh",
  "packages/testkit/src/kubernetes/image/start-db.sh",
  "packages/testkit/src/kubernetes/image/start-openstack.sh",
  "packages/testkit/src/kubernetes/image/start-ovn-monitor.sh",
  "packages/testkit/src/kubernetes/image/start-ovs.sh",
  "packages/testkit/src/kubernetes/image/watch-leaders.sh",
  "packages/testkit/src/kubernetes/scripts/image.sh",
  "packages/testkit/src/loopback/unit.sh",
];
/** An empty assignment before another one (SC1007) and an unquoted `$*` (SC2048) are deliberate in the embedded scripts. */
const EMBEDDED_OPTIONS = ["--shell=dash", "--exclude=SC1007,SC2048"];

function passes(args: readonly string[], input?: string): boolean {
  return spawnSync("shellcheck", ["--severity=warning", ...args], { input, stdio: ["pipe", 1, 2] }).status === 0;
}

/** Returns the exported strings that are named `…_SCRIPT`, and all those of a module named `…-scripts.ts`. */
async function embeddedScripts(path: string): Promise<[name: string, text: string][]> {
  const hasOnlyScripts = path.endsWith("-scripts.ts");
  if (!hasOnlyScripts && !/^export const \w+_SCRIPT\b/m.test(readFileSync(path, "utf8"))) return [];
  return Object.entries<string>(await import(resolve(path))).filter(
    ([name, value]) => typeof value === "string" && (hasOnlyScripts || name.endsWith("_SCRIPT")),
  );
}

if (spawnSync("shellcheck", ["--version"]).status !== 0) {
  console.error("ShellCheck is not installed. On Debian or Ubuntu, run: apt-get install shellcheck");
  process.exit(1);
}
const paths = execFileSync("git", ["ls-files", "--cached", "--others", "--exclude-standard"], { encoding: "utf8" })
  .split("\n")
  .filter((path) => existsSync(path) && !EXEMPT.includes(path));

if (!passes(paths.filter((path) => path.endsWith(".sh") || /^#!.*sh\n/.test(readFileSync(path, "latin1")))))
  process.exitCode = 1;
for (const path of paths.filter((each) => /^packages\/\w+\/src\/.*\.ts$/.test(each)))
  for (const [name, text] of await embeddedScripts(path))
    if (!EXEMPT.includes(name) && !passes([...EMBEDDED_OPTIONS, "-"], text)) {
      console.error(`The findings above are in ${name} of ${path}.`);
      process.exitCode = 1;
    }
