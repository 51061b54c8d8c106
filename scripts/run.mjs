// node scripts/run.mjs TOOL|FILE.ts ARGS…: sets the project up if necessary, and then runs one of its tools or programs from the
// top directory. In a program, `@ovnha/ovsdb` resolves to the sources, so it needs no build.
import { bin, run, setup } from "./setup.mjs";

const [tool, ...args] = process.argv.slice(2);
setup();
if (tool?.endsWith(".ts")) process.exit(run(process.execPath, ["--conditions=ovnha-source", tool, ...args]));
process.exit(run(bin(tool), args));
