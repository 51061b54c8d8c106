/** The entry of the single executable. Node.js runs it as CommonJS, which has no top-level `await`. */
import { getAsset } from "node:sea";
import { main } from "./main.ts";
import { processTerminal } from "./terminal/process.ts";

if (process.argv[2] === "--licenses") processTerminal().out(getAsset("licenses", "utf8"));
else void main();
