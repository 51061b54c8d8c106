/** The answer of the protection check, for one change at a time to a protected site. */
import { type RemoteCatalogue, type UploadLag, VERSION } from "@ovnha/backup/internal";
import { parseSite } from "@ovnha/cluster/internal";
import { expect, test } from "vitest";
import type { LastDecision } from "../../src/memory/formats.ts";
import { evaluateProtection } from "../../src/protect/check/evaluate.ts";
import {
  type CheckFacts,
  failing,
  type Installation,
  type ServiceFiles,
  unknown,
  working,
} from "../../src/protect/check/facts.ts";

type Entry = RemoteCatalogue["entries"][number];
type Change = {
  /** The only member whose disk the keeper has seen. */
  readonly seen?: string;
  readonly may?: string;
  readonly periodic?: Partial<Entry>;
  readonly stream?: Partial<Entry>;
  readonly upload?: Partial<UploadLag>;
  readonly periodicUpload?: Partial<UploadLag>;
  readonly files?: Partial<ServiceFiles>;
  readonly decision?: Partial<LastDecision> | null;
  readonly installation?: Partial<Installation>;
  readonly facts?: Partial<CheckFacts>;
};

const database = "OVN_Northbound";
const DISK = { type: "ext4", sizeBytes: 1e9, isRoot: false };
const nowMs = 1e12;
const ago = (seconds: number): number => nowMs - seconds * 1_000;

function evaluate({ may = "heal", ...change }: Change): ReturnType<typeof evaluateProtection> {
  const text = `members: [{ name: m1, address: 192.0.2.1 }]\nbackups: /b\noffsite: s3://ovn/a\nkeeper: { may: [${may}] }`;
  const common = {
    database,
    path: "",
    clusterId: "a",
    globalRow: "g",
    index: 1,
    electionTimerMs: 1,
    trust: "verified",
  } as const;
  const covered = [
    { fromMs: ago(600), toMs: ago(500) },
    { fromMs: ago(400), toMs: ago(2) },
  ];
  const entries: Entry[] = [
    { ...common, kind: "periodic", startMs: ago(900), endMs: ago(900), covered: [], ...change.periodic },
    { ...common, kind: "continuous", startMs: ago(600), endMs: ago(2), covered, ...change.stream },
  ];
  const uploads: UploadLag[] = [
    { kind: "continuous", database, lagMs: 5_000, hasUploaded: true, ...change.upload },
    { kind: "periodic", database, lagMs: 0, hasUploaded: true, readBack: { ok: true }, ...change.periodicUpload },
  ];
  const installation: Installation = {
    host: "h",
    isOnMember: false,
    services: { keeper: working(), backups: working(), "continuous-backup": working() },
    files: {
      nowMs,
      site: parseSite(text, "site.yaml"),
      stateFolder: "/state",
      decision:
        change.decision === null
          ? undefined
          : {
              atMs: ago(5),
              state: "idle",
              text: "",
              actionsToday: 0,
              actionsPerDay: 6,
              version: VERSION,
              ...change.decision,
            },
      volumes: Object.fromEntries([database, "OVN_Southbound"].map((name) => [`${name} ${change.seen ?? "m1"}`, DISK])),
      known: { [database]: { clusterId: "a" } },
      catalogue: { nowMs, entries, uploads },
      ...change.files,
    },
    ...change.installation,
  };
  const clusters = [{ database, clusterId: "a" }];
  const others = { "disk-guards": working() };
  return evaluateProtection({ installations: [installation], others, clusters, actions: [], ...change.facts });
}

const FOREIGN = { clusterId: "b", globalRow: "other" };
const NEVER_TRIED = { hasUploaded: false, lagMs: 420_000 };
const UNREAD = new Error("unread");
const ALL = "keeper backups continuous-backup offsite";

test("the figures come from the running cluster's backups, and a gap ends the point-in-time history", () => {
  expect(evaluate({}).backups).toMatchObject({ lossMs: 2_000, historyMs: 900_000, pointInTimeMs: 400_000 });
  expect(evaluate({ stream: FOREIGN }).backups).toMatchObject({ lossMs: 900_000, pointInTimeMs: undefined });
});

