// Compares sizes with those of the last release. This is meant to catch a jump, such as a new dependency, and not ordinary growth.
import assert from "node:assert/strict";
import { readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "./setup.mjs";

const RELEASED = "scripts/released-sizes.json";
/** The check leaves this file beside the archive that it has measured. */
const MEASURED = "sizes.json";
const GROWTH_PERCENT_MAX = 10;

/** Prints sizes, which are given in bytes by name, and throws if one has grown too much. A size without a baseline passes. */
export function compareSizes(sizes, released = JSON.parse(readFileSync(join(root, RELEASED), "utf8"))) {
  const grown = [];
  for (const [name, bytes] of Object.entries(sizes)) {
    const before = released[name];
    const percent = before === undefined ? undefined : ((bytes - before) * 100) / before;
    const change = percent === undefined ? "new" : `${percent < 0 ? "" : "+"}${percent.toFixed(1)} %`;
    console.log(`${name}: ${bytes} bytes (${change} since the last release)`);
    if (percent > GROWTH_PERCENT_MAX) grown.push(name);
  }
  assert.ok(
    grown.length === 0,
    `Grown by more than ${GROWTH_PERCENT_MAX} %: ${grown.join("; ")}. If that is intended, update ${RELEASED}, and give the reason in the commit.`,
  );
}

/** Saves the sizes in the directory of the archive, for {@link takeSizes}. */
export function saveSizes(directory, sizes) {
  writeFileSync(join(directory, MEASURED), `${JSON.stringify(sizes, undefined, 2)}\n`);
}

/** Removes the saved sizes from the directory of the archive. Those of a new release become the baseline. */
export function takeSizes(directory, { isNewRelease }) {
  if (isNewRelease) renameSync(join(directory, MEASURED), join(root, RELEASED));
  else rmSync(join(directory, MEASURED));
}
