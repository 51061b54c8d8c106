/** The records of earlier releases: one directory in `fixtures` for each. */
import { readdirSync } from "node:fs";
import { join } from "node:path";

export const FIXTURES = join(import.meta.dirname, "fixtures");
/** What the last release offered to programs and scripts. Earlier releases have only their stored data. */
export const OFFERS = join(import.meta.dirname, "last-release.txt");

/** Returns the names of the directories in `fixtures`. */
export function releases(): string[] {
  return readdirSync(FIXTURES);
}
