// Copies of other authors' packages, for the bundlers of users.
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

/**
 * Some dependencies are CommonJS and require modules of Node.js, which fails in a bundle that is an ES module. A library
 * names them in the `imports` of its package.json: Node.js gets the dependency itself, and bundlers, which know the condition
 * `module`, get a copy as an ES module. This writes those copies.
 */
export async function buildCopies(library) {
  const input = join(library, "copy.js");
  for (const { module, default: name } of Object.values(manifestOf(library).imports ?? {})) {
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
      plugins: [entry, esmExternalRequirePlugin({ external: builtinModules })],
      output: { file: join(library, module), comments: false, postFooter: ({ moduleIds }) => licences(moduleIds) },
    });
  }
}
