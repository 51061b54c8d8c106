/** A request for a dry run never reaches a call that would ignore it. */
import { expect, test, vi } from "vitest";
import { checked } from "../src/arguments/index.ts";
import * as signatures from "../src/signatures.ts";

const TRANSACT = signatures.methodsOfDatabase.find(({ name }) => name === "transact")!;

test.each<[unknown[], boolean]>([
  [[{ dryrun: true }], false],
  [[{ dry_run: true }], false],
  [[{ DryRun: true }], false],
  [[{ dry: true }], false],
  [[{ options: { dryRun: true } }], false],
  [[{}, { dryRun: true }], false],
  [[{}, { dryRun: false }], true],
  [[{ dryRun: true, dryRunLabel: "preview" }], true],
])("transact with %j runs: %s", async (rest, runs) => {
  const target = vi.fn(async (..._given: unknown[]) => {});
  const result = checked(target, TRANSACT)(() => {}, ...rest);
  await (runs ? result : expect(result).rejects.toMatchObject({ code: "VALUE" }));
  expect(target).toHaveBeenCalledTimes(runs ? 1 : 0);
});
