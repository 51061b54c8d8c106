// npm run docs: builds the API reference from the doc comments. `npm run check` does the same.
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { bin, entriesOf, libraries, root, run, setup } from "./setup.mjs";

/** Returns the exit status of typedoc, for which a broken link is an error. */
export function buildReference() {
  const folder = join(root, "api");
  const entries = libraries().flatMap(entriesOf);
  const sources = entries.filter(({ name }) => name !== "internal").map(({ source }) => source);
  const status = run(bin("typedoc"), [...sources, "--out", folder, "--treatWarningsAsErrors", "--logLevel", "Warn"]);
  if (status === 0) console.log(`The API reference is at ${pathToFileURL(join(folder, "index.html"))}`);
  return status;
}

if (process.argv[1]?.endsWith("docs.mjs")) {
  setup();
  process.exitCode = buildReference();
}
