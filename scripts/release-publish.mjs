// Uploads the archives of a release. `npm run check` runs the same code against a temporary registry.
import { join } from "node:path";
import { archiveName } from "./build.mjs";
import { mainPackage, manifestOf, publicPackages, run } from "./setup.mjs";

/**
 * Publishes the archives in a directory, with further npm flags and spawn options; returns the names that it has published.
 * The main package goes first, because it is the only dependency of the others. Versions that the registry already has are
 * skipped, so an interrupted run can be repeated.
 */
export function publishArchives(directory, flags, options = {}) {
  const published = [];
  for (const source of new Set([mainPackage, ...publicPackages()])) {
    const { name, version } = manifestOf(source);
    if (run("npm", ["view", `${name}@${version}`, "version", ...flags], { ...options, stdio: "ignore" }) === 0) {
      console.log(`${name}@${version} is already published.`);
      continue;
    }
    const archive = join(directory, archiveName({ name, version }));
    const tag = version.includes("-") ? "next" : "latest";
    if (run("npm", ["publish", archive, ...flags, `--tag=${tag}`], options) !== 0)
      throw new Error(`npm could not publish ${name}@${version}; fix the error above, and run the release again`);
    published.push(name);
  }
  return published;
}
