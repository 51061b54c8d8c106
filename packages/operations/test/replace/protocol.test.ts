import type { Site } from "@ovnha/cluster";
import { expect, test } from "vitest";
import { type Plan, planRecovery, planReplace, rehearseInSurvey } from "../../src/index.ts";
import type { MemberDatabaseFacts } from "../../src/survey/facts.ts";
import { certificatesIn } from "../../src/survey/protocol.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { site, surveyOf } from "../recovery/surveys.ts";
import type { State } from "../rehearse/states.ts";

/** Changes the Raft addresses of these members to `ssl:`, wherever they appear. */
function withSsl<T>(value: T, ...names: readonly string[]): T {
  const moved = site.members.filter(({ name }) => names.includes(name)).flatMap((one) => Object.values(one.addresses));
  return JSON.parse(JSON.stringify(value), (_, item) => (moved.includes(item) ? item.replace("tcp:", "ssl:") : item));
}

function surveyWith(sources: Record<string, MemberDatabaseFacts["certificates"]>): Survey {
  return surveyOf((state) => state, {
    member: (host) => {
      if (!host.reachable) return host;
      const certificates = host.name in sources ? sources[host.name] : "files";
      const databases = Object.entries(host.databases).map(([key, facts]) => [key, { ...facts, certificates }]);
      return { ...host, databases: Object.fromEntries(databases) };
    },
  });
}

const explicit = withSsl(site, "m1", "m2", "m3");
const assumed = { ...explicit, members: explicit.members.map((member) => ({ ...member, isSslAssumed: true })) };
const replace = (written: Site, { observation, hosts }: Survey) =>
  planReplace(written, observation, hosts, "m3", { accept: ["STILL_ALIVE"] });
const newAddresses = ({ steps }: Plan): string[] =>
  steps
    .flatMap((step) => step.do)
    .flatMap((action) => (action.kind === "join-cluster" || action.kind === "create-cluster" ? [action.address] : []));

test.each([
  ["an explicit ssl: address", explicit, [], "tcp tcp ssl"],
  ["the second member of a move", explicit, ["m2"], "tcp ssl ssl"],
  ["the last member of a move", explicit, ["m1", "m2"], "ssl ssl ssl"],
  ["TLS for clients only", assumed, [], "tcp tcp tcp"],
  ["a site file without tls", site, ["m1", "m2", "m3"], "ssl ssl ssl"],
  ["a move that is taken back", site, ["m3"], "tcp tcp tcp"],
])("a member joins at the address that the plan shows: %s", (_, written, moved, protocols) => {
  const plan = replace(written, withSsl(surveyWith({}), ...moved));
  expect(plan.blockers).toEqual([]);
  expect(plan.members.map(({ addresses }) => addresses.nb?.slice(0, 3)).join(" ")).toBe(protocols);
  expect(newAddresses(plan)).toEqual(Object.values(plan.members[2]?.addresses ?? {}));
});

test.each([
  ["m1", "none"],
  ["m1", undefined],
  ["m3", "none"],
  ["m3", "database"],
] as const)("a move to TLS is refused if the certificate source of %s is %s", (name, source) => {
  const [blocker] = replace(explicit, surveyWith({ [name]: source })).blockers;
  expect(blocker?.text).toContain(`server options on ${name}`);
});

test("a move to TLS stops while the first ssl: member accepts no connections", () => {
  const text = JSON.stringify(withSsl(surveyWith({}), "m2"));
  const survey = JSON.parse(text, (_, item) => (item?.direction === "out" ? { ...item, isConnected: false } : item));
  expect(replace(explicit, survey).blockers[0]?.text).toContain("cannot connect to m2");
});

test.each([
  ["a tcp: member", (state: State) => state.with("wiped", 3), ["m3"]],
  ["an ssl: member", (state: State) => state.with("wiped", 2), ["m2"]],
  ["the cluster", (state: State) => state.with("wiped", 2, 3), ["m1", "m2", "m3"]],
])("in the middle of a move, a recovery of %s changes no protocol", async (_, damage, names) => {
  const survey = withSsl(surveyOf(damage), "m2");
  const plan = await rehearseInSurvey(planRecovery(explicit, survey), explicit, survey, {
    budgetMs: Infinity,
    variationsMax: 2,
  });
  const before = withSsl(site, "m2").members.filter(({ name }) => names.includes(name));
  expect(plan.blockers).toEqual([]);
  expect(newAddresses(plan).sort()).toEqual(before.flatMap(({ addresses }) => Object.values(addresses)).sort());
});

test.each([
  ["-p /k -c /c -C /ca /db", "files"],
  ["--private-key=/k --certificate /c --bootstrap-ca-cert=/ca", "files"],
  ["--private-key=db:OVN_Northbound,SSL,private_key --certificate=/c --ca-cert=/ca", "database"],
  ["--pidfile=/p -vconsole:off --certificate=/c /db", "none"],
])("the options %s have the certificate source %s", (args, source) => {
  expect(certificatesIn(args.split(" "))).toBe(source);
});
