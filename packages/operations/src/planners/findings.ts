/** Judges the sources and the hosts of a restore. */
import { formatBytes } from "@ovnha/client/util/format-bytes";
import { plural } from "@ovnha/client/util/plural";
import { whyCannotStart } from "./cannot-start.ts";
import { DATABASE_NAMES, type DatabaseKey, HERE, type Site } from "@ovnha/cluster/internal/core";
import { advised, joinSentences, ovnha, type Sentences } from "@ovnha/cluster/internal";
import type { PlanCode, PlanFinding, RestorePlan } from "../plan/plan.ts";
import { podsRejected, selfManaged } from "../plan/obstacles.ts";
import { isInDatabasePod, noFilesRemedy } from "../plan/site.ts";
import type { Target } from "../steps/context.ts";
import { diskNeeds } from "../steps/disk-needs.ts";
import {
  hostFacts,
  type MemberDatabaseFacts,
  type MemberFacts,
  type RestoreFacts,
  type SourceFacts,
} from "../survey/facts.ts";
import type { RestoreOptions } from "./restore/options.ts";

/** Blockers that an operator can accept by their codes. All others must be solved. */
export const ACCEPTABLE: ReadonlySet<PlanCode> = new Set<PlanCode>([
  "SOURCE_OLD",
  "SOURCE_UNVERIFIED",
  "SOURCE_DAMAGED",
  "SOURCE_LEFT",
  "SOURCE_CLUSTER",
  "SOURCE_SMALLER",
  "SOURCE_BEHIND",
  "SOURCE_ENDS_EARLY",
  "PAIR_APART",
  "PAIR_INCOMPLETE",
  "STILL_ALIVE",
  "SECOND_CLUSTER",
  "MEMBER_COUNT",
  "VERSION",
  "SCHEMA_NEW",
  "SOUTHBOUND_ERASED",
]);

const riskOf = (code: PlanCode): string => code.toLowerCase().replaceAll("_", "-");

export class Findings {
  readonly blockers: PlanFinding[] = [];
  readonly warnings: PlanFinding[] = [];
  readonly #accept: ReadonlySet<PlanCode>;

  constructor(accept: readonly PlanCode[]) {
    this.#accept = new Set(accept);
  }

