/** The records of earlier releases: one folder in `fixtures` for each. */
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { Graph } from "./types/graph.ts";

export type Baseline = { readonly types: Graph; readonly offers: readonly string[] };

export const FIXTURES = join(import.meta.dirname, "fixtures");
const TYPES = "types.json.gz";
const OFFERS = "offers.txt";

/** The releases whose interfaces are recorded. */
export function releases(): string[] {
  return readdirSync(FIXTURES).filter((release) => existsSync(join(FIXTURES, release, TYPES)));
}

export function readBaseline(release: string): Baseline {
  const read = (name: string): Buffer => readFileSync(join(FIXTURES, release, name));
  return { types: JSON.parse(gunzipSync(read(TYPES)).toString()), offers: read(OFFERS).toString().trim().split("\n") };
}

export function writeBaseline(release: string, { types, offers }: Baseline): void {
  mkdirSync(join(FIXTURES, release), { recursive: true });
  writeFileSync(join(FIXTURES, release, TYPES), gzipSync(JSON.stringify(types), { level: 9 }));
  writeFileSync(join(FIXTURES, release, OFFERS), `${offers.join("\n")}\n`);
}
