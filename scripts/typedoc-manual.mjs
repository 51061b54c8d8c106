// Adds the manual to the site. docs/README.md defines the pages, their titles and their groups.
import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { DefaultTheme, KindRouter, MinimalSourceFile, ReflectionKind } from "typedoc";
import { manifestOf, root } from "./setup.mjs";

const read = (path) => readFileSync(join(root, path), "utf8");

/** Returns the sections of the manual's index, each with its pages. Paths are relative to the repository. */
function readGroups() {
  const [, ...sections] = read("docs/README.md").split(/^## /m);
  return sections.map((section) => ({
    title: section.split("\n")[0],
    pages: [...section.matchAll(/^- \[(.+?)\]\((.+?)\)/gm)].map(([, title, link]) => ({
      title,
      path: join("docs", link),
    })),
  }));
}

const GROUPS = readGroups();
const TOP_PAGES = [
  { title: "Overview", path: "README.md" },
  { title: "All pages", path: "docs/README.md" },
];
const PAGES = [...TOP_PAGES, ...GROUPS.flatMap(({ pages }) => pages)];

/** Returns the path of a document's Markdown file, relative to the repository. */
export function pathOf(document) {
  return relative(root, document.project.files.getReflectionPath(document));
}

/** Returns the title of the index's section that lists a document. */
export function groupOf(document) {
  return GROUPS.find(({ pages }) => pages.some(({ path }) => path === pathOf(document)))?.title ?? "Manual";
}

/** Returns a page's Markdown, in which links to files that are not on the site lead to the repository. */
function withRepositoryLinks(page) {
  const { repository } = manifestOf(root).config;
  return read(page).replace(/(?<=\]\()[^)#:\s]+(?=[)#])/g, (link) => {
    const target = join(dirname(page), link);
    const isOnSite = PAGES.some(({ path }) => path === target) || /\.(png|svg)$/.test(target);
    // A link to a missing file stays, so that TypeDoc reports it.
    return isOnSite || !existsSync(join(root, target)) ? link : `${repository}/blob/main/${target}`;
  });
}

/** Links the type in a phrase such as "under `TakeOptions`", with which the manual refers to the API reference. */
function linkTypes(document, types) {
  document.content = document.content.map((part, index, parts) => {
    if (part.kind !== "code" || !/\bunder\s+$/.test(parts[index - 1]?.text ?? "")) return part;
    const [target, ...others] = types.filter(({ name }) => part.text === `\`${name}\``);
    if (target === undefined || others.length > 0) return part;
    return { kind: "inline-tag", tag: "@linkcode", text: target.name, target };
  });
}

/** Treats code in a heading as text. TypeDoc would omit the code from the heading's anchor, unlike GitHub. */
function usePlainHeadings(parser) {
  parser.core.ruler.push("plain-headings", ({ tokens }) => {
    const headings = tokens.filter((_, index) => tokens[index - 1]?.type === "heading_open");
    for (const token of headings.flatMap(({ children }) => children))
      if (token.type === "code_inline") token.type = "text";
  });
}

/** Gives a page the path of its Markdown file, because titles change and are not unique. The README is the home page. */
class SiteRouter extends KindRouter {
  getIdealBaseName(reflection) {
    return reflection.isDocument() ? pathOf(reflection).replace(/\.md$/, "") : super.getIdealBaseName(reflection);
  }

  getFileName(baseName) {
    return super.getFileName({ README: "index", index: "api" }[baseName] ?? baseName);
  }
}

/** Lists the manual's groups first, and then the simulator and the modules. */
class SiteTheme extends DefaultTheme {
  buildNavigation(project) {
    const urls = new Map(project.documents.map((document) => [pathOf(document), this.router.getFullUrl(document)]));
    const itemOf = ({ title, path }) => ({ text: title, path: urls.get(path) });
    const modules = super.buildNavigation(project).flatMap(({ children }) => children);
    // The sidebar is too narrow to repeat the package name.
    for (const module of modules) module.text = module.text.replace("@ovnha/ovsdb/", "/");
    return [
      ...TOP_PAGES.map(itemOf),
      ...GROUPS.map(({ title, pages }) => ({ text: title, children: pages.map(itemOf) })),
      { text: "Run the simulator", path: "simulator.html" },
      { text: "API reference", path: this.router.getFullUrl(project), children: modules },
    ];
  }
}

export function load(application) {
  const { converter, renderer, options } = application;
  application.on("bootstrapEnd", () => options.setValue("markdownItLoader", usePlainHeadings));
  renderer.defineRouter("site", SiteRouter);
  renderer.defineTheme("site", SiteTheme);

  converter.on("begin", ({ project }) => {
    for (const { title, path } of PAGES)
      converter.addDocument(project, new MinimalSourceFile(withRepositoryLinks(path), join(root, path)), title);
  });

  converter.on("end", ({ project }) => {
    const types = project.getReflectionsByKind(ReflectionKind.TypeReferenceTarget);
    for (const document of project.documents) linkTypes(document, types);
    // The project's own page is the index of the API reference.
    project.groups = project.groups.filter(({ children }) => !children[0].isDocument());
  });
}
