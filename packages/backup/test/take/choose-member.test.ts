import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { ServerRow } from "@ovnha/cluster";
import { chooseMembers } from "../../src/take/choose-member.ts";
import type { MemberAnswer } from "../../src/take/voters.ts";

const CID = "aaaaaaaa-0000-4000-8000-000000000000";
const OTHER = "bbbbbbbb-0000-4000-8000-000000000000";

const member = (remote: string, row: Partial<ServerRow> = {}): MemberAnswer => ({
  remote,
  row: {
    name: "Lab",
    model: "clustered",
    connected: true,
    leader: false,
    hasSchema: true,
    cid: CID,
    sid: remote,
    index: 10,
    ...row,
  },
});

const views: fc.Arbitrary<MemberAnswer[]> = fc
  .array(
    fc.oneof(
      { weight: 1, arbitrary: fc.constant(undefined) },
      {
        weight: 4,
        arbitrary: fc.record({
          name: fc.constant("Lab"),
          model: fc.constantFrom("clustered" as const, "clustered" as const, "relay" as const),
          connected: fc.boolean(),
          leader: fc.boolean(),
          hasSchema: fc.boolean(),
          cid: fc.constantFrom(CID, CID, CID, OTHER),
          index: fc.integer({ min: 1, max: 20 }),
        }),
      },
    ),
    { minLength: 1, maxLength: 5 },
  )
  .map((rows) =>
    rows.map((row, index) => ({ remote: `m${index}`, row, ...(row === undefined ? { problem: "down" } : {}) })),
  );

describe("the choice of a member", () => {
  test("never takes what may be old, whatever the members say", async () => {
    await fc.assert(
      fc.property(views, (all) => {
        const { candidates, refused } = chooseMembers(all);
        const newest = Math.max(0, ...candidates.map(({ row }) => row.index ?? 0));
        for (const { row, leastIndex } of candidates) {
          expect(row).toMatchObject({ connected: true, hasSchema: true, model: "clustered" });
          expect(leastIndex).toBeGreaterThanOrEqual(newest);
        }
        expect(new Set(candidates.map(({ row }) => row.cid)).size).toBeLessThanOrEqual(1);
        const connected = all.filter(
          ({ row }) => row?.connected === true && row.hasSchema && row.model === "clustered",
        );
        const size = all.filter(({ row }) => row?.model !== "relay").length;
        if (size > 2 && connected.length <= size / 2) expect(candidates).toEqual([]);
        // Each member is either a candidate, or refused with a reason.
        expect(
          [...candidates.map(({ member: { remote } }) => remote), ...refused.map(({ remote }) => remote)].sort(),
        ).toEqual(all.map(({ remote }) => remote).sort());
      }),
      { numRuns: 2_000 },
    );
  });

  test("prefers a follower, the one that is furthest; or the leader when asked", () => {
    const all = [
      member("leader", { leader: true, index: 12 }),
      member("behind", { index: 9 }),
      member("ahead", { index: 11 }),
    ];
    const order = (options = {}): string[] =>
      chooseMembers(all, options).candidates.map(({ member: { remote } }) => remote);
    expect(order()).toEqual(["ahead", "behind", "leader"]);
    expect(order({ prefer: "leader" })).toEqual(["leader", "ahead", "behind"]);
    // Each candidate must first reach what the leader had.
    expect(chooseMembers(all).candidates.map(({ leastIndex }) => leastIndex)).toEqual([12, 12, 12]);
  });

  test("takes anything when it must, the best first, and says what is wrong with it", () => {
    const lost = [
      member("cut off", { connected: false }),
      { remote: "down", problem: "refused" },
      { remote: "gone", problem: "refused" },
    ];
    expect(chooseMembers(lost).candidates).toEqual([]);
    const { candidates, warnings } = chooseMembers(lost, { accept: "any" });
    expect(candidates).toMatchObject([{ member: { remote: "cut off" }, leastIndex: undefined }]);
    expect(warnings.join("\n")).toMatch(/only 0 of 3 members.*\ncut off is disconnected/);
  });

  test("counts a server once that two remotes reach", () => {
    const [first, second] = [member("tcp:10.0.0.1:6641", { sid: "a" }), member("tcp:10.0.0.9:6641", { sid: "a" })];
    const down = { remote: "tcp:10.0.0.2:6641", problem: "refused" };
    expect(chooseMembers([first, second, down])).toMatchObject({ candidates: [], answered: 1 });
  });

  test("mixes no clusters, and goes by the id that it is given", () => {
    const all = [member("a"), member("b"), member("c", { cid: OTHER, index: 99 })];
    expect(chooseMembers(all).candidates).toEqual([]);
    expect(chooseMembers(all, { cid: CID }).candidates.map(({ member: { remote } }) => remote)).toEqual(["a", "b"]);
  });

  test("warns if there is no other member to compare with", () => {
    expect(chooseMembers([member("only")]).warnings).toEqual([expect.stringContaining("only one member")]);
    expect(
      chooseMembers([
        {
          remote: "standalone",
          row: { name: "Lab", model: "standalone", connected: true, leader: true, hasSchema: true },
        },
      ]).warnings,
    ).toEqual([]);
  });
});

test("of a pair, only the active server is read, and of two active servers none", () => {
  const server = (remote: string, role: MemberAnswer["role"], processId = remote): MemberAnswer => ({
    remote,
    role,
    processId,
    row: { name: "Lab", model: "standalone", connected: true, leader: true, hasSchema: true },
  });
  for (const accept of ["current", "any"] as const) {
    const chosen = (...all: MemberAnswer[]): string[] =>
      chooseMembers(all, { accept }).candidates.map(({ member: { remote } }) => remote);
    expect(chosen(server("a", "standby"), server("b", "active"))).toEqual(["b"]);
    expect(chosen(server("a", "active"), server("virtual", "active", "a"))).toEqual(["a", "virtual"]);
    expect(chosen(server("a", "active"), server("b", "active"))).toEqual([]);
    expect(chosen(server("a", "active"), server("b", "unknown"))).toEqual([]);
    expect(chosen(server("a", "standby"))).toEqual(accept === "any" ? ["a"] : []);
  }
});

test("if one of two remotes answers, it is read with a warning", () => {
  const { candidates, warnings } = chooseMembers([member("a"), { remote: "b", row: undefined, problem: "down" }], {});
  expect(candidates).toHaveLength(1);
  expect(warnings).toContainEqual(expect.stringContaining("1 of 2"));
});
