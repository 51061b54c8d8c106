/** All pages name files, headings, scripts and imports that exist. */
import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { MAY_IMPORT } from "./layers.ts";

const top = join(import.meta.dirname, "../..");
const read = (path: string): string => readFileSync(join(top, path), "utf8");
const DOCUMENTS = execFileSync("git", ["ls-files", "*.md"], { cwd: top, encoding: "utf8" })
  .split("\n")
  .filter((path) => path !== "" && existsSync(join(top, path)) && !/(^|\/)(test|fixtures)\//.test(path));
const { config } = JSON.parse(read("package.json")) as { config: { repository: string } };
const ONLINE = `${config.repository}/blob/main/`;

const linksOf = (document: string): string[] =>
  [...read(document).matchAll(/\]\(([^)\s]+)\)/g)]
    .map(([, link = ""]) => link)
    .filter((link) => link.startsWith(ONLINE) || !/^https?:/.test(link));

/** Returns the file of a link, as a path from the top, and its heading. */
function targetOf(document: string, link: string): { path: string; anchor: string | undefined } {
  const [file = "", anchor] = link.split("#");
  if (file.startsWith(ONLINE)) return { path: file.slice(ONLINE.length), anchor };
  return { path: file === "" ? document : join(dirname(document), file), anchor };
}

/** Returns the anchors that GitHub gives the headings of a page. */
function anchorsOf(path: string): string[] {
  const prose = read(path).replace(/^```.*?^```/gms, "");
  return (prose.match(/(?<=^#+ ).*/gm) ?? []).map((heading) =>
    heading
      .toLowerCase()
      .replace(/[^\w -]/g, "")
      .replaceAll(" ", "-"),
  );
}

test.each(DOCUMENTS)("%s names files and headings that exist", (document) => {
  const broken = linksOf(document).filter((link) => {
    const { path, anchor } = targetOf(document, link);
    return !existsSync(join(top, path)) || (anchor !== undefined && !anchorsOf(path).includes(anchor));
  });
  const quoted = [...read(document).matchAll(/`((?:packages|examples|bench|docs|\.ci|scripts|test)\/[\w./-]+)/g)].map(
    ([, path = ""]) => path,
  );
  expect([...broken, ...quoted.filter((path) => !existsSync(join(top, path)))]).toEqual([]);
});

const INDEX = "docs/README.md";

const pagesLinkedFrom = (document: string): string[] => linksOf(document).map((link) => targetOf(document, link).path);

test("the README links to the index, and the index to every page of the manual", () => {
  expect(pagesLinkedFrom("README.md")).toContain(INDEX);
  const known = [INDEX, ...pagesLinkedFrom(INDEX)];
  expect(DOCUMENTS.filter((path) => path.startsWith("docs/") && !known.includes(path))).toEqual([]);
});

test("the programs of the manual import only the package that the README installs", () => {
  const pages = DOCUMENTS.filter((path) => /^(docs\/|(packages\/(?!testkit)\w+\/)?README\.md$)/.test(path));
  const others = pages.flatMap((page) => read(page).match(/(from |require\()"@ovnha\/(?!ovsdb["/]).*/g) ?? []);
  expect(others).toEqual([]);
});

/** What the site's column shows in a window of 1280 px; see scripts/typedoc.css. */
const EXAMPLE_COLUMNS = 90;

test("the examples of the site and of the packages' READMEs fit the site's column", () => {
  const readmes = DOCUMENTS.filter((path) => /^(packages\/(?!testkit)\w+\/)?README\.md$/.test(path));
  const tooWide = [...new Set([...readmes, ...pagesLinkedFrom(INDEX)])].flatMap((page) =>
    [...read(page).matchAll(/^ *```(\w*)\n(.*?)^ *```/gms)]
      // A program's output is quoted exactly, and the site wraps it.
      .filter(([, language]) => language !== "text")
      .flatMap(([, , block = ""]) => block.split("\n"))
      .filter((line) => line.length > EXAMPLE_COLUMNS)
      .map((line) => `${page}: ${line}`),
  );
  expect(tooWide).toEqual([]);
});

test.each(DOCUMENTS)("%s names scripts that exist", (document) => {
  const { scripts } = JSON.parse(read("package.json")) as { scripts: Record<string, string> };
  const named = [...read(document).matchAll(/npm run ([\w:-]*\w)/g)].map(([, name = ""]) => name);
  expect(named.filter((name) => scripts[name] === undefined)).toEqual([]);
});

test("ARCHITECTURE.md has the import table that layers.test.ts enforces", () => {
  const rows = [...read("ARCHITECTURE.md").matchAll(/^\| (`.*`.*) \| (.*) \|$/gm)];
  const named = (text: string): string[] => [...text.matchAll(/`([\w/]+)`/g)].map(([, name = ""]) => name);
  const printed = new Map(rows.flatMap(([, left = "", right = ""]) => named(left).map((name) => [name, named(right)])));
  for (const [name, imports] of Object.entries(MAY_IMPORT)) {
    expect({ name, imports: printed.get(name) }).toEqual({ name, imports });
  }
});
