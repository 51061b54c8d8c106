/** Each notice appears with its fault, and none on a site that is healthy, busy or has just started. */
import { AT_MS, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { expect, test } from "vitest";
import { assess, type MemberClients, type NoticeFacts, type ServiceReading } from "../src/core.ts";
import { NOTICES, noticesOf } from "../src/notices/notices.ts";
import { needsAnotherReading } from "../src/notices/readings.ts";
import { CHANGES, FREEZE, REWRITTEN } from "./notice-samples.ts";
import { FAULTS_OF_OTHER_COMMANDS } from "./other-commands.ts";
import { cpuLine, EXPIRED, logOf, NORTH, repeatedLog } from "./two-databases.ts";

const DAY_MS = 86_400_000;
const erased = () => ({ isFromOtherNorthbound: true, datapaths: { north: 3, south: 0 } });

function factsOf(more: Partial<NoticeFacts>, cluster = new SampleCluster(3)): NoticeFacts {
  const one = cluster.observation();
  const databases = one.databases.flatMap((each) =>
    ["OVN_Northbound", "OVN_Southbound"].map((database) => ({ ...each, database })),
  );
  const judged = assess(one);
  const verdicts = databases.flatMap(({ database }) => judged.databases.map((each) => ({ ...each, database })));
  return { observation: { ...one, databases }, verdict: { ...judged, databases: verdicts }, duration: String, ...more };
}

const WELL = factsOf({});

const found = (facts: NoticeFacts): string[] => noticesOf(facts).map(({ severity, code }) => `${severity} ${code}`);

/** Three readings, one each second. */
function watched(
  of: (index: number) => Partial<MemberClients>[],
  more: (index: number) => Partial<ServiceReading> = () => ({}),
) {
  const readings = [0, 1, 2].map(
    (index): ServiceReading => ({
      atMs: AT_MS + 1_000 * index,
      members: of(index).map((one, at) => ({ member: `m${at}`, state: "standby", cutOff: [], folder: "/run", ...one })),
      north: NORTH,
      isFromOtherNorthbound: false,
      ...more(index),
    }),
  );
  return { readings };
}

const ACTIVE = { state: "active" } as const;
const STALE = "ovsdb_cs|WARN|tcp:10.0.0.1:6642: clustered database server has stale data; trying another server";
const PROBE = "reconnect|ERR|tcp:10.0.0.1:6642: no response to inactivity probe after 5 seconds, disconnecting";
const ERROR = 'ovsdb_idl|WARN|transaction error: {"details":"x","error":"constraint violation"}';
const FAILED = "ovn_northd|INFO|OVNSB commit failed, force recompute next time.";
const LOST = "ovn_northd|INFO|ovn-northd lock lost. This ovn-northd instance is now on standby.";
const CLOSED = "reconnect|INFO|tcp:10.0.0.1:6642: connection closed by peer";
const CRASH = [FAILED, "daemon_unix(monitor)|ERR|1 crashes: pid 9 died, killed (Segmentation fault), restarting"];
const PINNED = "main|WARN|controller version - 23.06 mismatch with northd version - 23.03";
const refused = (...lines: string[]): Partial<MemberClients> => ({
  cutOff: ["Southbound"],
  northdLog: logOf(0, ...lines),
});
const silent = (ticks: number): Partial<MemberClients> => ({ state: "silent", process: { pid: 9, state: "S", ticks } });
const staleOf = (late: string[]) => ({ behind: late.length, duplicate: 0, orphan: 0 });
const chassis = (late: string[]) => ({ rows: 4, stale: staleOf(late), late, awaited: [] });
const server = (more: object) => ({ servers: [{ member: "m0", database: "OVN_Southbound", ...more }], pools: [] });
const backup = (rows: number, agoMs: number) => ({ atMs: AT_MS - agoMs, rows, durableRows: rows, bytes: 1 });
const backups = (last: ReturnType<typeof backup>, ...earlier: ReturnType<typeof backup>[]) => ({
  backups: [{ database: "OVN_Northbound", ageMaxMs: DAY_MS, last, earlier }],
});
const keeper = (state: string, agoMs = 0) => ({
  keeper: { atMs: AT_MS - agoMs, state, actionsToday: 0, actionsPerDay: 3 },
});

const masterNode = (number: number) => ({ name: `m${number}`, addresses: [`10.0.0.${number}`], isReady: true });
const MASTERS = { nodeIps: ["10.0.0.1", "10.0.0.2", "10.0.0.3"], labelled: undefined, clients: [] };

const DOUBT = {
  database: "OVN_Northbound",
  clusterId: "abcd",
  answer: "unknown",
  reason: "is new",
  isUnread: true,
} as const;

const FAULTS: readonly [string, Partial<NoticeFacts>][] = [
  ["critical southbound-erased", watched(() => [ACTIVE], erased)],
  ["critical northd-down", watched(() => [{ state: "stopped" }, { state: "paused" }])],
  [
    "critical northd-stale",
    watched(
      () => [refused(STALE, "ovsdb_cs|INFO|is not cluster leader")],
      () => ({ southCfg: 1 }),
    ),
  ],
  ["warning northd-stale", watched(() => [ACTIVE, refused(STALE)])],
  ["info northd-elsewhere", watched(() => [{ state: "stopped", absentSinceMs: 1 }])],
  ["critical northd-down", watched(() => [{ state: "stopped", absentSinceMs: 3 }])],
  ["critical northd-crashes", watched(() => [{ ...ACTIVE, northdLog: logOf(0, ...CRASH, ...CRASH) }])],
  ["warning northd-crashes", watched(() => [ACTIVE, { northdLog: logOf(0, ...CRASH, ...CRASH) }])],
  ["warning northd-crashes", watched(() => [{ state: "unknown" }, { northdLog: logOf(0, ...CRASH, ...CRASH) }])],
  [
    "critical northd-down",
    {
      readings: watched(
        () => [{ state: "stopped", absentSinceMs: 1 }],
        () => ({ southCfg: 4 }),
      ).readings.slice(0, 1),
    },
  ],
  ["warning northd-loses-lock", watched(() => [{ ...ACTIVE, northdLog: logOf(0, LOST, LOST, LOST) }])],
  ["warning northd-overloaded", watched(() => [{ ...ACTIVE, northdLog: repeatedLog(cpuLine(99), 60, 6_000) }])],
  ["warning northd-cannot-take-over", watched(() => [ACTIVE, refused(EXPIRED, EXPIRED, EXPIRED)])],
  ["info northd-memory-high", watched(() => [{ ...ACTIVE, residentBytes: 6e9 }])],
  ["critical northd-hung", watched(() => [silent(7), {}])],
  ["info northd-hung", watched((index) => [silent(index), {}])],
  ["critical northd-cut-off", watched(() => [refused("ovsdb_cs|INFO|is not cluster leader")])],
  ["critical northd-cut-off", watched(() => [{ ...ACTIVE, cutOff: ["Northbound"] }, {}])],
  ["warning northd-standby", watched(() => [{}, { state: "stopped" }])],
  ["warning northd-commit-fails", watched((index) => [{ ...ACTIVE, northdLog: logOf(9 - index, ERROR, FAILED) }])],
  ["warning northd-reconnects", watched(() => [{ ...ACTIVE, northdLog: logOf(0, PROBE, PROBE, PROBE) }])],
  [
    "info northd-behind",
    watched(
      () => [],
      () => ({ southCfg: 4 }),
    ),
  ],
  [
    "warning northd-behind",
    watched(
      () => [],
      () => ({ north: { ...NORTH, nbCfg: 6, nbCfgMs: AT_MS - 70_000 } }),
    ),
  ],
  ["critical no-listener", { chassis: chassis(["a"]), limits: server({ remotes: ["punix:sb"] }) }],
  ["warning controller-blocked", watched(() => [{ ...ACTIVE, controllerLog: logOf(0, PINNED) }])],
  ["warning controller-blocked", watched(() => [{ ...ACTIVE, controllerLog: logOf(0, STALE) }])],
  [
    "warning controller-blocked",
    { ...watched(() => [{ ...ACTIVE, controllerLog: logOf(0, STALE) }]), chassis: { ...chassis([]), awaited: ["a"] } },
  ],
  ["warning port-contested", { contested: [{ port: "vm", chassis: ["a", "b"] }] }],
  ["warning chassis-stale", { chassis: chassis(["a"]) }],
  ["info chassis-stale", { chassis: { ...chassis([]), awaited: ["a"] } }],
  ["critical chassis-stale", { chassis: chassis(["a", "b", "c", "d"]) }],
  ["warning schema-mismatch", { limits: server({ schema: { served: "20.9.0", installed: "20.27.0", path: "" } }) }],
  ["warning certificate-expires", { certificates: [{ certificate: "c", expiresMs: AT_MS + 20 * DAY_MS }] }],
  ["critical certificate-expires", { certificates: [{ certificate: "c", expiresMs: AT_MS - 1 }] }],
  ["warning descriptors-low", { limits: server({ descriptors: { pid: 9, open: 1_000, limit: 1_024 } }) }],
  ["warning pool-nearly-full", { limits: { servers: [], pools: [{ name: "keys", used: 4_000, size: 4_095 }] } }],
  ["warning table-dominates", { tableSizes: { OVN_Southbound: { FDB: 100_000, Logical_Flow: 136 } } }],
  ["info table-dominates", { tableSizes: { OVN_Northbound: { ACL: 100_000, Logical_Switch: 136 } } }],
  ["warning row-rewritten", { rewritten: [{ ...REWRITTEN, isLoop: true }] }],
  ["info row-rewritten", { rewritten: [{ ...REWRITTEN, isLoop: false }] }],
  ...CHANGES,
  ["critical write-failed", { probes: [{ database: "OVN_Northbound", isCommitted: false }] }],
  ["warning write-slow", { probes: [{ database: "OVN_Northbound", isCommitted: true, latencyMs: 1_500 }] }],
  ["warning plan-unfinished", { leftovers: { plans: [{ name: "restore 0000aaaa" }], pods: [], hasRecords: true } }],
  ["critical plan-unfinished", { leftovers: { plans: [], pods: [FREEZE], hasRecords: false } }],
  ["critical content-differs", { differing: ["OVN_Northbound"] }],
  ["warning backup-stale", backups(backup(1, 2 * DAY_MS))],
  [
    "warning backup-lagging",
    { backups: backups(backup(1, 0)).backups.map((each) => ({ ...each, continuous: { lagMs: 31_000 } })) },
  ],
  [
    "warning offsite-lagging",
    {
      backups: backups(backup(1, 0)).backups.map((each) => ({
        ...each,
        offsite: [{ kind: "periodic", lagMs: 301_000 }],
      })),
    },
  ],
  ...FAULTS_OF_OTHER_COMMANDS,
  ["warning backup-shrank", backups(backup(10, 0), backup(100, DAY_MS))],
  ["critical data-replaced", { doubts: [{ ...DOUBT, answer: "no" }] }],
  ["critical data-missing", { doubts: [{ ...DOUBT, answer: "no", backupPath: "/backups/nb.db" }] }],
  ["warning identity-unknown", { doubts: [DOUBT] }],
  ["info identity-unknown", { doubts: [{ ...DOUBT, lacksKeys: true }] }],
  ["warning pods-rejected", { kubernetes: { podRejection: "exceeded quota" } }],
  [
    "warning leader-checker-unsafe",
    { kubernetes: { leaderChecker: { version: "v1.16.0", fixedIn: "v1.16.2", serversMin: 3 } } },
  ],
  ["info self-managed", { kubernetes: { isSelfManaged: true } }],
  ["info webhook-fail-closed", { kubernetes: { webhooks: ["pods.policy.invalid"] } }],
  ["info master-replacement", { kubernetes: { masters: { ...MASTERS, labelled: [1, 2, 3, 4].map(masterNode) } } }],
  [
    "warning client-addresses-stale",
    { kubernetes: { masters: { ...MASTERS, clients: [{ name: "ovs-ovn", addresses: ["10.0.0.1"] }] } } },
  ],
  ["warning drill-failed", { drill: { atMs: AT_MS, outcome: "slower", pausesMs: {} } }],
  ["warning drill-overdue", { drill: { atMs: AT_MS - 36 * DAY_MS, outcome: "passed", pausesMs: {} } }],
  ["critical keeper-needs-person", keeper("stopped")],
  ["warning keeper-proposes", keeper("proposing")],
  [
    "info keeper-set-aside",
    {
      keeper: {
        ...keeper("idle").keeper,
        setAside: [{ clusterId: "c", rows: 7, member: "m1", path: "/db", atMs: AT_MS }],
      },
    },
  ],
  ["warning keeper-silent", keeper("stopped", 400_000)],
  ["info source-unreadable", { sources: { backups: false } }],
];

test.each(FAULTS)("%s is the only notice of its fault", (name, more) => {
  expect(found(factsOf(more))).toEqual([name]);
});

test("a standby is no fault where the other members were not asked", () => {
  const facts = factsOf(watched(() => [{}]));
  const databases = facts.verdict.databases.map((each) => ({ ...each, asked: 1, answered: 1 }));
  expect(found(facts)).toEqual(["warning northd-standby"]);
  expect(found({ ...facts, verdict: { ...facts.verdict, databases } })).toEqual([]);
});

test("a healthy site outweighs the last words of a keeper that was killed", () => {
  for (const state of ["needs-person", "proposing"]) expect(found(factsOf(keeper(state, 90_000)))).toEqual([]);
});

test("every notice has a case", () => {
  expect(new Set(FAULTS.map(([name]) => name.split(" ")[1]))).toEqual(new Set(NOTICES.map(({ code }) => code)));
});

test("every notice that reads a log has a rule for a pasted one", () => {
  const logs = { path: "log", text: "", hostMs: AT_MS };
  const readers = NOTICES.filter(({ check }) => {
    let isRead = false;
    const spied = (log = logs): typeof logs => ({
      ...log,
      get text() {
        isRead = true;
        return log.text;
      },
    });
    for (const [, more] of FAULTS) {
      const readings = more.readings?.map((reading) => ({
        ...reading,
        members: reading.members.map((one) => ({
          ...one,
          northdLog: spied(one.northdLog),
          controllerLog: spied(one.controllerLog),
        })),
      }));
      check({ ...WELL, ...more, readings });
    }
    return isRead;
  });
  const without = readers.filter(({ inLog }) => inLog === undefined).map(({ code, explains }) => ({ code, explains }));
  // A paste has the finding that northd-stale explains, and northd-cut-off for a standby. No log shows an erasure.
  expect(without).toEqual([
    { code: "southbound-erased", explains: ["content-lost"] },
    { code: "northd-stale", explains: ["clients-see-stale-data"] },
    { code: "northd-cannot-take-over" },
  ]);
});

const INSTRUCTION =
  /(?:^|[.,] )(?:(?:only )?then )?(?:add|check|compare|convert|delete|enable|exempt|find|install|list|look up|raise|renew|reset|review|run|start|take|upgrade|otherwise copy) /i;

test.each(FAULTS)("%s has an instruction as its remedy", (_name, more) => {
  for (const { severity, remedy } of noticesOf(factsOf(more)))
    if (severity !== "info") expect(remedy).toMatch(INSTRUCTION);
});

test.each([
  ["ovn-match-northd-version", watched(() => [{ ...ACTIVE, controllerLog: logOf(0, PINNED) }])],
  ["`touch CERTIFICATE KEY`", { certificates: [{ certificate: "c", expiresMs: AT_MS + DAY_MS }] }],
])("a remedy names %s", (text, more) => {
  expect(noticesOf(factsOf(more))[0]?.remedy).toContain(text);
});

test.each(FAULTS)("%s leads from doctor back to doctor only to wait", (_name, more) => {
  const [forStatus, forDoctor] = [false, true].map((isForDoctor) => noticesOf(factsOf({ ...more, isForDoctor }))[0]);
  expect(forStatus?.command).not.toEqual([]);
  if (/ovnha doctor(?! --accept)/.test(`${forDoctor?.remedy} ${forDoctor?.command.join(" ")}`))
    expect(forDoctor?.remedy).toMatch(/check again in/i);
  if (forStatus?.command[1] !== "doctor") expect(forDoctor).toEqual(forStatus);
});

test.each(FAULTS.filter(([name]) => /northd-(hung|cut-off)/.test(name) && !name.startsWith("info")))(
  "%s warns that a restart of ovn-northd stops the databases",
  (_name, more) => {
    expect(noticesOf(factsOf(more))[0]?.remedy).toMatch(/can stop both databases.*`ovnha recover` after/);
  },
);

test("a conversion is advised only for a healthy cluster whose members all have the newer schema", () => {
  const advised = (installed: readonly string[], cluster = new SampleCluster(3)): string | undefined => {
    const servers = installed.map((version, index) => ({
      member: `node${index + 1}`,
      database: "OVN_Southbound",
      socket: `unix:node${index + 1}`,
      schema: { served: "2.0.0", installed: version, path: "schema" },
    }));
    const command = noticesOf(factsOf({ limits: { servers, pools: [] } }, cluster))[0]?.command;
    return command?.includes("convert") === true ? command.join(" ") : undefined;
  };
  expect(advised(["10.0.0", "10.0.0", "10.0.0"])).toBe("ovnha convert");
  expect(advised(["10.0.0", "2.0.0", "10.0.0"])).toBeUndefined();
  expect(advised(["1.0.0", "1.0.0", "1.0.0"])).toBeUndefined();
  expect(advised(["10.0.0", "10.0.0", "10.0.0"], new SampleCluster(3).kill(3))).toBeUndefined();
});

test.each<[string, Partial<NoticeFacts>]>([
  [
    "a busy site",
    watched(
      () => [ACTIVE],
      (index) => ({ north: { ...NORTH, nbCfg: 9 + index, sbCfg: 5 + index } }),
    ),
  ],
  [
    "a site without ovn-northd",
    watched(
      () => [{ state: "stopped" }],
      () => ({ north: { ...NORTH, nbCfg: 9, hadNorthd: false } }),
    ),
  ],
  [
    "an instance that connects again",
    watched((index) => [index < 2 ? refused(STALE) : { ...ACTIVE, northdLog: logOf(0, STALE) }]),
  ],
  ["an instance on a member that does not answer", watched(() => [{}, { state: "unknown" }])],
  [
    "an instance on another host that works",
    watched(
      () => [{}],
      (index) => ({ north: { ...NORTH, sbCfg: 3 + index } }),
    ),
  ],
  ["standbys that know only their own member", watched(() => [ACTIVE, refused("ovsdb_cs|INFO|is not cluster leader")])],
  [
    "a lock that is lost with each leader",
    watched(() => [{ ...ACTIVE, northdLog: logOf(0, CLOSED, LOST, CLOSED, LOST, CLOSED, LOST) }]),
  ],
  ["one crash", watched(() => [{ ...ACTIVE, northdLog: logOf(0, ...CRASH) }])],
  ["a failure that does not repeat", watched(() => [{ ...ACTIVE, northdLog: logOf(0, ERROR, FAILED) }])],
  [
    "old lines",
    watched(() => [
      { ...ACTIVE, northdLog: logOf(99_000, PROBE, PROBE, PROBE), controllerLog: logOf(99_000, PINNED, STALE) },
    ]),
  ],
  [
    "a line before every chassis followed",
    {
      ...watched(() => [{ ...ACTIVE, controllerLog: logOf(5_000, PINNED) }]),
      chassis: { ...chassis([]), allFollowedMs: AT_MS },
    },
  ],
  ["a large backup of last week", backups(backup(10, 0), backup(100, 7 * DAY_MS))],
])("%s gives no notice", (_name, more) => {
  expect(found(factsOf(more))).toEqual([]);
});

test("what follows from a database that is down is not reported again", () => {
  const consequences = FAULTS.filter(([name]) => /northd|chassis|controller|listener|write/.test(name));
  const cluster = new SampleCluster(3).kill(1).kill(2);
  cluster.at(3).change(() => ({ role: "candidate", leader: "unknown" }));
  for (const [name, more] of consequences) expect(found(factsOf(more, cluster)), name).toEqual([]);
});

test("ovn-northd gets time to find a new leader", () => {
  const cluster = new SampleCluster(3);
  for (const index of [1, 2, 3]) cluster.at(index).change(() => ({ electionWon: { agoMs: 4_000 } }));
  expect(
    found(
      factsOf(
        watched(() => [refused("ovsdb_cs|INFO|is not cluster leader")]),
        cluster,
      ),
    ),
  ).toEqual(["info northd-cut-off"]);
});

test("a healthy site needs one reading, and a fault three", () => {
  const needs = (one: Partial<MemberClients>, count: number): boolean =>
    needsAnotherReading(factsOf({}), watched(() => [one]).readings.slice(0, count));
  expect([needs(ACTIVE, 1), needs({}, 1), needs({}, 2), needs({}, 3)]).toEqual([false, true, true, false]);
  expect(needs({ ...ACTIVE, northdLog: logOf(0, ...Array<string>(100).fill(FAILED)) }, 1)).toBe(true);
});

test("no advice starts or resumes ovn-northd without a survey of the files", () => {
  const command = (state: "stopped" | "paused", cluster?: SampleCluster): unknown =>
    noticesOf(factsOf({ ...watched(() => [{ state }]), isInPods: true }, cluster))[0]?.command;
  expect(command("stopped")).toEqual(["ovnha", "restart", "m0"]);
  expect(command("paused")).toEqual(["ovnha", "recover"]);
  expect(command("stopped", new SampleCluster(3).kill(3))).toEqual(["ovnha", "recover"]);
});

test.each([
  ["periodic", "ovnha backup take"],
  ["continuous", "ovnha doctor"],
] as const)("a failing %s upload leads to %s", (kind, command) => {
  const offsite = [{ kind, lagMs: 1, error: "no keys" }];
  const failing = backups(backup(1, 0)).backups.map((each) => ({ ...each, offsite }));
  expect(noticesOf(factsOf({ backups: failing }))[0]?.command.join(" ")).toBe(command);
});