test.each<[string, Partial<CheckFacts>]>([
  ["none", { clusters: [{ database, clusterId: "c" }] }],
  ["unknown", { clusters: UNREAD }],
])("the stored backups are reported if those of the running clusters are %s", (backups, facts) => {
  const storedBackups = [{ host: "h", database, historyMs: 900_000, ageMs: 2_000 }];
  expect(evaluate({ facts })).toMatchObject({ backups, storedBackups });
  const doubted = { ...FOREIGN, trust: "doubtful", startMs: ago(1), endMs: ago(1) } as const;
  expect(evaluate({ facts, periodic: doubted }).storedBackups).toMatchObject([{ historyMs: 600_000, ageMs: 2_000 }]);
});

test("a manual backup alone is no protection", () => {
  const { state, parts } = evaluate({ stream: FOREIGN, decision: null, installation: { services: {} } });
  expect([state, parts.find(({ name }) => name === "backups")?.state]).toEqual(["unknown", "not-found"]);
});

test.each<[string, Change, string, string, boolean | undefined]>([
  ["no change", {}, "protected", "", true],
  ["a keeper that only proposes", { may: "" }, "partial", "", false],
  ["an open admission", { facts: { admission: "an operator has admitted a bootstrap" } }, "unprotected", "", false],
  ["no disk guard", { facts: { others: {} } }, "partial", "", false],
  ["no disk guard, but containment", { may: "heal, contain", facts: { others: {} } }, "partial", "", true],
  [
    "an unverified disk guard",
    { facts: { others: { "disk-guards": unknown("") } } },
    "unknown",
    "disk-guards",
    undefined,
  ],
  ["a broken disk guard", { facts: { others: { "disk-guards": failing("") } } }, "unprotected", "disk-guards", false],
  ["a backup from before a rebuild", { periodic: { clusterId: "b" } }, "protected", "", true],
  ["another site's backup", { periodic: FOREIGN }, "unprotected", "backups", true],
  ["a damaged backup", { periodic: { trust: "damaged" } }, "unprotected", "backups", true],
  ["a backup that has lost rows", { periodic: { trust: "unverified" } }, "unprotected", "backups", true],
  ["a disconnected member's backup", { periodic: { trust: "stale" } }, "unprotected", "backups", true],
  ["only an emergency backup", { periodic: { kind: "emergency" } }, "unprotected", "backups", true],
  ["an old backup", { periodic: { endMs: ago(27 * 3_600) } }, "unprotected", "backups", true],
  ["a lag", { stream: { endMs: ago(31) } }, "unprotected", "continuous-backup offsite", false],
  ["a date in the future", { stream: { endMs: ago(-600) } }, "unprotected", "continuous-backup offsite", false],
  ["a failed upload", { upload: { error: "denied" } }, "unprotected", "offsite", true],
  ["no upload yet", { upload: { hasUploaded: false } }, "unknown", "offsite", true],
  [
    "a bucket that was just added",
    { upload: NEVER_TRIED, files: { siteModifiedMs: ago(60) } },
    "unknown",
    "offsite",
    true,
  ],
  [
    "a bucket that stays unused",
    { upload: NEVER_TRIED, files: { siteModifiedMs: ago(400) } },
    "unprotected",
    "offsite",
    true,
  ],
  [
    "keys that cannot read",
    { periodicUpload: { readBack: { ok: false, error: "denied" } } },
    "unprotected",
    "offsite",
    true,
  ],
  ["an upload by version 0.4.0", { periodicUpload: { readBack: undefined } }, "unknown", "offsite", true],
  ["a starting keeper", { decision: null }, "unknown", "keeper", undefined],
  ["a restarting keeper", { decision: { hasExited: true } }, "unknown", "keeper", undefined],
  ["a member that the keeper has not seen yet", { seen: "m0" }, "unknown", "", undefined],
  ["a hung keeper", { decision: { atMs: ago(301) } }, "unprotected", "keeper", false],
  ["an alert", { decision: { state: "needs-person" } }, "unprotected", "keeper", false],
  ["rejected helper pods", { decision: { podRejection: "Denied." } }, "unprotected", "keeper", false],
  ["the daily limit", { decision: { actionsToday: 6 } }, "unprotected", "", false],
  [
    "a failed rebuild today",
    { facts: { actions: [{ key: "rebuild", outcome: "failed", ageMs: 1 }] } },
    "unprotected",
    "",
    false,
  ],
  ["saved state in RAM", { installation: { inRam: { keeper: failing("RAM") } } }, "unprotected", "keeper", false],
  [
    "backups in RAM",
    { installation: { inRam: { backups: failing("RAM") } } },
    "unprotected",
    "backups continuous-backup",
    false,
  ],
  ["a missing Role", { installation: { denial: "no" } }, "unprotected", "", false],
  ["a replaced cluster", { facts: { clusters: [{ database, clusterId: "c" }] } }, "unprotected", ALL, false],
  ["unread actions", { facts: { actions: UNREAD } }, "unknown", "", undefined],
  ["unread clusters", { facts: { clusters: UNREAD } }, "unknown", ALL, undefined],
  ["unread files", { installation: { files: UNREAD } }, "unknown", ALL, undefined],
  ["nothing set up", { facts: { installations: [] } }, "unprotected", "", false],
])("%s", (_about, change, ...expected) => {
  const { state, parts, repair } = evaluate(change);
  const faulty = parts
    .filter((part) => part.state !== "working" && part.state !== "not-set-up")
    .map(({ name }) => name);
  expect([state, faulty.join(" "), repair.wouldRestore]).toEqual(expected);
});

