// node page.mjs FILE: both entries of the installed simulator, with import and with require, must give the page in FILE.
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const wanted = readFileSync(process.argv[2], "utf8");
for (const entry of ["@ovnha/ovsdb/simulator", "@ovnha/ovsdb/simulator/core"])
  for (const { simulatorPage } of [await import(entry), require(entry)])
    if (simulatorPage() !== wanted) throw new Error(`${entry} gives another page than the command`);
