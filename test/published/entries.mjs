// node entries.mjs ENTRY…: loads entries of the installed package with import and with require. Both must give the same objects.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
for (const entry of process.argv.slice(2)) {
  const [imported, required] = [await import(entry), require(entry)];
  const names = Object.keys(imported).sort();
  assert.ok(names.length > 0, `${entry} exports nothing`);
  assert.deepEqual(Object.keys(required).sort(), names, `${entry} exports other names to require`);
  for (const name of names) assert.equal(required[name], imported[name], `${entry} has a second ${name}`);
}

for (const path of ["internal", "internal/core", "cluster/internal", "util/bytes", "dist/index.js"])
  await assert.rejects(import(`@ovnha/ovsdb/${path}`), `${path} can be imported`);
