// npm run docs: builds one site with the manual, the API reference and the simulator. `npm run check` does the same.
// In a terminal, or with --serve, it then serves the site, because a browser cannot load the search index from a file: URL.
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { brokenLinks } from "./docs-links.mjs";
import { bin, libraryEntries, root, run, setup } from "./setup.mjs";

const folder = join(root, "site");

/** Returns an exit status. A broken link, a module without a description and a main function without an example are errors. */
export function buildSite() {
  const sources = new Set(libraryEntries().map(({ source }) => source));
  const writeSimulator = ["run", "--silent", "sim", "--", "page", "--write", join(folder, "simulator.html")];
  const status =
    run(bin("typedoc"), [...sources, "--out", folder, "--treatWarningsAsErrors", "--logLevel", "Warn"]) ||
    run("npm", writeSimulator, { stdio: ["ignore", "ignore", "inherit"] });
  if (status !== 0) return status;

  const broken = brokenLinks(folder);
  for (const { page, link } of broken) console.error(`site/${page} links to ${link}, which does not exist.`);
  return broken.length > 0 ? 1 : 0;
}

/** Serves the site on a free loopback port until the process is interrupted. */
async function serveSite() {
  // In a fresh clone, the package exists only after `setup`.
  const { default: sirv } = await import("sirv");
  const server = createServer(sirv(folder, { dev: true })).listen(0, "127.0.0.1");
  await once(server, "listening");
  process.once("SIGINT", () => process.exit(0));
  console.log(`The documentation is at http://127.0.0.1:${server.address().port}/ until you press Ctrl-C.`);
}

if (process.argv[1]?.endsWith("docs.mjs")) {
  setup();
  const status = buildSite();
  if (status !== 0) process.exitCode = status;
  else if (process.stdout.isTTY || process.argv.includes("--serve")) await serveSite();
  else console.log(`The documentation is in ${folder}. To browse and search it, run: npm run docs -- --serve`);
}
