import { findProfile, type Site } from "@ovnha/cluster/internal/core";
import { expect, test } from "vitest";
import { planRestore, type RestorePlan } from "../../src/index.ts";
import { checkPlan } from "../../src/plan/schema.ts";
import type { MemberDatabaseFacts, RestoreFacts, SourceFacts } from "../../src/survey/facts.ts";
import { CID, DOWN, makeFacts, makeSite, SOURCE, sidOf } from "../support/scene.ts";

const BARE: SourceFacts = { ...SOURCE, cid: undefined, index: undefined, addresses: undefined };
const SOURCES = { bare: BARE, standalone: { ...BARE, isFromStandalone: true }, cluster: SOURCE };
const WIPED = { ...DOWN, file: undefined, fileSid: undefined, fileCid: undefined, fileDatabase: undefined };

type File = "none" | "standalone" | "clustered";
type Platform = "hosts" | "cluster" | "standalone";

function fileOf(file: File, fileDatabase: string): MemberDatabaseFacts {
  if (file === "none") return WIPED;
  const ids = file === "clustered" && { fileSid: sidOf("n1"), fileCid: CID };
  return { ...WIPED, file: DOWN.file, fileDatabase, ...ids };
}

/** Returns a site with one member. On Kube-OVN, `platform` is what its start script creates on an empty disk. */
function siteOf(platform: Platform): Site {
  const site = makeSite(platform === "hosts" ? undefined : findProfile("kube-ovn"));
  const members = site.members.slice(0, 1);
  if (platform === "hosts") return { ...site, members };
  const masters = { nodeIps: ["10.0.0.1"], labelled: undefined, clients: [], onEmptyDisk: platform };
  const state = { held: [], isFrozen: false, unlabelled: [], scaleUp: [], scaleUpController: [], masters };
  return { ...site, members, platform: state };
}

function factsOf(nb: File, sb: File, source: SourceFacts): RestoreFacts {
  const databases = { nb: fileOf(nb, "OVN_Northbound"), sb: fileOf(sb, "OVN_Southbound") };
  const members = [{ name: "n1", where: "ssh n1", reachable: true, missingTools: [], databases } as const];
  return { ...makeFacts(undefined, [source]), members };
}

const createsCluster = ({ steps }: RestorePlan): boolean => steps.some(({ id }) => id === "create.nb");

test.each<[Platform, File, File, keyof typeof SOURCES, "standalone" | "clustered"]>([
  ["hosts", "standalone", "standalone", "cluster", "standalone"],
  ["hosts", "clustered", "standalone", "standalone", "clustered"],
  ["hosts", "none", "standalone", "cluster", "standalone"],
  ["hosts", "none", "clustered", "standalone", "clustered"],
  ["hosts", "none", "none", "standalone", "standalone"],
  ["hosts", "none", "none", "bare", "standalone"],
  ["hosts", "none", "none", "cluster", "clustered"],
  ["standalone", "clustered", "standalone", "cluster", "standalone"],
  ["standalone", "standalone", "clustered", "standalone", "clustered"],
  ["standalone", "none", "none", "cluster", "standalone"],
  ["cluster", "none", "none", "bare", "clustered"],
])("one member (%s) with the files %s and %s, and a %s source, ends %s", (platform, nb, sb, source, model) => {
  const plan = planRestore(siteOf(platform), factsOf(nb, sb, SOURCES[source]));
  expect(createsCluster(plan)).toBe(model === "clustered");
  expect(plan.standalone).toEqual(model === "standalone" ? ["OVN_Northbound"] : undefined);
  expect(plan.clients).toEqual([]);
  expect(checkPlan(JSON.parse(JSON.stringify(plan)))).toBeTypeOf("object");
});

test("a known cluster of one member stays a cluster after a wipe", () => {
  const options = { clusterIds: { OVN_Northbound: CID } };
  expect(createsCluster(planRestore(siteOf("standalone"), factsOf("none", "none", BARE), options))).toBe(true);
});

test("with a new Southbound, a clustered single master gets a clustered file, so that its script creates a cluster", () => {
  const plan = planRestore(siteOf("standalone"), factsOf("clustered", "clustered", SOURCE), {
    rebuildSouthbound: true,
  });
  expect(plan.blockers).toEqual([]);
  expect(createsCluster(plan)).toBe(true);
  expect(plan.steps.find(({ id }) => id === "verify.sb")?.after).toMatchObject([{ cid: undefined }]);
  expect(plan.clients).not.toEqual([]);
});

test("a newer schema is refused for a standalone database, whose start script would downgrade it", () => {
  const plan = planRestore(siteOf("hosts"), factsOf("none", "none", { ...BARE, schemaVersion: "99.0.0" }));
  expect(plan.blockers.map(({ code }) => code)).toEqual(["SCHEMA_NEW"]);
});

test.each<[string, Partial<SourceFacts>, Record<string, number>, string[]]>([
  [
    "a copy of the stopped server's file",
    { kind: "standalone file", sizeBytes: DOWN.file?.sizeBytes ?? 0 },
    { ACL: 1 },
    [],
  ],
  ["an outdated copy", { kind: "standalone file", sizeBytes: 1 }, { ACL: 1 }, ["NOT_CLUSTERED"]],
  ["a backup", { isFromStandalone: true }, { ACL: 1 }, ["NOT_CLUSTERED"]],
  ["a backup, on a new installation", { isFromStandalone: true }, {}, []],
])("three members with standalone files, and %s", (_what, change, rows, codes) => {
  const facts = makeFacts(() => fileOf("standalone", "OVN_Northbound"), [{ ...BARE, ...change }]);
  const references = [{ database: "nb", member: "n1", what: "n1's file", rows } as const];
  const plan = planRestore(makeSite(), { ...facts, references }, { accept: ["SOURCE_BEHIND"] });
  expect(plan.blockers.map(({ code }) => code)).toEqual(codes);
  expect(createsCluster(plan)).toBe(true);
});
