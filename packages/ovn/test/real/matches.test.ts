/** OVN's own parser judges the check of matches. `OVNHA_LAB_OVS` selects another version of OVN. */
import { realOvs } from "@ovnha/testkit";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { FIELDS } from "../../src/expressions/fields.ts";
import { DesiredStateError } from "../../src/index.ts";
import { anyMatch, CERTAIN_FIELDS, NETWORK, parsedByOvn, type RuleKind, stateWith } from "../support/matches.ts";
import { startOvn } from "../support/ovn.ts";

/** Returns the matches on which the reconciler and OVN disagree, and the share of matches that OVN accepts. */
async function compare(kind: RuleKind, matches: readonly string[]) {
  await using ovn = await startOvn();
  await ovn.nb.apply(NETWORK);
  const refusals: (string | undefined)[] = [];
  for (const match of matches) {
    const error = await ovn.nb.plan(stateWith(kind, match)).then(
      () => undefined,
      (error: unknown) => (error instanceof DesiredStateError ? error : Promise.reject(error)),
    );
    refusals.push(error?.message);
  }
  const parsed = await parsedByOvn(ovn, kind, matches);
  return {
    refusedWrongly: refusals.filter((message, index) => message !== undefined && parsed[index]),
    missed: matches.filter((_, index) => refusals[index] === undefined && !parsed[index]),
    validShare: parsed.filter(Boolean).length / matches.length,
  };
}

describe.skipIf(realOvs() === "skip")(
  "the reconciler refuses the matches that OVN cannot parse",
  { timeout: 300_000 },
  () => {
    test.for(["drop", "allow-related", "reject", "QoS", "policy"] as const)(
      "random matches in a %s rule",
      async (kind) => {
        const seed = Number(process.env["OVNHA_SEED"] ?? 1);
        const matches = await fc.sample(anyMatch, { seed, numRuns: 1500 });
        const { validShare, ...disagreements } = await compare(kind, matches);
        expect(disagreements).toEqual({ refusedWrongly: [], missed: [] });
        expect(validShare).toBeGreaterThan(0.1);
        expect(validShare).toBeLessThan(0.9);
      },
    );

    test("every field has its width and its kind", async () => {
      const matches = CERTAIN_FIELDS.flatMap((name) => {
        const limit = 2n ** BigInt(FIELDS.get(name)?.bits ?? 0);
        const numbers = [limit - 1n, limit].map((value) => `${name} == 0x${value.toString(16)}`);
        return [...numbers, name, `!${name}`, `${name} != 1`, `${name} < 1`, `${name}[0]`, `${name} == "vm1"`];
      });
      expect(await compare("drop", matches)).toMatchObject({ refusedWrongly: [], missed: [] });
    });

    test("a port group without a port on the switch is refused only if the rule could match without it", async () => {
      const harmless = ["inport == @far && (tcp || udp)", "!(inport != @far || ct.est)", "inport == {@far}"];
      const harmful = ["inport == @web || inport == @far", "inport == {@web, @far}", "!(inport != @far && ct.est)"];
      expect(await compare("drop", [...harmless, ...harmful])).toEqual({
        refusedWrongly: [],
        missed: harmless,
        validShare: 0,
      });
    });
  },
);
