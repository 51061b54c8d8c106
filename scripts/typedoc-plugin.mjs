// Fits the API reference to what a user imports.
import { ReflectionGroup } from "typedoc";
import { taskOf } from "./api-groups.mjs";
import { libraryEntries } from "./setup.mjs";
import { supportingTypes } from "./typedoc-types.mjs";

const SUPPORTING_TYPES = { title: "Supporting types (not exported)", position: Number.MAX_SAFE_INTEGER };

/** Replaces the sections by kind, such as "Functions", with sections by task. */
function groupByTask(context, entry) {
  const taskOfChild = (child) => {
    if (supportingTypes.has(child)) return SUPPORTING_TYPES;
    const symbol = context.getSymbolFromReflection(child.tryGetTargetReflectionDeep?.() ?? child);
    return taskOf(symbol?.declarations?.[0]?.getSourceFile().fileName ?? "");
  };
  const groups = new Map();
  const names = (entry.children ?? []).map((child) => ({ child, ...taskOfChild(child) }));
  for (const { child, title } of names.sort((a, b) => a.position - b.position)) {
    if (!groups.has(title)) groups.set(title, new ReflectionGroup(title, entry));
    groups.get(title).children.push(child);
  }
  entry.groups = [...groups.values()];
}

export function load(application) {
  const { converter } = application;
  // An entry is called as the manual imports it, and not by the path of its source.
  const names = new Map();
  for (const { source, specifier } of libraryEntries()) names.getOrInsert(source, specifier);
  converter.on("createDeclaration", (context, reflection) => {
    const file = context.getSymbolFromReflection(reflection)?.valueDeclaration?.fileName;
    if (names.has(file)) reflection.name = names.get(file);
  });

  converter.on("end", (context) => {
    for (const entry of context.project.children) {
      groupByTask(context, entry);
      if (!entry.comment?.summary.length)
        application.logger.warn(
          `${entry.name} has no description. Start its source with a doc comment that ends in @module.`,
        );
    }
  });
}
