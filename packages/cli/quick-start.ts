/** The options of the bundler that let the one file start quickly, and give it the units. The build and the labs both use them. */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { InputOptions, Plugin } from "rolldown";
import { builtShipped } from "./src/protect/shipped.ts";

const IMPORT = /^import \{([^}]*)\} from "(@ovnha\/[^"]+)";/gm;
const EXPORT_ALL = /^export \* from "([^"]+)";/gm;
const EXPORT = /^export \{([^}]*)\} from "(\.[^"]+)";/gm;

/** Returns the values in a list such as `a, type B, c as d`, each with its name before and after. */
function valuesOf(list: string): { readonly name: string; readonly alias: string }[] {
  const entries = list.replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, "").split(",");
  return entries.flatMap((entry) => {
    const [, name, alias] = /^\s*(\w+)(?: as (\w+))?\s*$/.exec(entry) ?? [];
    if (name === undefined && !/^\s*(type |$)/.test(entry)) throw new Error(`cannot read the name "${entry.trim()}"`);
    return name === undefined ? [] : [{ name, alias: alias ?? name }];
  });
}

/** A command runs few of the modules, so Node.js compiles each only when it runs. */
export function quickStart(): Pick<InputOptions, "optimization" | "plugins"> {
  return { optimization: { pifeForModuleWrappers: false }, plugins: [directImports(), shippedUnits] };
}

/** The one file carries the units of `deploy/`, so that a copy of it can install them. */
const shippedUnits: Plugin = {
  name: "shipped-units",
  load: { filter: { id: /cli[\\/]src[\\/]protect[\\/]shipped\.ts$/ }, handler: builtShipped },
};

/**
 * In one file, the import of a package's entry runs all modules behind that entry which any command uses. This plugin leads each
 * imported name to the module that declares it, so a command runs only its own. That is safe because no package has side effects.
 * A name that the entry declares itself is still imported from the entry.
 */
function directImports(): Plugin {
  const entries = new Map<string, Map<string, Origin>>();
  return {
    name: "direct-imports",
    transform: {
      filter: { id: /\.ts$/, code: 'from "@ovnha/' },
      async handler(code, path) {
        let result = code;
        for (const [statement, list = "", specifier = ""] of code.matchAll(IMPORT)) {
          const entry = (await this.resolve(specifier, path))?.id;
          if (entry === undefined) continue;
          if (!entries.has(entry)) entries.set(entry, new Map(exportsOf(entry)));
          const lines = valuesOf(list).map(({ name, alias }) => {
            const origin = entries.get(entry)?.get(name) ?? { name, module: specifier };
            return `import { ${origin.name} as ${alias} } from ${JSON.stringify(origin.module)};`;
          });
          result = result.replace(statement, () => lines.join("\n"));
        }
        return result;
      },
    },
  };
}

type Origin = { readonly name: string; readonly module: string };

/** Returns the values that an entry passes on from the modules of its own package. */
function exportsOf(entry: string): (readonly [string, Origin])[] {
  const code = readFileSync(entry, "utf8");
  const pathOf = (from: string): string => join(dirname(entry), from);
  const passedOn = [...code.matchAll(EXPORT_ALL)].flatMap(([, from = ""]) => exportsOf(pathOf(from)));
  const listed = [...code.matchAll(EXPORT)].flatMap(([, list = "", from = ""]) =>
    valuesOf(list).map(({ name, alias }) => [alias, { name, module: pathOf(from) }] as const),
  );
  return [...passedOn, ...listed];
}
