// Runs the CommonJS bundle that OVNHA_MAIN names, with the code that V8 has compiled for an earlier process. Tests start hundreds of
// embedded servers, and compiling is a third of each start. NODE_COMPILE_CACHE is written only at exit, and most are killed.
const { existsSync, readFileSync, renameSync, writeFileSync } = require("node:fs");
const { Script } = require("node:vm");

/** By then, a member has usually joined its cluster. */
const WARM_MS = 1_000;

const filename = process.env["OVNHA_MAIN"];
const cache = `${filename}.cache`;
const cachedData = existsSync(cache) ? readFileSync(cache) : undefined;
const script = new Script(`(require, __filename) => {${readFileSync(filename, "utf8")}\n}`, { filename, cachedData });
script.runInThisContext()(require, filename);

function keep() {
  try {
    writeFileSync(`${cache}.${process.pid}`, script.createCachedData());
    renameSync(`${cache}.${process.pid}`, cache);
  } catch {
    // A server of another user may not write there.
  }
}

if (cachedData === undefined) setTimeout(keep, WARM_MS).unref();
