/** npm run generate:signatures */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { described } from "./describe.ts";
import { printSignatures } from "./print.ts";
import { PACKAGES } from "./program.ts";

for (const [name, exports] of described)
  writeFileSync(join(PACKAGES, name, "src/signatures.ts"), printSignatures(exports));
