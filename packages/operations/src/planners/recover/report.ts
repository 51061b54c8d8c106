/** Describes the state of one database for the operator, once its outcome is chosen. */
import type { Severity } from "@ovnha/cluster/core";
import { weightOf } from "@ovnha/cluster/internal/core";
import { adviceWithout, advised, renderAdvice } from "@ovnha/cluster/internal";
import { NO_REPORT, type Outcome, type Question, type Report } from "../../steps/decision.ts";
import { clustersOf } from "../../survey/clusters.ts";
import { namesOf, STANDALONE } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { CONVERT_TO_CLUSTER, whyNoCluster } from "../../survey/unclustered.ts";
import { comparisonOf } from "./comparison.ts";
import { type Diagnosis, isUnidentified } from "./diagnosis.ts";
import { describeBlocked } from "./guarded-start.ts";
import { unusedFiles } from "./unused-files.ts";
import { aboutMembers, manualRemedy, type MemberRepair } from "./repair.ts";
import { askAboutUnlistedLeader, findStaleIds } from "./stale-ids.ts";

export function reportOf(diagnosis: Diagnosis, outcome: Outcome): Report {
  const comparison = comparisonOf(diagnosis);
  if (outcome.kind !== "healthy" && outcome.kind !== "not-clustered")
    return {
      ...NO_REPORT,
      comparison,
      problems: problemsOf(diagnosis, outcome),
      warnings: outcome.kind === "repair" || outcome.kind === "rebuild" ? unusedFiles(diagnosis) : [],
    };
  return {
    problems: [],
    comparison,
    clientOutages: findingsOf(diagnosis, "critical", (code) => code === "client-port-silent"),
    warnings: [
      ...(outcome.kind === "healthy" ? [] : [skipped(diagnosis)]),
      ...unusedFiles(diagnosis),
      ...findingsOf(diagnosis, "warning"),
    ],
  };
}

/** Returns the critical findings of a database whose members need no repair. */
export function criticalFindings(situation: Situation): Question[] {
  const isAnswered = situation.options.kept?.[situation.key] !== undefined;
  const isLeftOut = (code: string): boolean => code === "client-port-silent" || (isAnswered && code === "content-lost");
  return findingsOf(situation, "critical", (code) => !isLeftOut(code));
}

function skipped({ judged, database }: Situation): Question {
  const text = `${whyNoCluster(judged) ?? `${database} is not a cluster`}, so the recovery skips it`;
  return { code: "NOT_CLUSTERED", text, remedy: CONVERT_TO_CLUSTER };
}

function problemsOf(diagnosis: Diagnosis, outcome: Outcome): string[] {
  const { leader, repairs, hasSecondCluster } = diagnosis;
  if (isUnidentified(diagnosis))
    return hasOnlyStandalone(diagnosis)
      ? ["the database is standalone, not a cluster"]
      : ["cannot determine which cluster holds your data"];
  if (!hasSecondCluster && askAboutUnlistedLeader(diagnosis) !== undefined)
    return ["the leader is not a member of the site", ...memberProblems(repairs)];
  const staleIds = outcome.kind === "repair" ? findStaleIds(diagnosis).removable : [];
  return [
    ...(leader === undefined ? [outageOf(diagnosis)] : []),
    ...memberProblems(repairs),
    ...describeBlocked(diagnosis),
    ...crashesOf(diagnosis, repairs),
    ...(staleIds.length === 0
      ? []
      : [
          `stale server ${staleIds.length === 1 ? "ID" : "IDs"}: ${staleIds.map(({ id }) => id.slice(0, 4)).join(", ")}`,
        ]),
  ];
}

/** Returns what is wrong although all members are in the cluster, such as deleted rows or a slow disk. */
function findingsOf(
  { judged }: Situation,
  severity: Severity,
  isWanted: (code: string) => boolean = () => true,
): Question[] {
  return judged.verdict.findings
    .filter((finding) => weightOf(finding) === severity && isWanted(finding.code))
    .map((finding) => ({
      code: "NOT_HEALTHY",
      ...aboutMembers(finding.members, finding.title),
      ...advised(manualRemedy(finding)),
    }));
}

function outageOf({ key, servers, clusterId, options }: Situation): string {
  if (servers.some(({ state }) => state === "unknown")) return "no leader found";
  if (clusterId !== undefined && clustersOf(servers).has(clusterId)) return "no quorum";
  if (clusterId === undefined && servers.some(({ isJoining }) => isJoining)) return "no cluster to join";
  const isAside = options.setAside?.some(({ database, cid }) => database === key && cid === clusterId) === true;
  return isAside ? "database files were moved away" : "data lost";
}

/** Returns one line for each problem, such as `m1, m2: no file`. */
function memberProblems(repairs: readonly MemberRepair[]): string[] {
  const faulty = repairs.filter((repair) => repair.kind !== "healthy");
  return [...new Set(faulty.map(({ problem }) => problem))].map(
    (problem) =>
      `${namesOf(faulty.filter((repair) => repair.problem === problem).map(({ server }) => server))}: ${problem}`,
  );
}

/** The start is planned in spite of the log, because the log does not show whether the cause was removed since. */
function crashesOf({ judged }: Situation, repairs: readonly MemberRepair[]): string[] {
  const started = repairs.flatMap(({ kind, server }) => (kind === "start" ? server.name : []));
  const crashes = judged.verdict.findings.filter(
    ({ code, members: [member = ""] }) => ["server-crashed", "crash-loop"].includes(code) && started.includes(member),
  );
  if (crashes.length === 0) return [];
  const remedies = new Set(crashes.map((crash) => renderAdvice(adviceWithout(crash, "recover"))));
  return [
    ...crashes.map(({ members, evidence }) => `${members.join(", ")}: ${evidence[0]?.text.replace(/^.*\|/, "")}`),
    `the server will crash again unless the cause has been fixed. ${[...remedies].join(" ")}`.replace(/\.\s*$/, ""),
  ];
}

function hasOnlyStandalone({ servers }: Situation): boolean {
  return [...clustersOf(servers).keys()].every((id) => id.startsWith(STANDALONE));
}

export function askWhichCluster(situation: Situation): Question {
  const { servers, database } = situation;
  const clusters = [...clustersOf(servers)];
  const found = clusters.map(([id, own]) => (id.startsWith(STANDALONE) ? id : `${id} on ${namesOf(own)}`));
  return {
    code: "AMBIGUOUS",
    rivals: clusters.map(([id]) => id),
    text: `ovnha cannot choose a cluster to keep. The members have these databases: ${found.join("; ")}`,
    ...advised(
      hasOnlyStandalone(situation)
        ? `to stay standalone, start the server manually if it is down. Otherwise, ${CONVERT_TO_CLUSTER}`
        : {
            text: `set expected.clusterIds.${database} in the site file to the ID of the cluster that holds your data`,
            needs: "site-file",
          },
    ),
  };
}
