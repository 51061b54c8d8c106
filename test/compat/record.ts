/** `npm run compat:record -- 1.2.3`: records what this checkout offers, so that every later one has to offer it too. */
import { releases, writeBaseline } from "./baseline.ts";
import { readOffers } from "./offers.ts";
import { readTypes } from "./types/roots.ts";

const [, , release = ""] = process.argv;
if (!/^\w[\w.-]*$/.test(release)) {
  console.error("Give the name of the release: npm run compat:record -- 1.2.3");
  process.exit(64);
}
if (releases().includes(release)) {
  console.error(`${release} is recorded already. What a release offered does not change; choose another name.`);
  process.exit(1);
}
writeBaseline(release, { types: readTypes(), offers: await readOffers() });
console.log(`Recorded in test/compat/fixtures/${release}; commit that folder.`);
