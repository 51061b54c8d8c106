// npm run release -- VERSION          writes version, names and changelog, checks the archives, and makes a commit and a tag.
// npm run release                     only builds and checks the folder release/: the archive, ovnha.mjs, SBOM and checksums.
// npm run release -- --pack           does the same, and keeps one archive for each package. The workflow release.yml runs this.
// npm run release -- --publish        publishes those archives. The workflow runs this as a trusted publisher.
// npm run release -- --first-publish  downloads them from the workflow, and publishes them with the maintainer's login.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { archiveName } from "./build.mjs";
import { isVersion, notesOf, owner, prepare } from "./release-files.mjs";
import { publishArchives } from "./release-publish.mjs";
import { publicPackages, root, run } from "./setup.mjs";
import { takeSizes } from "./sizes.mjs";
import { output } from "./steps.mjs";

const folder = join(root, "release");
const git = (...args) => output("git", args, { cwd: root });
const json = (...path) => JSON.parse(readFileSync(join(...path), "utf8"));
const manifests = () => publicPackages().map((path) => json(path, "package.json"));
const repoName = () => new URL(owner().repository).pathname.slice(1);
const archiveOf = (manifest) => join(folder, archiveName(manifest));

function must(command, ...args) {
  if (run(command, args) !== 0) throw new Error(`${command} ${args.join(" ")} failed; its output is above`);
}

