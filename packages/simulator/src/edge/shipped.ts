/** The shipped scenarios. Every build replaces this module with `builtShipped`, because a bundle has no files beside it. */
import { readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath } from "node:url";

export type ShippedFile = {
  /** Such as `s5-wipe-rolling`. */
  readonly name: string;
  /** YAML. */
  readonly text: string;
};

/** Returns the shipped scenario files, in no particular order. */
export function shippedTexts(): ShippedFile[] {
  const path = fileURLToPath(new URL("../../scenarios/", import.meta.url));
  return readdirSync(path)
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => ({ name: basename(file, ".yaml"), text: readFileSync(join(path, file), "utf8") }));
}

/** Matches the path of this module. */
export const SHIPPED_MODULE: RegExp = /simulator[\\/]src[\\/]edge[\\/]shipped\.ts$/;

/** Returns the code that takes the place of this module. Unlike JSON, a template literal keeps the lines of a text. */
export function builtShipped(): string {
  const files = shippedTexts().map(
    ({ name, text }) => `{ name: "${name}", text: \`${text.replace(/[\\`$]/g, "\\$&")}\` }`,
  );
  return `export function shippedTexts() { return [${files.join(", ")}]; }`;
}
