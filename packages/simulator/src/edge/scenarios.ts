/** Finds scenarios: the shipped ones, and files. */
import { readFileSync, statSync } from "node:fs";
import { textOfBytes } from "@ovnha/client/util/text";
import { nearestWord } from "@ovnha/client/util/nearest-word";
import { ScenarioError } from "../scenario/error.ts";
import { parseScenario } from "../scenario/yaml.ts";
import type { Scenario } from "../scenario/scenario.ts";
import { type ShippedFile, shippedTexts } from "./shipped.ts";

const FILE_MAX = 1 << 20;

/** Returns the scenario files that this package ships, by their numbers. */
export function shippedFiles(): ShippedFile[] {
  const number = ({ name }: ShippedFile): number => Number(/^s(\d+)/.exec(name)?.[1] ?? 1000);
  return shippedTexts().sort((a, b) => number(a) - number(b) || a.name.localeCompare(b.name));
}

/** Returns all shipped scenarios, by their numbers. */
export function shippedScenarios(): Scenario[] {
  return shippedFiles().map(({ name, text }) => parseScenario(text, `${name}.yaml`));
}

/**
 * Reads a scenario from a file, or finds a shipped one by its name or its number, such as `s5`.
 * @throws ScenarioError if there is no such scenario, or if the file is not valid
 */
export function findScenario(what: string): Scenario {
  if (statSync(what, { throwIfNoEntry: false })?.isFile() === true) return readScenario(what);
  const files = shippedFiles();
  const word = what.toLowerCase();
  const found = files.find(({ name }) => name === word || name.startsWith(`${word}-`));
  if (found !== undefined) return parseScenario(found.text, `${found.name}.yaml`);
  const names = files.map(({ name }) => name);
  const meant = nearestWord(word, names) ?? names.find((name) => word.length > 3 && name.includes(word));
  throw new ScenarioError(
    `no file or built-in scenario is named "${what}"${meant === undefined ? "." : `; did you mean ${meant}?`} Run "ovnha sim list" to see the built-in scenarios.`,
  );
}

function readScenario(file: string): Scenario {
  const { size } = statSync(file);
  if (size > FILE_MAX)
    throw new ScenarioError(
      `${file} is larger than ${FILE_MAX >> 20} MiB, the limit for a scenario file; check the path, or shorten the file`,
    );
  return parseScenario(textOfBytes(readFileSync(file)), file);
}
