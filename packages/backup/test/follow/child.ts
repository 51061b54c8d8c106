/** A continuous backup in a process of its own, so that a test can kill it: `REMOTES DIRECTORY`. */
import { followBackup } from "../../src/index.ts";

const [remote, into] = process.argv.slice(2);
await followBackup({ databases: [{ database: "Lab", remote }], into, logBytesMin: 50_000 });