  /** The flags that accept the same risks again. */
  get accepted(): string[] {
    return [...this.#accept].flatMap((code) => ["--accept", riskOf(code)]);
  }

  refuse(code: PlanCode, text: string, remedy: Sentences): void {
    const accepted = `${text} (accepted)`;
    if (this.blockers.some((known) => known.text === text)) return;
    if (this.warnings.some((known) => known.text === accepted)) return;
    if (!ACCEPTABLE.has(code)) this.blockers.push({ code, text, ...advised(remedy) });
    else if (this.#accept.has(code)) this.warn(code, accepted, remedy);
    else
      this.blockers.push({
        code,
        text,
        ...advised(joinSentences(remedy, `To proceed anyway, add --accept ${riskOf(code)}`)),
        flags: ["--accept", riskOf(code)],
      });
  }

  warn(code: PlanCode, text: string, remedy: Sentences): void {
    this.warnings.push({ code, text, ...advised(remedy) });
  }
}

/** Where no plan may exchange files, returns the fields that leave only this refusal: no other hint could lead anywhere. */
export function refusalOfPlatform(site: Site): Partial<RestorePlan> {
  const { profile } = site;
  const rejected = selfManaged(site) ?? podsRejected(site);
  if (rejected === undefined && profile.pods?.onlyRestarts !== true) return {};
  const text =
    "this operation must stop servers and replace their database files, which ovnha cannot do on this platform";
  const refusal: PlanFinding = rejected ?? { code: "NO_COMMANDS", text, ...advised(noFilesRemedy(profile)) };
  return { blockers: [refusal], warnings: [], steps: [], members: [], sources: [], losses: [] };
}

/**
 * Returns why a plan cannot exchange a member's file. It must stop the server, and then reach the host without it.
 * `isNewCluster`: all members get a file, so a platform may stop them with one command.
 */
export function whyNoFileExchange(
  { profile }: Site,
  { member, key }: Target,
  isNewCluster: boolean,
): { readonly text: string; readonly remedy: Sentences } | undefined {
  const { stop, start } = member.databases[key];
  const commands = isNewCluster && profile.control === "together" ? [profile.stopAll, profile.startAll] : [stop, start];
  if (commands.some((command) => command.length === 0)) {
    const text = `ovnha has no commands to stop and start ${DATABASE_NAMES[key]} on ${member.name}`;
    const add = { text: 'add "stop" and "start" commands to the site file', needs: "site-file" } as const;
    return { text, remedy: profile.pods?.statefulSets === undefined ? add : noFilesRemedy(profile) };
  }
  const text = `ovnha can access the database files on ${member.name} only through the database pod, which this operation must stop`;
  return isInDatabasePod(member) ? { text, remedy: noFilesRemedy(profile) } : undefined;
}

/** From this size on, a busy leader can be silent for longer than a joining server waits (docs/operate/maintenance.md). */
const LARGE_BYTES = 200e6;
const HOUR_MS = 3_600_000;
const hours = (ms: number): string => {
  if (ms < 120_000) return plural(Math.round(ms / 1000), "second");
  if (ms >= 48 * HOUR_MS) return `${Math.round(ms / (24 * HOUR_MS))} days`;
  return ms < 2 * HOUR_MS ? `${Math.round(ms / 60_000)} minutes` : `${Math.round(ms / HOUR_MS)} hours`;
};
/** The longest time between the two files of a pair without a manifest, in ms. */
const PAIR_MS = 5 * 60_000;

/** Everything that is wrong with the sources. */
export function judgeSources(
  sources: readonly SourceFacts[],
  findings: Findings,
  options: RestoreOptions,
  nowMs: number,
): void {
  for (const source of sources) judgeSource(source, findings, options, nowMs);
  const [first, second] = sources;
  if (first !== undefined && second !== undefined) judgePair(first, second, findings);
}

function judgeSource(source: SourceFacts, findings: Findings, options: RestoreOptions, nowMs: number): void {
  const { sourceAgeMsMax = 24 * HOUR_MS, includeUncommitted = true } = options;
  const { path } = source;
  const wanted = DATABASE_NAMES[source.database];
  if (source.databaseName !== wanted)
    findings.refuse(
      "SOURCE_MISMATCH",
      `${path} is a backup of ${source.databaseName}, not of ${wanted}`,
      `specify a backup of ${wanted}`,
    );
  for (const problem of source.problems)
    findings.refuse("SOURCE_DAMAGED", `${path}: ${problem}`, [
      { text: "use an older backup that passes verification ({command}),", command: ovnha("backup list") },
      { text: "or find the best member database file ({command})", command: ovnha("file rank") },
    ]);
  if (source.verifiedMs === undefined && source.problems.length === 0)
    findings.refuse("SOURCE_UNVERIFIED", `${path} has never been verified`, {
      text: "verify the backup first ({command})",
      command: ovnha("backup verify", path),
    });
  const ageMs = nowMs - source.takenMs;
  if (ageMs > sourceAgeMsMax)
    findings.refuse("SOURCE_OLD", `${path} is ${hours(ageMs)} old, and all later writes will be lost`, {
      text: "look for a newer backup, or check whether a member's database file is newer ({command})",
      command: ovnha("file rank"),
    });
  if (ageMs < -HOUR_MS)
    findings.warn(
      "SOURCE_OLD",
      `the timestamp of ${path} is ${hours(-ageMs)} ahead of this machine's clock`,
      "check the clocks of this machine and the machine that took the backup",
    );
  for (const newer of source.passedOver ?? [])
    findings.refuse(
      "SOURCE_DAMAGED",
      `a newer backup is unusable and was skipped: ${newer}`,
      "if you have an intact copy of the newer backup, restore that copy instead",
    );
  if (source.left)
    findings.refuse(
      "SOURCE_LEFT",
      `${path} belongs to a server that has left the cluster, so the other members may have newer data`,
      "use another member's database file",
    );
  if (source.uncommitted > 0)
    findings.warn(
      "SOURCE_UNCOMMITTED",
      `${path} ends with ${plural(source.uncommitted, "log entry", "log entries")} not marked as committed. ` +
        "Such entries will be " +
        `${includeUncommitted ? "restored, because clients may have been told that the writes succeeded" : "left out"}`,
      includeUncommitted
        ? "check whether another member's database file has more entries (`ovnha file rank`). " +
            "To leave out uncommitted entries, add --committed-only"
        : "make sure that no client was told that these writes succeeded. To check, compare the members' files with `ovnha file rank`",
    );
}

function judgePair(first: SourceFacts, second: SourceFacts, findings: Findings): void {
  if (first.setId !== undefined && first.setId === second.setId) return;
  const apartMs = Math.abs(first.takenMs - second.takenMs);
  const differ = first.setId !== undefined && second.setId !== undefined;
  if (!differ && apartMs <= PAIR_MS) return;
  // A member's file is dated by its last change, and a database may be idle for days.
  if (first.kind === "clustered file" && second.kind === "clustered file") return;
  findings.refuse(
    "PAIR_APART",
    `${first.path} and ${second.path} were not taken together${apartMs >= 1_000 ? `, but ${hours(apartMs)} apart` : ""}`,
    "use two backups that were taken together, or restore only Northbound and let ovn-northd update Southbound",
  );
}

/** Everything that is wrong with the hosts, for a restore of the whole cluster or of one member. */
export function judgeMembers(
  site: Site,
  facts: RestoreFacts,
  findings: Findings,
  databases: readonly DatabaseKey[],
  { only, standalone = [] }: { readonly only?: string; readonly standalone?: readonly DatabaseKey[] },
): void {
  const addresses = new Map<string, string>();
  for (const member of site.members) {
    for (const key of databases.filter((one) => member.serves.includes(one))) {
      const obstacle = member.name === (only ?? member.name) ? whyCannotStart(facts, { member, key }) : undefined;
      if (obstacle !== undefined)
        findings.refuse("CANNOT_START", `${member.name}: ${obstacle.reason}`, obstacle.remedy);
      if (standalone.includes(key)) continue;
      const address = member.addresses[key];
      if (address === undefined) {
        findings.refuse("ADDRESS", `${member.name} has no Raft address for ${DATABASE_NAMES[key]}`, {
          text: "add the Raft address to the site file",
          needs: "site-file",
        });
        continue;
      }
      const other = addresses.get(address);
      if (other !== undefined)
        findings.refuse("ADDRESS", `${member.name} and ${other} have the same Raft address ${address}`, {
          text: "give each member its own Raft address in the site file",
          needs: "site-file",
        });
      addresses.set(address, member.name);
    }
  }
  for (const key of databases) judgePlaces(facts, findings, key);
  for (const member of facts.members) {
    if (only !== undefined && member.name !== only) continue;
    judgeMember(member, findings, databases);
  }
  const bare = databases.flatMap((key) => {
    const names = facts.members.flatMap((member) => {
      if (!member.reachable || (only !== undefined && member.name !== only)) return [];
      const found = member.databases[key];
      return found !== undefined && found.file === undefined ? [member.name] : [];
    });
    return names.length === 0 ? [] : [`${DATABASE_NAMES[key]} on ${names.join(", ")}`];
  });
  if (bare.length > 0)
    findings.warn(
      "OWNER_UNKNOWN",
      `no database file exists for ${bare.join(" or for ")}, ` +
        `so the new files get the default owner and mode of the ${site.profile.name} profile`,
      { text: "if the servers run as another user, set layout.owner in the site file", needs: "site-file" },
    );
  for (const { at, path, bytes, freeBytes, what } of diskNeeds(site, facts, databases, only))
    if (freeBytes < bytes)
      findings.refuse(
        "SPACE",
        `${at === HERE ? "this machine" : at}: ` +
          `not enough disk space in ${path} for ${what} ` +
          `(${formatBytes(freeBytes, Math.floor)} free, ${formatBytes(bytes)} needed)`,
        "free up space on that disk. If it holds the work directory, you can instead choose another disk with --work",
      );
}

/** With a mistyped ssh target, a plan would stop one member twice, and leave the real one running. */
function judgePlaces(facts: RestoreFacts, findings: Findings, key: DatabaseKey): void {
  const seen = new Map<string, string>();
  for (const { name } of facts.members) {
    const place = hostFacts(facts, name, key)?.place;
    const other = place === undefined ? undefined : seen.get(place);
    if (other !== undefined)
      findings.refuse(
        "AMBIGUOUS",
        `the site file entries for ${other} and ${name} point to the same database file on the same machine`,
        { text: "correct the ssh, pod or path settings of these members in the site file", needs: "site-file" },
      );
    else if (place !== undefined) seen.set(place, name);
  }
}

function judgeMember(member: MemberFacts, findings: Findings, databases: readonly DatabaseKey[]): void {
  if (!member.reachable) {
    findings.refuse("MEMBER_UNREACHABLE", `${member.name} (${member.where}) is unreachable: ${member.reason}`, [
      "make the member reachable.",
      {
        text: "If that is impossible, make sure that its server cannot start, then remove the member from the site file",
        needs: "site-file",
      },
    ]);
    return;
  }
  if (member.missingTools.length > 0)
    findings.refuse(
      "TOOL_MISSING",
      `${member.name} (${member.where}) lacks required tools: ${member.missingTools.join(", ")}`,
      [
        "install the missing tools.",
        { text: "If they are already installed, set toolPrefix in the site file", needs: "site-file" },
      ],
    );
  for (const key of databases) {
    const found = member.databases[key];
    if (found !== undefined) judgeDatabase(member.name, key, found, findings);
  }
}

function judgeDatabase(name: string, key: DatabaseKey, found: MemberDatabaseFacts, findings: Findings): void {
  const what = `${name}'s ${DATABASE_NAMES[key]}`;
  if (found.fileDatabase !== undefined && found.fileDatabase !== DATABASE_NAMES[key])
    findings.refuse(
      "FILE_MISMATCH",
      `the database file configured for ${what} contains ${found.fileDatabase} instead`,
      { text: "correct the paths and commands of nb and sb in the site file", needs: "site-file" },
    );
  if (found.folder === "missing" && found.startObstacle === undefined)
    findings.refuse("FOLDER", `the data directory of ${what} does not exist`, [
      "mount the directory's file system.",
      { text: "For details, run {command}", command: ovnha("backup check-dirs") },
    ]);
  if (found.unsafe !== undefined)
    findings.refuse(
      "FOLDER",
      `the data directory of ${what} cannot be used: ${found.unsafe.reason}`,
      found.unsafe.remedy,
    );
  else if (found.folder === "not writable")
    findings.refuse(
      "FOLDER",
      `ovnha has no permission to write to the data directory of ${what}`,
      "connect as root, or as the owner of the files",
    );
  if (found.lock === "unknown")
    findings.refuse("LOCK_UNKNOWN", `cannot determine whether a server is using the database file of ${what}`, {
      text: "add ssh access for the host to the site file, so that ovnha can read /proc/locks",
      needs: "site-file",
    });
}

/** Returns a negative number if `a` is the older version, and 0 if both are the same. */
export function compareVersions(a: string, b: string): number {
  return a.localeCompare(b, "en", { numeric: true });
}

/** The schema in the source against the one that is installed where the cluster begins. */
export function judgeVersions(
  facts: RestoreFacts,
  bootstrap: string,
  othersJoin: boolean,
  findings: Findings,
  standalone: readonly DatabaseKey[],
): void {
  const member = facts.members.find(({ name }) => name === bootstrap);
  if (member === undefined || !member.reachable) return;
  for (const source of facts.sources) {
    if (source.contentBytes >= LARGE_BYTES && othersJoin && facts.members.length > 1)
      findings.warn(
        "SOURCE_LARGE",
        `${source.path} is large (${Math.round(source.contentBytes / 1e6)} MB). ` +
          "Before Open vSwitch 2.17.10, 3.0.7, 3.1.5, 3.2.3 and 3.3.1, " +
          `members cannot join if ${bootstrap} takes more than 4 s to prepare a snapshot`,
        `upgrade Open vSwitch first, or avoid other load on ${bootstrap} until all members have joined`,
      );
    const installed = member.databases[source.database]?.schemaVersion;
    if (installed === undefined || source.schemaVersion === undefined) continue;
    const order = compareVersions(source.schemaVersion, installed);
    if (order < 0)
      findings.warn(
        "SCHEMA_OLD",
        `${source.path} has schema version ${source.schemaVersion}, ` +
          `older than the version installed on ${bootstrap} (${installed})`,
        "after the restore, once all members have the newer OVN version, run `ovnha convert`. " +
          "Servers started by ovn-ctl convert the schema automatically",
      );
    if (order <= 0) continue;
    const text = `${source.path} has schema version ${source.schemaVersion}, newer than the version installed on ${bootstrap} (${installed})`;
    // ovn-ctl converts a standalone file in either direction, and starts with an empty database if that fails.
    if (standalone.includes(source.database))
      findings.refuse(
        "SCHEMA_NEW",
        `${text}. The start script would drop the data that the older schema lacks`,
        "upgrade OVN first",
      );
    else findings.warn("SCHEMA_NEW", text, "upgrade OVN before clients connect");
  }
}
