import type { Site } from "@ovnha/cluster";
import { parseSite } from "@ovnha/cluster/internal";
import type { MemberObservation } from "@ovnha/cluster/core";
import { diskOf, layoutOf, viewDatabase } from "@ovnha/cluster/internal/core";
import { expect, test } from "vitest";
import { planKick, planLeave, planRecovery, planReplace, planRestart, planRestore } from "../../src/index.ts";
import { siteRecordUpdates } from "../../src/memory/member-updates.ts";
import { decide } from "../../src/planners/recover/decide.ts";
import { planTakeBack } from "../../src/planners/recover/take-back.ts";
import { findRelays, quorumMembers, trackSite } from "../../src/survey/relays.ts";
import type { Survey } from "../../src/survey/survey.ts";
import { addressOf, CLUSTER, OTHER, SB } from "../rehearse/states.ts";
import { NEXT, record, remembers, rivals, site, spares, surveyOf } from "./surveys.ts";

/** Adds a Southbound server whose host cannot be reached. */
function withEntry(entry: object, survey: Survey): [Site, Survey] {
  const { members } = parseSite(JSON.stringify({ members: [{ name: "r1", ssh: "r1", nb: false, ...entry }] }), "site");
  const silent = { ok: false, error: { code: "TIMEOUT", message: "no answer" } };
  const asked = { address: members[0]?.addresses.sb, isRelay: members[0]?.relays?.includes("sb") };
  const seen = { member: "r1", asked, server: silent, status: silent } as unknown as MemberObservation;
  const { observation, hosts } = survey;
  const databases = observation.databases.map((one) =>
    one.database === SB ? { ...one, members: [...one.members, seen] } : one,
  );
  const host = { name: "r1", where: "r1", reachable: false, reason: "no answer" } as const;
  return [
    { ...site, members: [...site.members, ...members] },
    { observation: { ...observation, databases }, hosts: { ...hosts, members: [...hosts.members, host] } },
  ];
}

const twoWiped = surveyOf((state) => state.with("wiped", 2, 3));
const RELAYS = [
  ["a marked relay", { address: "10.0.0.9", sb: { relay: true } }],
  ["an entry without a Raft address", { sb: "tcp:10.0.0.9:6642" }],
  ["an entry without Northbound", { address: "10.0.0.9" }],
] as const;

test.each(RELAYS)("%s changes no rebuild, and counts for no majority", (_, entry) => {
  const [withRelay, survey] = withEntry(entry, twoWiped);
  const { steps } = planRecovery(site, twoWiped);
  expect(planRecovery(withRelay, survey)).toMatchObject({ steps, blockers: [], questions: [] });
  expect(decide(withRelay, survey.observation, survey).map(({ servers }) => servers.length)).toEqual([3, 3]);
  expect(quorumMembers(withRelay)).toEqual(site.members);
});

test.each(RELAYS)("%s changes no restore of three wiped members", (_, entry) => {
  const lost = surveyOf((state) => state.with("wiped", 1, 2, 3), { hosts: { sources: spares({}) } });
  const [withRelay, survey] = withEntry(entry, lost);
  const relays = findRelays(withRelay, survey.observation, survey);
  const { steps, blockers } = planRestore(site, lost.hosts);
  expect(planRestore(withRelay, { ...survey.hosts, relays })).toMatchObject({ steps, blockers });
});

test.each(RELAYS)("%s changes no replacement", (_, entry) => {
  const oneWiped = surveyOf((state) => state.with("wiped", 3));
  const [withRelay, { observation, hosts }] = withEntry(entry, oneWiped);
  const { steps, blockers } = planReplace(site, oneWiped.observation, oneWiped.hosts, "m3");
  expect(planReplace(withRelay, observation, hosts, "m3")).toMatchObject({ steps, blockers });
});

test.each(RELAYS)("%s does not keep the saved state from learning the cluster", (_, entry) => {
  const [withRelay, { observation }] = withEntry(
    entry,
    surveyOf((state) => state),
  );
  expect(trackSite(withRelay, undefined, observation).history.databases[SB]?.clusterId).toBe(CLUSTER);
});

