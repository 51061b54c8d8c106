/** The find-site.sh of earlier charts recognizes an incomplete site file by its comment list. */
import { expect, test } from "vitest";
import { formatSite } from "../../src/site/format.ts";

test('only missing items begin with "# - "', () => {
  const listed = (...missing: string[]) =>
    formatSite({ members: [{ name: "m1" }], tls: {} }, "Title", missing).match(/^# - .*/gm);
  expect(listed()).toBeNull();
  expect(listed("a node")).toEqual(["# - a node"]);
});
