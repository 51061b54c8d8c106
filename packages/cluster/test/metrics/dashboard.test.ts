/** `OVNHA_UPDATE=1` writes the dashboard. A long test of the command line runs its queries on a real Prometheus. */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { METRICS } from "../../src/metrics/exposition.ts";
import { DASHBOARD } from "./dashboard.ts";

const FILE = new URL("../../grafana/ovn-cluster.json", import.meta.url);
const TEXT = `${JSON.stringify(DASHBOARD, undefined, 2)}\n`;

test("the dashboard is up to date", () => {
  if (process.env["OVNHA_UPDATE"] === "1") writeFileSync(FILE, TEXT);
  expect(readFileSync(FILE, "utf8")).toBe(TEXT);
});

test("the dashboard names only metrics that exist", () => {
  expect(METRICS.map(({ name }) => name)).toEqual(expect.arrayContaining([...new Set(TEXT.match(/\bovn_\w+/g))]));
});
