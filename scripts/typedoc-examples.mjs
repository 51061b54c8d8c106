// Gives each function, as its example, the shortest program of the manual or a package's README that imports it.
// In return, a guide links to the reference of each function below the first of its programs that imports it.
// scripts/published.mjs type-checks and runs those programs, which it would not do for an example in a doc comment.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Comment, CommentTag } from "typedoc";
import { entries, productPackages, root } from "./setup.mjs";
import { pathOf } from "./typedoc-manual.mjs";

/** The functions with which a program starts to use a library. The build fails if one of them has no example. */
const MAIN_FUNCTIONS = {
  "@ovnha/ovsdb": ["openDatabase", "defineSchema"],
  "@ovnha/ovsdb/vswitch": ["openVSwitch"],
  "@ovnha/ovsdb/ovn": ["openNorthbound", "openSouthbound", "fakeNorthd"],
  "@ovnha/ovsdb/cluster": ["parseClusterStatus", "readSite", "observe", "assess", "watch"],
  "@ovnha/ovsdb/backup": ["takeBackup", "followBackup", "verifyBackup", "rotate", "uploadBackups", "ovsdbTool"],
  "@ovnha/ovsdb/dbfile": ["inspect", "replay", "history", "diff", "rank"],
  "@ovnha/ovsdb/operations": ["examine", "planRestart", "planRestore", "planUndelete", "execute", "prepareRecovery"],
  "@ovnha/ovsdb/simulator": ["scenario", "simulate", "sweep", "planWait", "simulatorPage"],
  "@ovnha/ovsdb/server": ["startServer", "startCluster"],
  "@ovnha/ovsdb/raft": ["openNode", "step"],
  "@ovnha/ovsdb/runner": ["localRunner"],
};

/** Returns the checked programs as Markdown code blocks, the shortest first. Those of the manual have their `document`. */
function readPrograms(project) {
  const blocksOf = (file) => readFileSync(file, "utf8").match(/^```ts\n.*?^```$/gms) ?? [];
  const fromManual = project.documents
    .filter((document) => /^(docs\/|README)/.test(pathOf(document)))
    .flatMap((document) => blocksOf(join(root, pathOf(document))).map((block) => ({ block, document })));
  const fromPackages = productPackages()
    .flatMap((folder) => blocksOf(join(folder, "README.md")))
    .map((block) => ({ block }));
  return [...fromManual, ...fromPackages].sort((a, b) => a.block.length - b.block.length);
}

/** Returns the first signature of a module's function, which may be documented in another module. */
function signatureOf(project, module, name) {
  const child = project.getChildByName([module, name]);
  return (child?.tryGetTargetReflectionDeep?.() ?? child)?.signatures?.[0];
}

/** Several import paths can lead to one module, which the reference lists under the first. */
function documentedAs(path) {
  const { source } = entries().find(({ specifier }) => specifier === path) ?? {};
  return entries().find((entry) => entry.source === source)?.specifier ?? path;
}

function importedSignatures(project, block) {
  return [...block.matchAll(/^import \{([^}]+)\} from "(.+?)"/gm)].flatMap(([, names, module]) =>
    names.split(",").flatMap((name) => signatureOf(project, documentedAs(module), name.trim()) ?? []),
  );
}

/** Adds the first of these programs as the example, and links to the pages that contain any of them. */
function addExample(signature, programs) {
  signature.comment ??= new Comment();
  signature.comment.blockTags.push(new CommentTag("@example", [{ kind: "code", text: programs[0].block }]));
  const links = [...new Set(programs.flatMap(({ document }) => document ?? []))].flatMap((target) => [
    { kind: "text", text: "\n- " },
    { kind: "inline-tag", tag: "@link", text: target.name, target },
  ]);
  if (links.length > 0) signature.comment.blockTags.push(new CommentTag("@see", links));
}

/** Puts links to the reference below each program of a page, for the functions that no earlier program has imported. */
function addReferenceLinks(project, document) {
  const text = (words) => ({ kind: "text", text: words });
  const linked = new Set();
  document.content = document.content.flatMap((part) => {
    if (part.kind !== "code" || !part.text.startsWith("```ts\n")) return part;
    const functions = new Set(importedSignatures(project, part.text).map(({ parent }) => parent)).difference(linked);
    if (functions.size === 0) return part;
    for (const target of functions) linked.add(target);
    const links = [...functions].flatMap((target, index) => [
      text(index === 0 ? "API reference: " : ", "),
      { kind: "inline-tag", tag: "@linkcode", text: target.name, target },
    ]);
    return [part, text("\n\n<small>"), ...links, text("</small>")];
  });
}

export function load(application) {
  application.converter.on("end", ({ project }) => {
    const uses = new Map();
    for (const program of readPrograms(project))
      for (const signature of importedSignatures(project, program.block))
        uses.set(signature, [...(uses.get(signature) ?? []), program]);
    for (const [signature, programs] of uses) addExample(signature, programs);
    for (const document of project.documents) addReferenceLinks(project, document);

    for (const [module, names] of Object.entries(MAIN_FUNCTIONS))
      for (const name of names.filter((each) => !uses.has(signatureOf(project, module, each))))
        application.logger.warn(`${name} of ${module} has no example. Use it in a program in docs/library/.`);
  });
}
