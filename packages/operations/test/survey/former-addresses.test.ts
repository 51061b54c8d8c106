/** The evidence that an address has belonged to the site's cluster, after its server ID was removed. */
import type { History } from "@ovnha/cluster/core";
import { DATABASE_NAMES, EMPTY_DATABASE, type Site } from "@ovnha/cluster/internal/core";
import { describe, expect, test } from "vitest";
import { MemberRecords } from "../../src/execute/edge/member-records.ts";
import { initialState } from "../../src/plan/progress.ts";
import { mergeRecords, recordSchema } from "../../src/plan/record.ts";
import { removedAddresses } from "../../src/plan/rejoin-record.ts";
import type { Places } from "../../src/survey/edge/places.ts";
import type { MemberDatabaseFacts, MemberFacts } from "../../src/survey/facts.ts";
import { formerAddresses } from "../../src/survey/former-addresses.ts";
import { plan, site, surveyOf } from "../recovery/surveys.ts";

const [FIRST = "", SECOND = "", THIRD = ""] = site.members.map(({ addresses }) => addresses.nb);
const survey = surveyOf((state) => state.with("wiped", 1));

function hostsWith(more: (name: string) => Partial<MemberDatabaseFacts>): { members: MemberFacts[] } {
  const members = survey.hosts.members.map((member) =>
    member.reachable && member.databases.nb !== undefined
      ? { ...member, databases: { nb: { ...member.databases.nb, ...more(member.name) } } }
      : member,
  );
  return { members };
}

describe("a plan that rejoins a member", () => {
  /** Mock hosts that keep the records of m2, which is never wiped. */
  function mockHosts() {
    const stored = new Map<string, string>();
    const host = (name: string) => ({
      async files(_folder: string, operations: readonly [string, string, string][]) {
        for (const [operation, path, text] of name === "m2" ? operations : [])
          if (operation === "claim") stored.set(path, text);
          else stored.delete(path);
        return [];
      },
    });
    const records = () => [...stored.values()].map((text) => recordSchema.parse(JSON.parse(text)));
    /** Runs a new plan until the first step with this prefix has begun. Without a prefix, it runs to the end. */
    const attempt = async (id: string, prefix?: string): Promise<void> => {
      const planned = { ...plan(survey), id };
      const members = new MemberRecords(planned, { site, host } as unknown as Places);
      const state = initialState(planned);
      const steps = new Map(state.steps);
      for (const step of planned.steps) {
        await members.update({ ...state, steps: steps.set(step.id, "begun") });
        if (prefix !== undefined && step.id.startsWith(prefix)) return;
        await members.update({ ...state, steps: steps.set(step.id, "done") });
      }
      await members.update({ ...state, steps, closed: "done" });
    };
    const former = (current: Pick<Site, "members"> = site): string[] =>
      formerAddresses("nb", {
        hosts: hostsWith(() => ({ removedAddresses: removedAddresses(records(), current, "nb") })),
      });
    return { records, attempt, former };
  }

  test("records the address before it removes the server ID, for a machine without saved state", async () => {
    const { attempt, former } = mockHosts();
    await attempt("00000001", "stop.m1");
    expect(former()).toEqual([]);
    await attempt("00000002", "remove.nb");
    expect(former()).toEqual([FIRST]);
  });

  test("leaves one record for each database however often it is interrupted, and none once it succeeds", async () => {
    const { records, attempt } = mockHosts();
    for (const id of ["00000001", "00000002", "00000003"]) await attempt(id, "start.m1");
    expect(records().map(({ rejoin }) => rejoin?.database)).toEqual(["nb", "sb"]);
    expect(mergeRecords(records())).toEqual([]);
    await attempt("00000004");
    expect(records()).toEqual([]);
  });

  test("does not count once the member has been retired or has moved", async () => {
    const { attempt, former } = mockHosts();
    await attempt("00000001", "start.m1");
    expect(former({ members: site.members.slice(1) })).toEqual([]);
    const moved = site.members.map((one) =>
      one.name === "m1" ? { ...one, addresses: { nb: "tcp:10.9.9.9:6643" } } : one,
    );
    expect(former({ members: moved })).toEqual([]);
  });
});

describe("the history", () => {
  const saved = (serverIds: Record<string, string>, idOfMember: Record<string, string> = {}): History => ({
    version: 1,
    databases: { [DATABASE_NAMES.nb]: { ...EMPTY_DATABASE, serverIds, idOfMember } },
  });
  const history = saved({ [`aaaa@${FIRST}`]: "aaaa-1" }, { m1: "ffff-bootstrapped" });

  test("has the address of a server that was kicked manually", () => {
    expect(formerAddresses("nb", { history, hosts: hostsWith(() => ({})) })).toEqual([FIRST]);
    expect(formerAddresses("sb", { history })).toEqual([]);
  });

  test("does not count for a retired member, even if a new member has its address", () => {
    const retired = saved({ [`aaaa@${FIRST}`]: "aaaa-1" }, { m0: "aaaa-1" });
    expect(formerAddresses("nb", { history: retired, hosts: hostsWith(() => ({})) })).toEqual([]);
  });

  test("does not count for a member that has moved", () => {
    const addresses: Record<string, string> = { m1: "tcp:10.9.9.9:6643", m2: SECOND, m3: THIRD };
    expect(formerAddresses("nb", { history, hosts: hostsWith((name) => ({ address: addresses[name] })) })).toEqual([]);
  });

  test("does not count for a server whose file still shows its cluster", () => {
    expect(formerAddresses("nb", { history, hosts: hostsWith(() => ({ fileSid: "aaaa-1" })) })).toEqual([]);
  });
});
