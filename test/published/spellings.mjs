// node spellings.mjs ENTRY…: each entry of a separate package must export the very same objects as its path in the main package.
import assert from "node:assert/strict";
import { createRequire } from "node:module";

for (const load of [(entry) => import(entry), createRequire(import.meta.url)]) {
  for (const entry of process.argv.slice(2)) {
    const separate = await load(entry);
    const subpath = await load(entry.replace(/^@ovnha\/(?!ovsdb\b)/, "@ovnha/ovsdb/"));
    assert.deepEqual(Object.keys(separate), Object.keys(subpath), `${entry} exports other names`);
    for (const name of Object.keys(subpath))
      assert.equal(separate[name], subpath[name], `${entry} has a second ${name}`);
  }
  // The server reads its schema with the client's code, so it must throw the client's class.
  const { startServer } = await load("@ovnha/server");
  const { OvsdbError } = await load("@ovnha/ovsdb");
  const schema = { name: "Lab", tables: { Switch: { columns: { name: { type: "no type" } } } } };
  await assert.rejects(async () => startServer({ schema }), OvsdbError);
}