test("a full disk is named as the cause of a stalled continuous backup", () => {
  const textWith = (freeBytes: number): string | undefined =>
    evaluate({ stream: { endMs: ago(60) }, files: { freeBytes } }).parts.find(({ state }) => state === "failing")?.text;
  expect(textWith(2 ** 20)).toContain("only 1 MiB free");
  expect(textWith(2 ** 30)).toContain("Check the log");
});

test("the pause after a failed restore has an end, unless something else blocks the keeper too", () => {
  const facts = { actions: [{ key: "rebuild", outcome: "failed", ageMs: 3_600_000 }] } as const;
  expect(evaluate({ facts }).repair.blockedForMs).toBe(23 * 3_600_000);
  expect(evaluate({ facts, installation: { denial: "no" } }).repair.blockedForMs).toBeUndefined();
});

function failedDelivery(receiver: "webhook" | "alertmanager"): Partial<LastDecision> {
  return { failedDeliveries: [{ receiver, sinceMs: ago(60), text: "cannot send" }] };
}

const LOCAL_SITE = parseSite(
  "members: [{ name: m1, address: 192.0.2.1 }]\nbackups: /b\nkeeper: { may: [heal], webhook: 'https://hooks.invalid' }",
  "site.yaml",
);

test("undelivered alerts fail the check", () => {
  const { state, warnings } = evaluate({ files: { site: LOCAL_SITE }, decision: failedDelivery("webhook") });
  expect([state, warnings?.map(({ code }) => code)]).toEqual(["unprotected", ["alerts-undelivered"]]);
});

test.each<[string[], Change]>([
  [[], { files: { site: LOCAL_SITE }, decision: failedDelivery("alertmanager") }],
  [[], { files: { site: LOCAL_SITE } }],
  [["backups-on-member"], { files: { site: LOCAL_SITE }, installation: { isOnMember: true } }],
  [["no-alerts"], { installation: { isOnMember: true } }],
  [["no-alerts", "older-version"], { decision: { version: undefined } }],
  [["no-alerts"], { decision: { version: "0.100.0" } }],
])("a protected site has the warnings %j", (codes, change) => {
  const { state, warnings } = evaluate(change);
  expect([state, warnings?.map(({ code }) => code)]).toEqual(["protected", codes]);
});
