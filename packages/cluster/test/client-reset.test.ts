/** A chassis keeps its flows only while it rejects an empty database, so no advice may reset it onto one. */
import { SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import type { MemberClients } from "../src/core.ts";
import { FINDINGS } from "../src/findings/index.ts";
import { NOTICES, noticesOf } from "../src/notices/notices.ts";
import { RESET_PRECONDITION } from "../src/findings/client-reset.ts";
import { diagnose } from "../src/notices/diagnose.ts";
import { needsDatapaths } from "../src/notices/readings.ts";
import { adviceIn } from "./paste/samples.ts";
import { logOf, siteFacts } from "./two-databases.ts";

const STALE = logOf(
  0,
  "ovsdb_cs|WARN|tcp:10.0.0.1:6642: clustered database server has stale data; trying another server",
);
const CHASSIS: Partial<MemberClients> = { state: "active", controllerLog: STALE };
const NORTHD: Partial<MemberClients> = { cutOff: ["Southbound"], northdLog: STALE };
const EMPTY = { north: 0, south: 0 };
const OFFER = /cluster-state-reset|ovnha recover/;

test.each<[string, Partial<MemberClients>[], number, number, boolean]>([
  ["controller-blocked", [CHASSIS], 0, 0, false],
  ["controller-blocked", [CHASSIS], 0, 9, false],
  ["controller-blocked", [CHASSIS], 9, 0, false],
  ["controller-blocked", [CHASSIS], 9, 9, true],
  ["northd-stale", [NORTHD], 0, 9, false],
  ["northd-stale", [{ state: "active" }, NORTHD], 0, 0, false],
  ["northd-stale", [NORTHD], 9, 0, true],
])("%s offers a reset only onto a filled database (case %#)", (code, clients, north, south, isOffered) => {
  const facts = siteFacts(clients, { datapaths: { north, south } });
  const [notice] = noticesOf(facts);
  expect([notice?.code, OFFER.test(`${notice?.remedy} ${notice?.command.join(" ")}`)]).toEqual([code, isOffered]);
  expect(facts.readings?.every((reading) => needsDatapaths(facts, reading))).toBe(true);
});

test("no recovery resets ovn-northd onto an empty Northbound", () => {
  const notices = noticesOf(siteFacts([NORTHD], { datapaths: EMPTY }));
  expect(notices).toMatchObject([{ isRecoverable: undefined, excludes: ["northd-stale"] }]);
});

test("nothing is counted on a healthy site", () => {
  const facts = siteFacts([{ state: "active" }, {}]);
  expect(facts.readings?.some((reading) => needsDatapaths(facts, reading))).toBe(false);
});

test("the finding about stale data offers no reset while the database is empty", () => {
  const cluster = new SampleCluster(3);
  cluster.at(1).otherLogText = STALE?.text ?? "";
  const [finding] = diagnose(siteFacts([], {}, cluster).verdict, [], false, EMPTY).verdict.databases[0]?.findings ?? [];
  expect(finding).toMatchObject({ code: "clients-see-stale-data", remedy: { text: expect.not.stringMatching(OFFER) } });
});

test("all fixed advice that offers a reset has its precondition", () => {
  const texts = [...Object.values(FINDINGS).map(({ remedy }) => remedy.text), ...NOTICES.map(({ remedy }) => remedy)];
  for (const text of [...texts.filter((each) => each.includes("cluster-state-reset")), adviceIn(STALE?.text ?? "")])
    expect(text.toLowerCase()).toContain(RESET_PRECONDITION.toLowerCase());
});
