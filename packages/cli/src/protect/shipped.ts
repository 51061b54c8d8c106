/** What `protect` installs. Every build replaces this module with `builtShipped`, because a bundle has no files beside it. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ProtectionFiles } from "@ovnha/operations";

/** From the sources, the program is that of the last `npm run build`. */
export function shipped(): ProtectionFiles {
  const top = join(import.meta.dirname, "../..");
  const names = readdirSync(join(top, "deploy")).filter((name) => /\.(service|timer)$/.test(name));
  const units = Object.fromEntries(names.map((name) => [name, readFileSync(join(top, "deploy", name), "utf8")]));
  return { program: join(top, "dist/ovnha.mjs"), units };
}

/** Returns the code that takes the place of this module. */
export function builtShipped(): string {
  const units = JSON.stringify(shipped().units, undefined, 2);
  return `export function shipped() { return { program: import.meta.filename, units: ${units} }; }`;
}
