// Prints the script of the simulator's page: the pure half of the simulator, the views and Preact, as one text.
// It writes no file. packages/simulator/src/edge/page-script.ts runs it, for the sources and for every build.
import { join } from "node:path";
import { build } from "rolldown";
import { licences } from "./build-copies.mjs";
import { root } from "./setup.mjs";

// The script is not minified, because it becomes a part of ovnha.mjs, which operators must be able to read.
const { output } = await build({
  cwd: root,
  input: join(root, "packages", "simulator", "src", "page", "edge", "main.ts"),
  platform: "browser",
  resolve: { conditionNames: ["ovnha-source", "browser", "import", "default"] },
  transform: { target: "es2023" },
  write: false,
  // An import that is left out, such as one of Node.js, would fail only in the browser.
  onLog: (level, log, handle) => handle(log.code === "UNRESOLVED_IMPORT" ? "error" : level, log),
  output: { format: "iife", comments: false, postFooter: ({ moduleIds }) => licences(moduleIds) },
});

// In HTML, the tags would end the element of the script or hide its end. They occur only in strings and patterns.
// A browser drops carriage returns before it compares the script with the hash in the page's policy.
process.stdout.write(output[0].code.replace(/<(?=\/script|!--)/gi, "\\x3C").replaceAll("\r\n", "\n"));
