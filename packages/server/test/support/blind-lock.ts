/** Takes the lock of a file twice on a system that has neither Perl nor /proc/locks, and once more beside a foreign lock file. */
import { promises, writeFileSync } from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { join } from "node:path";
import { lockFile } from "../../src/file/edge/lock.ts";

const [, , folder = ""] = process.argv;
process.env["PATH"] = folder;
promises.readFile = (): Promise<never> => Promise.reject(new Error("there is no /proc/locks"));
syncBuiltinESMExports();

const file = join(folder, "lab.db");
for (let run = 0; run < 2; run++) (await lockFile(file))[Symbol.dispose]();
writeFileSync(join(folder, ".lab.db.~lock~"), "");
await lockFile(file).catch((error: Error) => console.log(error.message));
