// Fits the API reference to what a user imports.
import { asSubpaths } from "./build-top.mjs";
import { entriesOf, libraries } from "./setup.mjs";

export function load({ converter }) {
  // An entry is called as the manual imports it, and not by the path of its source.
  const entries = libraries().flatMap(entriesOf);
  const names = new Map(entries.map(({ source, specifier }) => [source, asSubpaths(specifier)]));
  converter.on("createDeclaration", (context, reflection) => {
    const file = context.getSymbolFromReflection(reflection)?.valueDeclaration?.fileName;
    if (names.has(file)) reflection.name = names.get(file);
  });

  // Names that an entry has only through its deprecated.ts stay out. The option `exclude` cannot do that: it looks at the
  // file that declares a name, and not at the file that passes it on.
  const convertSymbol = converter.convertSymbol.bind(converter);
  const isDeprecated = (declaration) => /\/deprecated(-core)?\.ts$/.test(declaration.getSourceFile().fileName);
  converter.convertSymbol = (context, symbol, exportSymbol) => {
    if (!symbol.declarations?.some(isDeprecated)) convertSymbol(context, symbol, exportSymbol);
  };
}
