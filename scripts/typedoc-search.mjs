// Replaces TypeDoc's search, which shows neither sections nor excerpts, with Pagefind. TypeDoc's dialog and shortcuts stay.
import { JSX } from "typedoc";
import { apiEntry, sectionEntries, writeSearchIndex } from "./docs-search.mjs";
import { groupOf } from "./typedoc-manual.mjs";

const CONTROLS = `<pagefind-input placeholder="Search the manual and the API"></pagefind-input>
<pagefind-summary></pagefind-summary>
<pagefind-results max-results="100"><script type="text/pagefind-template"><li class="search-result">
<a href="{{ url | safeUrl }}">{{ meta.prefix }}<wbr>{{#if meta.name}}{{ meta.name }}{{:else}} {{ meta.title }}{{ meta.heading }}{{/if}}</a>
<small>{{ meta.place }}</small>
<p>{{+ excerpt +}}</p>
</li></script></pagefind-results>`;

/** Returns the names of the module and the declarations that contain a reflection. */
function ownersOf({ parent }) {
  if (parent.isProject()) return [];
  return parent.isDeclaration() && parent.name !== "__type" ? [...ownersOf(parent), parent.name] : ownersOf(parent);
}

/** Returns one entry for each name, without the copies that re-exports, inheritance and unions make. */
function apiEntries(reflections, router) {
  const entries = new Map();
  for (const reflection of reflections) {
    const { name, inheritedFrom, comment, signatures } = reflection;
    if (!reflection.isDeclaration() || reflection.isReference() || inheritedFrom?.reflection) continue;
    if (name === "__type" || name === "constructor") continue;
    const summary = (comment ?? signatures?.[0].comment)?.summary ?? [];
    const text = summary.map((part) => part.text.replaceAll("`", "")).join("");
    const path = ownersOf(reflection);
    const key = [...path.slice(1), name, text].join();
    if (!entries.has(key)) entries.set(key, apiEntry({ url: router.getFullUrl(reflection), path, name, text }));
  }
  return [...entries.values()];
}

export function load({ renderer, logger }) {
  const entries = [];
  // Removing the names leaves TypeDoc's own index empty.
  renderer.on("prepareIndex", ({ searchResults }) => {
    entries.push(...apiEntries(searchResults.splice(0), renderer.router));
  });

  renderer.hooks.on("head.begin", ({ relativeURL }) => {
    const ui = relativeURL("pagefind/pagefind-component-ui");
    const html = `<link rel="stylesheet" href="${ui}.css"/><script defer src="${ui}.js"></script>`;
    return JSX.createElement(JSX.Raw, { html });
  });

  renderer.on("endPage", (page) => {
    const { model, url, contents } = page;
    page.contents = contents.replace(/<dialog id="tsd-search"[^>]*>/, `$&${CONTROLS}`);
    const [, html] = contents.match(/<div class="col-content">(.*)<div class="col-sidebar">/s) ?? [];
    if (page.contents === contents || html === undefined)
      logger.warn(`TypeDoc's layout of ${url} has changed. Update scripts/typedoc-search.mjs.`);
    else if (model.isDocument()) entries.push(...sectionEntries({ url, path: [groupOf(model), model.name], html }));
  });

  renderer.postRenderAsyncJobs.push(({ outputDirectory }) => writeSearchIndex(outputDirectory, entries));
}
