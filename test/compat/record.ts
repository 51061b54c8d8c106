/** `npm run compat:record`: records what this checkout offers, in place of the previous release's record. */
import { writeFileSync } from "node:fs";
import { OFFERS } from "./baseline.ts";
import { readOffers } from "./offers.ts";

writeFileSync(OFFERS, `${(await readOffers()).join("\n")}\n`);
console.log(`Recorded in ${OFFERS}; commit that file.`);
