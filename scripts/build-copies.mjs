// Copies of other authors' packages. Our package contains them, because it can have no dependencies: in a global install from a
// git URL, npm deletes their directory while it is still unpacking them (see prepare.mjs).
import { readdirSync, readFileSync } from "node:fs";
import { builtinModules, createRequire } from "node:module";
import { join } from "node:path";
import { build } from "rolldown";
import { esmExternalRequirePlugin } from "rolldown/plugins";
import { manifestOf, root } from "./setup.mjs";

/** The licences of the bundled packages require that their texts go with every copy. */
export function licences(paths) {
  const folders = new Set(paths.flatMap((path) => /^.*node_modules\/(?:@[^/]+\/)?[^/]+/.exec(path)?.[0] ?? []));
  const texts = [...folders].sort().map((folder) => {
    const licence = readdirSync(folder).find((name) => /^licen[cs]e/i.test(name));
    if (licence === undefined) throw new Error(`A bundle contains ${folder}, which has no licence file.`);
    return `${manifestOf(folder).name}\n\n${readFileSync(join(folder, licence), "utf8").trim()}`;
  });
  const own = `This script is a part of ovnha, under the licence ${manifestOf(root).license}. It also contains:`;
  return `/* ${own}\n\n${texts.join("\n\n----\n\n").replaceAll("*/", "* /")}\n*/`;
}

/** The path of a dependency's copy, relative to the files in dist. */
export const copyOf = (name) => `./copies/${name}.js`;

/** Messages are in English, and the other languages of zod would add 0.4 MB. */
const englishOnly = {
  name: "english-only",
  load: {
    filter: { id: /zod[\\/]v4[\\/]locales[\\/]index\.js$/ },
    handler: () => 'export { default as en } from "./en.js";',
  },
};

/**
 * Writes a dependency as one ES module, with its licence. `directory` is one from which the sources import it.
 *
 * tsup cannot do this: a CommonJS package that requires modules of Node.js fails in its ES modules. A separate file also lets
 * a user's bundler drop the whole dependency.
 */
export async function buildCopy(name, directory) {
  const input = join(directory, "copy.js");
  const code = `export { ${Object.keys(createRequire(input)(name))} } from "${name}";`;
  const entry = {
    name: "entry",
    resolveId: (id) => (id === input ? id : null),
    load: (id) => (id === input ? code : null),
  };
  await build({
    cwd: root,
    input,
    platform: "neutral",
    resolve: { mainFields: ["main"] },
    plugins: [entry, englishOnly, esmExternalRequirePlugin({ external: [/^node:/, ...builtinModules] })],
    output: {
      file: join(root, "dist", copyOf(name)),
      codeSplitting: false,
      comments: { annotation: true, jsdoc: false, legal: false },
      postFooter: ({ moduleIds }) => licences(moduleIds),
    },
  });
}
