/** From what was read to an examination. */
import type { FoundNotice } from "@ovnha/cluster/core";
import { noticesOf, type Site } from "@ovnha/cluster/internal/core";
import { formatDuration } from "@ovnha/client/util/quantities";
import {
  advised,
  diagnose,
  northdSample,
  withoutSiteFile,
  withRelayStarts,
  withRemedyOf,
} from "@ovnha/cluster/internal";
import type { ProbeSample } from "@ovnha/cluster/metrics";
import { withManualRepairs } from "../../planners/recover/other-databases.ts";
import { hasSiteFile } from "../../plan/site-file-advice.ts";
import type { SourceValues } from "./sources.ts";
import type { Examination } from "./examination.ts";

export type Evidence = Pick<Examination, "observation" | "verdict" | "history" | "before" | "probes" | "contents"> & {
  readonly values: SourceValues;
  readonly changes?: Examination["changes"];
  /** It is one of many samples, as those of an exporter are. */
  readonly isFollowed?: true;
  /** Whether each source could be read. */
  readonly sources: Readonly<Record<string, boolean>>;
  readonly sourceErrors?: Readonly<Record<string, string>>;
};

export function conclude(
  site: Site,
  { values, sources, sourceErrors, isFollowed, ...evidence }: Evidence,
  isFull: boolean,
): Examination {
  const { tables: tableSizes, rewrites: rewritten, identity: doubts, directories, restarts, space, ...others } = values;
  const { operations: work, northd: readings, chassis, limits, claims: contested, kubernetes, ...samples } = others;
  const { operations = [], leftovers } = work ?? {};
  const isChanging = operations.length > 0;
  const around = {
    readings,
    chassis,
    limits,
    contested,
    tableSizes,
    rewritten,
    doubts,
    directories: isFollowed ? directories?.map(withoutReadOnly) : directories,
    restartObstacles: restarts?.obstacles,
    // A service that follows a site may have its backups mounted read-only on purpose.
    backupDisk: isFollowed && space?.isReadOnly ? undefined : space,
    sources: isFull ? sources : {},
    sourceErrors,
  };
  const probes = probeSamples(evidence.probes);
  const found = noticesOf({
    ...evidence,
    // An operation stops ovn-northd and more on purpose. A hold can last for a day, so the alarms of a followed site stay.
    ...(isChanging && !isFollowed ? {} : { ...samples, ...around }),
    changes: isChanging ? undefined : evidence.changes,
    leftovers,
    kubernetes,
    probes,
    differing: evidence.contents.flatMap(({ database, type }) => (type === "different" ? database : [])),
    isInPods: site.profile.pods !== undefined,
    isForDoctor: isFull,
    backupFolder: site.backups,
    duration: formatDuration,
  });
  const { verdict, notices } = forUserOf(site, {
    verdict: withManualRepairs(site, evidence.observation, withRelayStarts(site, evidence.verdict)),
    notices: isFull ? found : found.map(asGlance),
  });
  const last = readings?.at(-1);
  const surroundings = { ...samples, chassis, northd: last && northdSample(last, notices), probes, sources };
  return { ...evidence, ...diagnose(verdict, notices, isChanging, last?.datapaths), notices, operations, surroundings };
}

/** A service that follows a site often runs in a sandbox, in which every mount is read-only. */
function withoutReadOnly<Directory extends NonNullable<SourceValues["directories"]>[number]>(
  directory: Directory,
): Directory {
  if (directory.blocksWrites === true) return directory;
  return { ...directory, warnings: directory.warnings.filter(({ code }) => code !== "READ_ONLY") };
}

type Results = Pick<Examination, "verdict" | "notices">;

/** Leaves out the advice about the site file if the site was not read from one. */
function forUserOf(site: Site, { verdict, notices }: Results): Results {
  if (hasSiteFile(site)) return { verdict, notices };
  const databases = verdict.databases.map((each) => ({
    ...each,
    findings: each.findings.map((finding) => withRemedyOf(finding, withoutSiteFile(finding))),
  }));
  return {
    verdict: { ...verdict, databases },
    notices: notices.map((notice) => ({ ...notice, ...advised(withoutSiteFile(notice)) })),
  };
}

/** Scripts take the health of a glance for the state of the service, and a new site has no backup yet. */
function asGlance(notice: FoundNotice): FoundNotice {
  return notice.code.startsWith("backup-") || notice.code === "identity-unknown"
    ? { ...notice, severity: "info" }
    : notice;
}

/** Leaves out the databases in which no write could be tried. */
function probeSamples(probes: Examination["probes"]): ProbeSample[] {
  return probes.flatMap(({ database, ...result }): ProbeSample[] => {
    if (result.type === "impossible") return [];
    if (result.type === "failed") return [{ database, isCommitted: false }];
    return [{ database, isCommitted: true, latencyMs: result.latencyMs }];
  });
}
