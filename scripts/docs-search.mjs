// Builds the site's search index with Pagefind. It ranks whole pages, so each section and API name is indexed as a page.
import { join } from "node:path";
import * as pagefind from "pagefind";

const SEPARATOR = " › ";
/** Makes a word in the manual, which has the weight 1, rank above the many properties of the same name. */
const API_WEIGHT = 0.5;
/** Makes the reference pages, the changelog and the notes for maintainers rank below the guides. */
const BACKGROUND_WEIGHT = 0.5;
const GUIDE = /^docs\/(operate\/|library\/|getting-started|client-tutorial|concepts)/;

const escaped = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");
const metadata = (key, html) => `<p data-pagefind-meta="${key}" data-pagefind-ignore>${html}</p>`;

const guideContent = (title, body) => `<h2 data-pagefind-meta="title">${title}</h2>${body}`;
/** Pagefind ranks a match in a title much higher, whatever its weight, so this heading is not marked as one. */
const backgroundContent = (title, body) =>
  `<p data-pagefind-meta="heading">${title}</p><div data-pagefind-weight="${BACKGROUND_WEIGHT}">${body}</div>`;

/** Splits a page of the manual at its headings. Each entry's `place` lists `path` and the headings above it. */
export function sectionEntries({ url, path, html }) {
  const sections = html.matchAll(/<h([1-6]) id="([^"]+)"[^>]*>(.*?)<\/h\1>(.*?)(?=<h[1-6] id=|$)/gs);
  const headings = [];
  const contentOf = GUIDE.test(url) ? guideContent : backgroundContent;
  return [...sections].map(([, level, anchor, heading, body]) => {
    const title = heading.replace(/<[^>]+>/g, "");
    headings.length = level - 1;
    const place = [...path.map(escaped), ...headings.slice(1)].filter(Boolean).join(SEPARATOR);
    headings.push(title);
    return {
      url: level === "1" ? url : `${url}#${anchor}`,
      place,
      // Many pages have a section of the same name.
      prefix: level === "1" ? "" : `${escaped(path.at(-1))}:`,
      html: contentOf(title, body),
    };
  });
}

/** Returns the entry of a name in the API reference. `path` lists the module and the types that contain the name. */
export function apiEntry({ url, path, name, text }) {
  // The name is not marked as a title, because Pagefind ranks a match in a title much higher.
  return {
    url,
    prefix: path.length > 1 ? `${escaped(path.at(-1))}.` : "",
    place: escaped(["API reference", ...path].join(SEPARATOR)),
    html: `<p data-pagefind-meta="name">${escaped(name)}</p><p data-pagefind-weight="${API_WEIGHT}">${escaped(text)}</p>`,
  };
}

/** Pagefind returns its errors instead of throwing them. */
function checked(response) {
  if (response.errors.length > 0) throw new Error(`Pagefind could not index the site: ${response.errors.join("; ")}`);
  return response;
}

/** Writes the index and Pagefind's browser files to the directory `pagefind` of the site. */
export async function writeSearchIndex(folder, entries) {
  try {
    const { index } = checked(await pagefind.createIndex({ excludeSelectors: ["button"], maxFragments: 500 }));
    const add = async ({ url, prefix, place, html }) => {
      const labels = metadata("prefix", prefix) + metadata("place", place);
      checked(await index.addHTMLFile({ url, content: `<html lang="en"><body>${labels}${html}</body></html>` }));
    };
    await Promise.all(entries.map(add));
    checked(await index.writeFiles({ outputPath: join(folder, "pagefind") }));
  } finally {
    await pagefind.close();
  }
}
