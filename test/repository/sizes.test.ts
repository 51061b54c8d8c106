/** The rule for the sizes that `npm run check` measures. */
import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

const MODULE = new URL("../../scripts/sizes.mjs", import.meta.url);

test.each([
  [{ a: 1100, added: 5 }, 0],
  [{ a: 1101 }, 1],
])("against 1000 bytes in the last release, %j is printed and gives the exit code %i", (sizes, status) => {
  const program = `import { compareSizes } from "${MODULE}"; compareSizes(${JSON.stringify(sizes)}, { a: 1000 });`;
  const ran = spawnSync(process.execPath, ["--input-type=module", "--eval", program], { encoding: "utf8" });
  expect(ran).toMatchObject({ status, stdout: expect.stringContaining(`a: ${sizes.a} bytes`) });
});