test("an entry that may be a Raft member is not taken for a relay", () => {
  const [withRelay, survey] = withEntry({ address: "10.0.0.9" }, twoWiped);
  const { observation } = survey;
  expect(findRelays(withRelay, observation, survey)).toHaveLength(1);
  expect(findRelays({ ...withRelay, expected: { members: 4 } }, observation, survey)).toEqual([]);
  expect(findRelays(withRelay, observation, { ...survey, joining: ["r1"] })).toEqual([]);
  // The configuration now has an address that no entry accounts for.
  const members = withRelay.members.map((one) =>
    one.name === "m3" ? { ...one, addresses: { sb: addressOf(7, SB) } } : one,
  );
  expect(findRelays({ ...withRelay, members }, observation, survey)).toEqual([]);
});

test("a relay cannot have a Raft address", () => {
  expect(() => withEntry({ sb: { relay: true, address: "tcp:10.0.0.9:6644" } }, twoWiped)).toThrow("no Raft address");
});

test("Northbound is not restored first while a relay could serve an empty Southbound", () => {
  const known = { ...rivals(), history: remembers(CLUSTER), backups: spares({}) };
  const blockersOf = (lost: Survey) => {
    const [withRelay, survey] = withEntry(RELAYS[0][1], lost);
    return planRecovery(withRelay, { ...lost, ...survey }, { northboundFirst: true }).blockers.map(({ code }) => code);
  };
  expect(blockersOf(surveyOf((state) => state.cluster(OTHER, [1, 2, 3]), known))).toEqual(["SECOND_CLUSTER"]);
  expect(blockersOf(surveyOf((state) => state.with("wiped", 1, 2, 3), known))).toEqual([]);
});

test("a rolling restart leaves a relay out", () => {
  const [withRelay, { observation }] = withEntry(
    RELAYS[0][1],
    surveyOf((state) => state),
  );
  expect(
    planRestart(withRelay, observation)
      .order.map(({ member }) => member)
      .sort(),
  ).toEqual(["m1", "m2", "m3"]);
});

test("a relay does not block an undo from another machine", () => {
  const placed = record("placed");
  const rebuilt = surveyOf((state) => state.cluster(NEXT, [1, 2, 3]), { hosts: { records: [placed] } });
  const { steps, blockers } = planTakeBack(site, rebuilt, placed, true);
  expect(planTakeBack(...withEntry(RELAYS[0][1], rebuilt), placed, true)).toMatchObject({ steps, blockers });
});

test("a site whose members are all wiped is not taken for one that lists only relays", () => {
  const [, { observation }] = withEntry(
    RELAYS[0][1],
    surveyOf((state) => state.with("wiped", 1, 2, 3)),
  );
  expect(observation.databases.map((seen) => layoutOf(viewDatabase(seen)).kind)).toEqual(["unknown", "unknown"]);
});

test("a relay does not keep the keeper's outage record on a healthy site", () => {
  const [, { observation }] = withEntry(
    RELAYS[0][1],
    surveyOf((state) => state),
  );
  const seen = structuredClone(observation.databases.find(({ database }) => database === SB)!);
  Object.assign(diskOf(seen.members[0]!)!, { freeBytes: 1e9, identity: { site: { clusterId: CLUSTER, others: [] } } });
  expect(siteRecordUpdates(seen, { clusterId: CLUSTER }, undefined)).toMatchObject([
    { member: "m1", record: undefined },
  ]);
});

test("kick, leave, replace and restart refuse a relay for that reason alone", () => {
  const [withRelay, { observation, hosts }] = withEntry(
    RELAYS[0][1],
    surveyOf((state) => state),
  );
  const plans = [
    planKick(withRelay, observation, "r1", { database: SB }),
    planLeave(withRelay, observation, "r1", { database: SB }),
    planReplace(withRelay, observation, hosts, "r1"),
    planRestart(withRelay, observation, { members: ["r1"] }),
  ];
  for (const { blockers } of plans) expect(blockers.map(({ code }) => code)).toEqual(["NOT_CLUSTERED"]);
});

test("--northbound-first is offered only where relays do not block it", () => {
  const known = { ...rivals(), history: remembers(CLUSTER), backups: spares({}) };
  const offers = (lost: Survey) => {
    const [withRelay, survey] = withEntry(RELAYS[0][1], lost);
    return planRecovery(withRelay, { ...lost, ...survey }).losses.some((loss) => loss.includes("--northbound-first"));
  };
  expect(offers(surveyOf((state) => state.cluster(OTHER, [1, 2, 3]), known))).toBe(false);
  expect(offers(surveyOf((state) => state.with("wiped", 1, 2, 3), known))).toBe(true);
});
