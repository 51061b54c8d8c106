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
])("transact with %j runs: %s", async (rest, runs) => {
  const target = vi.fn(async (..._given: unknown[]) => {});
  const result = checked(target, TRANSACT)(() => {}, ...rest);
  await (runs ? result : expect(result).rejects.toMatchObject({ code: "VALUE" }));
  expect(target).toHaveBeenCalledTimes(runs ? 1 : 0);
});

test("a similar option beside dryRun causes only a warning", async () => {
  using warn = vi.spyOn(process, "emitWarning").mockReturnValue();
  const target = vi.fn(async (..._given: unknown[]) => {});
  await checked(target, TRANSACT)(() => {}, { dryRun: true, dryRunLabel: "preview" });
  expect(target).toHaveBeenCalledOnce();
  expect(warn.mock.calls).toEqual([[expect.stringContaining('"dryRunLabel"'), { code: "OVNHA_UNKNOWN_OPTION" }]]);
});
