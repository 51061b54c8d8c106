// npm run release -- VERSION          writes version, names and changelog, checks the archive, and makes a commit and a tag.
// npm run release                     only builds and checks the directory release/: the archive, ovnha.mjs, SBOM and checksums.
// npm run release -- --publish        publishes that archive. The workflow release.yml runs this as a trusted publisher.
// npm run release -- --first-publish  downloads it from the workflow, and publishes it with the maintainer's login.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { copyFileSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { archiveIn } from "./build.mjs";
import { isVersion, notesOf, owner, prepare } from "./release-files.mjs";
import { manifestOf, root, run } from "./setup.mjs";
import { takeSizes } from "./sizes.mjs";
import { output } from "./steps.mjs";

const folder = join(root, "release");
const git = (...args) => output("git", args, { cwd: root });
const json = (...path) => JSON.parse(readFileSync(join(...path), "utf8"));
const repoName = () => new URL(owner().repository).pathname.slice(1);

function must(command, ...args) {
  if (run(command, args) !== 0) throw new Error(`${command} ${args.join(" ")} failed; its output is above`);
}

/** Describes a package in the format of CycloneDX. */
function componentOf({ name, version, license }) {
  const purl = `pkg:npm/${name.replace("@", "%40")}@${version}`;
  return { type: "library", name, version, purl, licenses: [{ expression: license }] };
}

/** Writes the program and the SBOM. The program contains all libraries, so it also has every dependency that they bundle. */
function describeArchive() {
  const dist = join(root, "packages", "cli", "dist");
  const sbom = {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    metadata: { component: componentOf(manifestOf(root)) },
    components: json(dist, "bundled.json").map(componentOf),
  };
  writeFileSync(join(folder, "sbom.cdx.json"), `${JSON.stringify(sbom, undefined, 2)}\n`);
  copyFileSync(join(dist, "ovnha.mjs"), join(folder, "ovnha.mjs"));
}

/** Fills the folder with the very archive that was checked. */
function assemble(version, { isNewRelease = false } = {}) {
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  must(process.execPath, "scripts/check.mjs", folder);
  takeSizes(folder, { isNewRelease });
  describeArchive();
  writeFileSync(join(folder, "NOTES.md"), notesOf(version) ?? "Not released.\n");
  const hash = (name) => createHash("sha256").update(readFileSync(join(folder, name)));
  const sums = readdirSync(folder).map((name) => `${hash(name).digest("hex")}  ${name}\n`);
  writeFileSync(join(folder, "SHA256SUMS"), sums.join(""));
}

/**
 * Returns the command that makes the workflow a trusted publisher, unless it has published before. npm lets a trusted
 * publisher expire unless it publishes within 48 hours, so the command must run just before the workflow.
 */
function trustAdvice() {
  const { name } = manifestOf(root);
  const view = (tag) => spawnSync("npm", ["view", `${name}@${tag}`, "dist", "--json"], { encoding: "utf8" });
  const published = ["latest", "next"].map(view).filter(({ status, stdout }) => status === 0 && stdout.trim() !== "");
  // npm 12 wraps the answer in an array, and npm 11 does not.
  const versions = published.flatMap(({ stdout }) => JSON.parse(stdout));
  if (versions.some(({ attestations }) => attestations !== undefined)) return "";
  return `The workflow has never published ${name}. If the package is on npm, make the workflow its
trusted publisher just before you start it, because an unused one expires after 48 hours:
  npm trust github ${name} --repo ${repoName()} \\
    --file release.yml --allow-publish --yes
`;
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
If the package is not on npm yet, use publish=false. When the run has passed:
  npm run release -- --first-publish`);
}

function requireTag(version) {
  if (!git("tag", "--points-at", "HEAD").split("\n").includes(`v${version}`))
    throw new Error(`this commit does not have the tag v${version}; make a release with: npm run release -- VERSION`);
}

/** A version that the registry already has is skipped, so that a job which failed afterwards can run again. */
function publishArchive(version, provenance) {
  const spec = `${manifestOf(root).name}@${version}`;
  if (run("npm", ["view", spec, "version"], { stdio: "ignore" }) === 0) {
    console.log(`${spec} is already published.`);
    return;
  }
  const tag = version.includes("-") ? "next" : "latest";
  if (run("npm", ["publish", archiveIn(folder), provenance, `--tag=${tag}`]) !== 0)
    throw new Error(`npm could not publish ${spec}; fix the error above, and run the release again`);
}

function publish(version) {
  requireTag(version);
  const { repository } = owner();
  if (repository !== `https://github.com/${process.env.GITHUB_REPOSITORY}`)
    throw new Error(`provenance needs a workflow of ${repository}; start release.yml there, or correct package.json`);
  publishArchive(version, "--provenance");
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
  publishArchive(version, "--provenance=false");
  console.log(`\nPublished. The next release will print the command that sets up trusted publishing.
Now create the release on GitHub:
  gh release create v${version} release/* --verify-tag \\
    --notes-file release/NOTES.md --prerelease=${version.includes("-")}`);
}

const MODES = new Map([
  [undefined, assemble],
  ["--publish", publish],
  ["--first-publish", publishFirst],
]);

try {
  const [wish, ...more] = process.argv.slice(2);
  const { version } = json(root, "package.json");
  if (more.length > 0 || !(MODES.has(wish) || isVersion(wish)))
    throw new Error("give a version such as 1.2.3 or 1.2.3-rc.1, or --publish, --first-publish, or nothing");
  if (wish !== undefined && git("status", "--porcelain") !== "")
    throw new Error("there are uncommitted changes; commit or remove them");
  if (MODES.has(wish)) MODES.get(wish)(version);
  else tag(wish, version);
} catch (error) {
  console.error(`release: ${error.message}`);
  process.exitCode = 1;
}