/** Installs the archives as a user would. Writes what that gives: the program, and the SBOM in the format of CycloneDX. */
function describeArchives(version) {
  const cwd = mkdtempSync(join(tmpdir(), "ovnha-sbom-"));
  try {
    writeFileSync(join(cwd, "package.json"), JSON.stringify({ name: "ovnha", version, license: "Apache-2.0" }));
    const archives = manifests().map(archiveOf);
    output("npm", ["install", "--prefer-offline", "--ignore-scripts", "--no-audit", "--no-fund", ...archives], { cwd });
    const sbom = JSON.parse(output("npm", ["sbom", "--sbom-format=cyclonedx"], { cwd }));
    sbom.metadata.component.name = "ovnha";
    // The places from which the packages were installed are those of this machine.
    for (const component of sbom.components)
      component.externalReferences = component.externalReferences?.filter(({ type }) => type !== "distribution");
    // npm does not know of the packages inside the program.
    const cli = manifests().find(({ bin }) => bin !== undefined).name;
    const dist = join(cwd, "node_modules", cli, "dist");
    const component = sbom.components.find(({ name }) => name === cli);
    component.components = json(dist, "bundled.json").map(({ name, version: its, license }) => ({
      type: "library",
      name,
      version: its,
      purl: `pkg:npm/${name.replace("@", "%40")}@${its}`,
      licenses: [{ expression: license }],
    }));
    writeFileSync(join(folder, "sbom.cdx.json"), `${JSON.stringify(sbom, undefined, 2)}\n`);
    copyFileSync(join(dist, "ovnha.mjs"), join(folder, "ovnha.mjs"));
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/** Fills the folder with the very archives that were checked. */
function assemble(version, { forRegistry = false, isNewRelease = false } = {}) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  must(process.execPath, "scripts/check.mjs", folder);
  takeSizes(folder, { isNewRelease });
  describeArchives(version);
  // Installed alone, the archive of one package asks the registry for the others, so it is kept only if they go there.
  if (!forRegistry) for (const manifest of manifests()) rmSync(archiveOf(manifest));
  writeFileSync(join(folder, "NOTES.md"), notesOf(version) ?? "Not released.\n");
  const hash = (name) => createHash("sha256").update(readFileSync(join(folder, name)));
  const sums = readdirSync(folder).map((name) => `${hash(name).digest("hex")}  ${name}\n`);
  writeFileSync(join(folder, "SHA256SUMS"), sums.join(""));
}

/**
 * Returns the commands for the packages that the workflow has never published, which therefore lack provenance. npm lets a
 * trusted publisher expire unless it publishes within 48 hours, so they must run just before the workflow.
 */
function trustAdvice() {
  const isManual = ({ name }) => {
    const view = (tag) => spawnSync("npm", ["view", `${name}@${tag}`, "dist", "--json"], { encoding: "utf8" });
    const published = ["latest", "next"].map(view).filter(({ status, stdout }) => status === 0 && stdout.trim() !== "");
    return !published.some(({ stdout }) => JSON.parse(stdout).attestations !== undefined);
  };
  const commands = manifests()
    .filter(isManual)
    .map(
      ({ name }) =>
        `  npm trust github ${name} --repo ${repoName()} \\\n    --file release.yml --allow-publish --yes\n`,
    );
  if (commands.length === 0) return "";
  return `The workflow has not published the packages below. If they are on npm, make it their
trusted publisher just before you start it, because an unused one expires after 48 hours:
${commands.join("")}`;
}

function tag(version, present) {
  if (git("tag", "--list", `v${version}`) !== "") throw new Error(`the tag v${version} exists; choose another version`);
  const [wished, reached] = [version, present].map((text) => text.split("-")[0]);
  if (wished.localeCompare(reached, "en", { numeric: true }) < 0)
    throw new Error(`${version} is below the present version ${present}; choose a higher one`);
  try {
    prepare(version);
    must("npm", "run", "--silent", "format");
    assemble(version, { isNewRelease: true });
  } catch (error) {
    throw new Error(`${error.message}\nNothing was committed. To undo the changes: git restore .`);
  }
  git("commit", "--all", "--allow-empty", "--message", `Release ${version}`);
  git("tag", "--annotate", `v${version}`, "--message", `Release ${version}`);
  console.log(`Tagged v${version}. Nothing was pushed or published.
${trustAdvice()}To publish:
  git push --follow-tags
  gh workflow run release.yml --ref v${version} --field publish=true
If a package is not on npm yet, use publish=false. When the run has passed:
  npm run release -- --first-publish`);
}

function requireTag(version) {
  if (!git("tag", "--points-at", "HEAD").split("\n").includes(`v${version}`))
    throw new Error(`this commit does not have the tag v${version}; make a release with: npm run release -- VERSION`);
}

function publish(version) {
  requireTag(version);
  const { repository } = owner();
  if (repository !== `https://github.com/${process.env.GITHUB_REPOSITORY}`)
    throw new Error(`provenance needs a workflow of ${repository}; start release.yml there, or correct package.json`);
  publishArchives(folder, ["--provenance"]);
}

/** Fills the folder from a run of the workflow that passed all tests on this commit. */
function downloadTested(version, repo) {
  const filter = ["--workflow=release.yml", `--commit=${git("rev-parse", "HEAD")}`, "--status=success"];
  const [passed] = JSON.parse(output("gh", ["run", "list", `--repo=${repo}`, ...filter, "--json=databaseId"]));
  if (passed === undefined)
    throw new Error(`release.yml has not passed on this commit; wait for it, or start it:
  gh workflow run release.yml --ref v${version}`);
  rmSync(folder, { recursive: true, force: true });
  must("gh", "run", "download", String(passed.databaseId), `--repo=${repo}`, "--name=release", `--dir=${folder}`);
}

/** Publishes from a terminal, because npm accepts a trusted publisher only for a package that already exists. */
function publishFirst(version) {
  requireTag(version);
  if (!process.stdin.isTTY || !process.stdout.isTTY)
    throw new Error("npm must prompt for your second factor; run this in a terminal");
  downloadTested(version, repoName());
  if (run("npm", ["whoami"], { stdio: "ignore" }) !== 0) must("npm", "login");
  publishArchives(folder, ["--provenance=false"]);
  console.log(`\nPublished. The next release will print the commands that set up trusted publishing.
Now create the release on GitHub:
  gh release create v${version} release/* --verify-tag \\
    --notes-file release/NOTES.md --prerelease=${version.includes("-")}`);
}

const MODES = new Map([
  [undefined, assemble],
  ["--pack", (version) => assemble(version, { forRegistry: true })],
  ["--publish", publish],
  ["--first-publish", publishFirst],
]);

try {
  const [wish, ...more] = process.argv.slice(2);
  const { version } = json(root, "package.json");
  if (more.length > 0 || !(MODES.has(wish) || isVersion(wish)))
    throw new Error("give a version such as 1.2.3 or 1.2.3-rc.1, or --pack, --publish, --first-publish, or nothing");
  if (wish !== undefined && git("status", "--porcelain") !== "")
    throw new Error("there are uncommitted changes; commit or remove them");
  if (MODES.has(wish)) MODES.get(wish)(version);
  else tag(wish, version);
} catch (error) {
  console.error(`release: ${error.message}`);
  process.exitCode = 1;
}
