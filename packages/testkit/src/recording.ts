/** Answers of the programs of Open vSwitch, kept in a file, so that tests can compare with them where it is not installed. */
import { deepStrictEqual } from "node:assert";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { EMBEDDED_VERSION, ovsVersion, realOvs } from "./environment.ts";

const REMEDY = `run the whole test file with OVNHA_UPDATE=1 where Open vSwitch ${EMBEDDED_VERSION} is installed`;

/** Returns what `ask` gets from Open vSwitch, or without it the answer that is recorded for `question`. Answers are JSON values. */
export type Recording = <T>(question: string, ask: () => T | Promise<T>) => Promise<T>;

/**
 * Opens the recording of one test file. It has the answers of the release that the embedded server imitates. If that release is
 * installed, an answer that differs from the recorded one fails, and `OVNHA_UPDATE=1` replaces the file.
 */
export function openRecording(url: URL): Recording {
  const path = fileURLToPath(url);
  const isSameRelease = ovsVersion() === EMBEDDED_VERSION;
  const isUpdate = isSameRelease && process.env["OVNHA_UPDATE"] === "1";
  const answers = new Map<string, unknown>(isUpdate ? [] : Object.entries(JSON.parse(readFileSync(path, "utf8"))));

  function recorded(question: string): unknown {
    if (!answers.has(question)) throw new Error(`${path} has no answer to "${question}"; ${REMEDY}`);
    return answers.get(question);
  }

  function record(question: string, answer: unknown): void {
    answers.set(question, answer);
    const lines = [...answers].map(([key, value]) => `  ${JSON.stringify(key)}: ${JSON.stringify(value)}`);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, `{\n${lines.join(",\n")}\n}\n`);
  }

  return async <T>(question: string, ask: () => T | Promise<T>): Promise<T> => {
    if (realOvs() === "skip") return recorded(question) as T;
    const answer = await ask();
    if (isUpdate && !answers.has(question)) record(question, answer);
    if (isSameRelease) {
      const problem = `Open vSwitch now answers ${JSON.stringify(answer)} to "${question}", unlike in ${path}`;
      deepStrictEqual(answer, recorded(question), `${problem}; ${REMEDY}`);
    }
    return answer;
  };
}
