/** The search index of `npm run docs`, queried with the script that Pagefind gives to the browser. */
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";

const { apiEntry, sectionEntries, writeSearchIndex } = await import(
  join(import.meta.dirname, "../../scripts/docs-search.mjs")
);

const SEARCH = `
import { readFileSync } from "node:fs";
import { options, search } from "./pagefind/pagefind.js";
globalThis.fetch = async (url) => new Response(readFileSync(url.split("?")[0]));
await options({ basePath: "./pagefind/", baseUrl: "/ovnha/" });
const { results } = await search(process.argv[2]);
console.log(JSON.stringify(await Promise.all(results.map((result) => result.data()))));
`;

const GUIDE = `<h1 id="client">The OVSDB client</h1><p>Runs transactions.</p>
<h2 id="connect">Connect</h2><h3 id="tls">TLS</h3><p>Pass the certificates.</p>
<h2 id="monitor">Monitor</h2><p>A replica is a cache.</p>
<h3 id="conditional">Conditional monitoring<a href="#conditional"></a></h3><p>The server sends the matching rows.</p>`;
const EVIDENCE = `<h1 id="benchmarks">Benchmarks</h1><h2 id="tls">TLS</h2><p>The cost of TLS.</p>`;

test("a search finds sections and API names, each with its place and an excerpt, and guides first", async () => {
  const site = mkdtempSync(join(tmpdir(), "ovnha-search-"));
  onTestFinished(() => rmSync(site, { recursive: true }));
  await writeSearchIndex(site, [
    ...sectionEntries({ url: "docs/library/client.html", path: ["Learn", "The client"], html: GUIDE }),
    ...sectionEntries({ url: "docs/evidence.html", path: ["Evaluate", "Benchmarks"], html: EVIDENCE }),
    apiEntry({
      url: "Database.html#trylock",
      path: ["ovsdb", "Database"],
      name: "tryLock",
      text: "Acquires a <free> lock.",
    }),
  ]);
  writeFileSync(join(site, "package.json"), '{ "type": "module" }');
  writeFileSync(join(site, "search.js"), SEARCH);
  const search = (words: string): unknown =>
    JSON.parse(execFileSync(process.execPath, ["search.js", words], { cwd: site, encoding: "utf8" }));

  expect(search("conditional monitoring")).toMatchObject([
    {
      url: "/ovnha/docs/library/client.html#conditional",
      meta: { prefix: "The client:", title: "Conditional monitoring", place: "Learn › The client › Monitor" },
      excerpt: expect.stringContaining("the matching rows"),
    },
  ]);
  expect(search("TLS")).toMatchObject([
    { url: "/ovnha/docs/library/client.html#tls" },
    { url: "/ovnha/docs/evidence.html#tls", meta: { heading: "TLS" } },
  ]);
  expect(search("tryLock")).toMatchObject([
    {
      url: "/ovnha/Database.html#trylock",
      meta: { prefix: "Database.", name: "tryLock", place: "API reference › ovsdb › Database" },
      excerpt: expect.stringContaining("&lt;free"),
    },
  ]);
});
