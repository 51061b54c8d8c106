/**
 * The last resort of a recovery: a database without rows, if no file or backup is left. docs/safety.md#starting-empty has the rules.
 *
 * The installed schema takes the place of the source, so the plan is an ordinary rebuild. It keeps the old files, and can be undone.
 */
import type { Advice } from "@ovnha/cluster/core";
import { joinSentences, partsOf } from "@ovnha/cluster/internal";
import type { PlanCode } from "../../plan/plan.ts";
import { type PlanRecord, unfinishedRecords } from "../../plan/record.ts";
import { hostFacts, type SourceFacts } from "../../survey/facts.ts";
import { savedFiles } from "../../survey/file-evidence.ts";
import { isSameAddress, mayBeUnmounted, type Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { compareVersions } from "../findings.ts";
import { hasTwoStages } from "../northbound-first.ts";
import type { Diagnosis } from "./diagnosis.ts";
import { contendingFiles } from "./unused-files.ts";

/** The size of a file with OVN's schema and no rows is below this. */
const SCHEMA_BYTES = 100_000;

/** Returns the source of an empty database, if the operator has agreed to one and nothing else is left. */
export function emptySource(diagnosis: Diagnosis): SourceFacts | undefined {
  return missingConsents(diagnosis).length === 0 && hasNothingLeft(diagnosis) ? schemaSource(diagnosis) : undefined;
}

/** Returns whether every member and every backup location was read, and none has usable data of this database. */
export function hasNothingLeft(diagnosis: Diagnosis): boolean {
  return (
    diagnosis.servers.every((server) => hasNoUsableData(server) && !asksElsewhere(diagnosis, server)) &&
    wereBackupsRead(diagnosis) &&
    !hasSavedFiles(diagnosis)
  );
}

/** Returns whether a member may have rows: in the memory of its server, or in a file whose first record is intact. */
export function hasRemains({ file, state, isJoining }: Server): boolean {
  if (isJoining && file?.format !== "clustered") return false;
  return state !== "stopped" || file?.format !== undefined;
}

/** Returns whether a stopped member has remains that no server can start with. The operator can restore them, or give them up. */
export function hasUnusableFile(server: Server): boolean {
  return server.state === "stopped" && server.flaw !== undefined && hasRemains(server);
}

function hasNoUsableData(server: Server): boolean {
  const wasRead = server.disk !== undefined && server.state !== "unknown";
  return wasRead && (!hasRemains(server) || hasUnusableFile(server));
}

/** A server that tries to join through another address suggests that the cluster is there. */
function asksElsewhere({ servers }: Situation, { view }: Server): boolean {
  const remotes = view.status?.remotesForJoining ?? [];
  return remotes.some((remote) => !servers.some(({ address }) => isSameAddress(address, remote)));
}

function wereBackupsRead({ site, key, options, siteRecord }: Diagnosis): boolean {
  const { backups, backupFailure, unread = [], hosts } = options;
  if (backups === undefined || backupFailure !== undefined) return false;
  if (unread.some(({ database }) => database === key)) return false;
  const ofKeeper = siteRecord?.backups;
  // On Kubernetes, a survey copies the keeper's backups, or reports why it cannot.
  if (ofKeeper === undefined || site.platform !== undefined) return true;
  return ofKeeper.host === hosts?.machine && ofKeeper.directory === site.backups;
}

/** A backup that the recovery has passed over may still be worth a restore, so only the operator can call it useless. */
export function hasSavedFiles(situation: Situation): boolean {
  const { key, options } = situation;
  const handMade = options.handMade?.filter(({ database }) => database === key);
  const found = [savedFiles(key, options), contendingFiles(situation), options.clusterBackups?.[key], handMade];
  return found.some((files = []) => files.length > 0);
}

/**
 * Returns what the operator has yet to accept. ovn-northd erases Southbound when it reads an empty Northbound, so that needs a
 * permission of its own unless the plan can pause ovn-northd until Northbound is refilled.
 */
function missingConsents({ site, key, servers, options }: Diagnosis): PlanCode[] {
  const needed: PlanCode[] = ["EMPTY_DATABASE"];
  if (servers.some((server) => hasUnusableFile(server) || mayBeUnmounted(server, servers))) needed.push("NEWER_FILE");
  if (key === "nb" && !hasTwoStages(site)) needed.push("SOUTHBOUND_ERASED");
  return needed.filter((code) => options.accept?.includes(code) !== true);
}

/** Returns the oldest installed schema, which every member can serve during an upgrade. */
function schemaSource({ key, database, servers, options }: Situation): SourceFacts | undefined {
  const versionOn = ({ name }: Server): string | undefined => hostFacts(options.hosts, name, key)?.schemaVersion;
  const [server = servers[0]] = servers
    .filter((one) => versionOn(one) !== undefined)
    .sort((a, b) => compareVersions(versionOn(a) ?? "", versionOn(b) ?? ""));
  if (server === undefined) return undefined;
  return {
    database: key,
    databaseName: database,
    kind: "schema",
    at: server.name,
    path: server.member.databases[key].schema,
    schemaVersion: versionOn(server),
    sizeBytes: SCHEMA_BYTES,
    contentBytes: SCHEMA_BYTES,
    sha256: undefined,
    takenMs: options.hosts?.atMs ?? 0,
    rows: undefined,
    verifiedMs: undefined,
    problems: [],
    cid: undefined,
    index: undefined,
    term: undefined,
    uncommitted: 0,
    left: false,
    setId: undefined,
  };
}

/** Returns the last sentences of the refusal, and the flags that they offer. */
export function offerEmptyDatabase(diagnosis: Diagnosis): { readonly advice: Advice[]; readonly flags: string[] } {
  const flags = missingConsents(diagnosis).flatMap((code) => ["--accept", code.toLowerCase().replaceAll("_", "-")]);
  const offer = `If the data volumes are mounted and there is no backup, add ${flags.join(" ")} to start with an empty database`;
  const sentences = joinSentences(offer, consequenceOf(diagnosis));
  return { advice: partsOf(sentences).map((part) => ({ ...part, needs: "no-backup" })), flags };
}

function consequenceOf({ site, key }: Diagnosis): string {
  if (key === "sb") return "Workload traffic stops until ovn-northd has refilled it";
  return hasTwoStages(site)
    ? "ovnha then pauses ovn-northd until you have refilled Northbound. Pause any instance on other hosts first, or it erases Southbound"
    : "ovn-northd then erases Southbound, and workload traffic stops until Kube-OVN or Neutron has refilled Northbound";
}

/** Returns the entries under "Loses". */
export function emptyLosses({ key, options }: Situation): string[] {
  const stopsTraffic = key === "sb" || options.accept?.includes("SOUTHBOUND_ERASED") === true;
  const refill = key === "sb" ? "ovn-northd has refilled Southbound" : "Northbound is refilled";
  return [
    "any earlier rows, including the listeners and certificate paths in the Connection and SSL tables",
    ...(stopsTraffic ? [`workload traffic, until ${refill}`] : []),
  ];
}

/** Returns whether an unfinished plan has created Northbound without rows. */
export function hasStartedEmpty(records: readonly PlanRecord[]): boolean {
  return unfinishedRecords(records)
    .flatMap(({ successions }) => successions)
    .some(({ database, source }) => database === "nb" && source?.isEmpty === true);
}
