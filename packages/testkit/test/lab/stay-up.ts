/** Starts a lab, prints how to enter it, and waits to be killed. */
import { startLab } from "../../src/lab.ts";

console.log((await startLab()).enterCommand);
