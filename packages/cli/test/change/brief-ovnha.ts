/** `ovnha` as a process whose rehearsals end after one variation. The real one computes for two seconds. */
import { runOvnha } from "../../src/program.ts";
import { processTerminal } from "../../src/terminal/process.ts";

process.exitCode = await runOvnha(process.argv.slice(2), Object.assign(processTerminal(), { variationsMax: 1 }));
