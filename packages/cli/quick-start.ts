/** The options of the bundler that let the one file start quickly, and give it the units. The build and the labs both use them. */
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { InputOptions, Plugin } from "rolldown";
import { builtShipped } from "./src/protect/shipped.ts";

const IMPORT = /^import \{([^}]*)\} from "(@ovnha\/[^"]+)";/gm;
const EXPORT = /^export \{([^}]*)\} from "([^"]+)";/gm;

/** Returns the values in a list such as `a, type B, c as d`, each with its name before and after. */
function valuesOf(list: string): { readonly name: string; readonly alias: string }[] {
  const entries = list.replace(/\/\*.*?\*\/|\/\/[^\n]*/gs, "").split(",");
  return entries.flatMap((entry) => {
    const [, name, alias] = /^\s*(\w+)(?: as (\w+))?\s*$/.exec(entry) ?? [];
    if (name === undefined && !/^\s*(type |$)/.test(entry)) throw new Error(`cannot read the name "${entry.trim()}"`);
    return name === undefined ? [] : [{ name, alias: alias ?? name }];
  });
}

/**
 * Returns the module that declares a function, if `module` only adds argument checks to it. The compiler has checked the
 * command's arguments, and such a module would load all functions of its entry.
 */
function withoutChecks(name: string, module: string): string {
  if (!/[\\/]src[\\/]checked[\\/]/.test(module)) return module;
  const from = new RegExp(`\\b${name} as unchecked[^}]*\\} from "([^"]+)"`).exec(readFileSync(module, "utf8"))?.[1];
  if (from === undefined)
    throw new Error(`${module} does not import ${name} under a name that starts with "unchecked"`);
  return join(dirname(module), from);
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
 * A name that the entry declares itself, or has from `export *`, is still imported from the entry.
 */
function directImports(): Plugin {
  const entries = new Map<string, Map<string, { readonly name: string; readonly from: string }>>();
  const exportsOf = (entry: string) => {
    const found =
      entries.get(entry) ??
      new Map(
        [...readFileSync(entry, "utf8").matchAll(EXPORT)].flatMap(([, list = "", from = ""]) =>
          valuesOf(list).map(({ name, alias }) => [alias, { name, from }] as const),
        ),
      );
    entries.set(entry, found);
    return found;
  };
  return {
    name: "direct-imports",
    transform: {
      filter: { id: /\.ts$/, code: 'from "@ovnha/' },
      async handler(code, path) {
        let result = code;
        for (const [statement, list = "", specifier = ""] of code.matchAll(IMPORT)) {
          const entry = (await this.resolve(specifier, path))?.id;
          if (entry === undefined) continue;
          const lines = valuesOf(list).map(async ({ name, alias }) => {
            const origin = exportsOf(entry).get(name);
            const from = origin && (await this.resolve(origin.from, entry))?.id;
            const [imported, module] =
              origin && from ? [origin.name, withoutChecks(origin.name, from)] : [name, specifier];
            return `import { ${imported} as ${alias} } from ${JSON.stringify(module)};`;
          });
          const text = (await Promise.all(lines)).join("\n");
          result = result.replace(statement, () => text);
        }
        return result;
      },
    },
  };
}
