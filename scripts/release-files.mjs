// What a release changes in the repository: the version, the owner's names, and the changelog.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./setup.mjs";
import { output } from "./steps.mjs";

const git = (...args) => output("git", args, { cwd: root });
const read = (path) => readFileSync(join(root, path), "utf8");

export const isVersion = (text) => /^(0|[1-9]\d*)(\.(0|[1-9]\d*)){2}(-[a-z]+\.(0|[1-9]\d*))?$/.test(text);

/** The names that the owner has chosen, in the `config` of package.json. */
export function owner() {
  const { repository, scope } = JSON.parse(read("package.json")).config;
  if (!/^https:\/\/github\.com\/[\w-]+\/[\w.-]+(?<!\.git)$/.test(repository) || !/^@[a-z\d][a-z\d-]*$/.test(scope))
    throw new Error('config in package.json needs a repository "https://github.com/OWNER/NAME" and a scope "@NAME"');
  return { repository, scope };
}

/** The section of a version in CHANGELOG.md, without its heading. */
export function notesOf(version) {
  const section = read("CHANGELOG.md")
    .split(/^## /m)
    .find((text) => text.split(/\s/, 1)[0] === version);
  return section === undefined ? undefined : `${section.replace(/.*/, "").trim()}\n`;
}

/** Replaces a text in all files that have it and match the patterns of git. */
function replace(old, now, ...patterns) {
  if (old === now) return;
  for (const path of git("ls-files", "-z", "--", ...patterns).split("\0")) {
    // Latin-1 keeps every byte as it is.
    const text = path === "" ? "" : readFileSync(join(root, path), "latin1");
    if (text.includes(old)) writeFileSync(join(root, path), text.replaceAll(old, now), "latin1");
  }
}

/** A section that was written by hand stays as it is. A new one lists the commits since the last release. */
function writeChangelog(version) {
  if (notesOf(version) !== undefined) return;
  const [last] = git("tag", "--merged", "HEAD", "--list", "v*", "--sort=-creatordate").split("\n");
  const commits =
    last === "" ? "The first release." : git("log", "--no-merges", "--reverse", "--format=- %s", `${last}..`);
  const [title, ...sections] = read("CHANGELOG.md").split(/^(?=## )/m);
  const section = `## ${version}\n\n${commits || "No changes."}`;
  writeFileSync(
    join(root, "CHANGELOG.md"),
    `${[title, section, ...sections].map((text) => text.trim()).join("\n\n")}\n`,
  );
}

/** Writes the version, the owner's names and the changelog into the files. */
export function prepare(version) {
  const { repository, scope } = owner();
  const top = JSON.parse(read("package.json"));
  replace(`"version": "${top.version}"`, `"version": "${version}"`, "*package.json");
  replace(`VERSION = "${top.version}"`, `VERSION = "${version}"`, "packages/*/src/version.ts");
  replace(`version: "${top.version}"`, `version: "${version}"`, "*/Chart.yaml");
  const withImage = ["packages/cli/deploy", "packages/testkit/src", "docs/operate/install.md"];
  replace(`/ovnha:${top.version}`, `/ovnha:${version}`, ...withImage);
  const oldRepository = top.bugs.replace(/\/issues$/, "");
  replace(oldRepository, repository, ".", ":!package.json");
  // In package.json, `config` already has the new name, which may start with the old one.
  for (const end of ["#readme", "/issues", ".git"]) replace(oldRepository + end, repository + end, "package.json");
  const [oldScope] = top.name.split("/");
  // The second form is that of regular expressions.
  for (const end of ["/", "\\/"]) replace(oldScope + end, scope + end, ".");
  writeChangelog(version);
}
