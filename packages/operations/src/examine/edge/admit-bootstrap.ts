/** Lets the disk guards pass one deliberate bootstrap, after showing what that gives up. */
import { IDENTITY_PATH } from "@ovnha/backup/internal";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { ClusterError, type DatabaseObservation } from "@ovnha/cluster/core";
import { ADMISSION_MS, admitOnKubernetes, kubeOvnClusterOf } from "@ovnha/cluster/internal";
import { DATABASE_NAMES, type DatabaseKey, databaseName, databasesOf, type Site } from "@ovnha/cluster/internal/core";
import { operationsUnderWay } from "../../execute/lock/edge/under-way.ts";
import { selectNothing } from "../../memory/acceptance.ts";
import { observeCandidates } from "../../memory/edge/accept.ts";
import { type AdmittedServer, admitOnHost, removeAdmissions } from "../../memory/edge/admissions.ts";
import { withChartBackups } from "../../memory/edge/chart-backups.ts";
import { PlanError } from "../../plan/error.ts";
import { keyOfDatabase } from "../../plan/site.ts";
import { checkOptions } from "../../safety.ts";
import { readGuard } from "../../survey/edge/guard.ts";
import { placesOf } from "../../survey/edge/places.ts";
import type { SearchedSite } from "../../survey/edge/site-backups.ts";
import { whyBackupsUnread } from "../../survey/edge/unreadable-backups.ts";
import { guardedFile } from "../../survey/guard.ts";
import { raftMembersOf } from "../../survey/raft-members.ts";
import { type AdmissionPlan, type AdmittedDatabase, admissionBlockers, NO_GUARD } from "../admission-plan.ts";
import { compareAccepted, startCommands } from "./compare-accepted.ts";

export type AdmitOptions = {
  /** `nb`, `sb` or their schema names. Default: both. */
  readonly databases?: readonly string[] | undefined;
  /** The Helm chart's backups are copied into a subdirectory of this directory. Default: `stateFolder(site)`. */
  readonly stateFolder?: string | undefined;
  /** Called before anything changes, unless the plan has blockers. Return false to change nothing. Default: admit. */
  readonly confirm?: ((plan: AdmissionPlan) => boolean | Promise<boolean>) | undefined;
  /** Called with the reason if the backups cannot be read. */
  readonly onNote?: ((text: string) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

export type AdmitResult = {
  readonly outcome: "admitted" | "refused" | "declined";
  readonly plan: AdmissionPlan;
  /** When the admission expires unless it is used, in ms since 1970. */
  readonly expiresMs?: number | undefined;
  /** One message for each guard that still blocks a bootstrap. Admitting again is safe. */
  readonly failures: readonly string[];
};

/** A server whose host has a guard, and the cluster that the guard remembers. */
type Guarded = AdmittedServer & { readonly clusterId: string | undefined };

/**
 * Lets the disk guards pass one bootstrap of empty databases within the next hour, and keeps the keeper from repairing the site until
 * then. The servers may be blocked already, or may still run. It stops no server and deletes no file. The cluster that results
 * becomes the site's, as after `acceptCluster`.
 *
 * @throws ClusterError `LOCKED` if an operation is running; PlanError `ARGUMENT` for a database without a guard.
 */
export async function admitBootstrap(site: Site, options: AdmitOptions = {}): Promise<AdmitResult> {
  checkOptions("admitBootstrap", options);
  const { confirm, signal } = options;
  const keys = keysOf(site, options.databases);
  const isInPods = kubeOvnClusterOf(site) !== undefined;
  const [{ databases: observed }, operations, guarded] = await Promise.all([
    observeCandidates(site, keys, signal),
    operationsUnderWay(site),
    isInPods ? [] : findGuards(site, keys, signal),
  ]);
  const running = operations.find(({ state }) => state === "running");
  if (running !== undefined) throw new ClusterError("LOCKED", withRemedy(running));

  const blockers = observed.flatMap((seen) => admissionBlockers(site, seen, selectNothing(seen)));
  if (!isInPods && guarded.length === 0) blockers.unshift(NO_GUARD);
  if (blockers.length > 0) return { outcome: "refused", plan: { databases: [], blockers }, failures: [] };

  const searched: SearchedSite = await withChartBackups(site, options);
  const unsearched = searched.backupFailure === undefined ? await whyBackupsUnread(searched) : undefined;
  if (unsearched !== undefined) options.onNote?.(`cannot read the backups: ${unsearched}`);
  const databases: AdmittedDatabase[] = [];
  for (const seen of observed) databases.push(await describeLoss(searched, seen, signal));
  const plan = { databases, blockers };
  if (confirm !== undefined && !(await confirm(plan))) return { outcome: "declined", plan, failures: [] };

  if (isInPods) {
    const expiresMs = await admitOnKubernetes(site, keys, signal);
    if (expiresMs !== undefined) return { outcome: "admitted", plan, expiresMs, failures: [] };
    return { outcome: "refused", plan: { databases: [], blockers: [NO_GUARD] }, failures: [] };
  }
  const expiresMs = Date.now() + ADMISSION_MS;
  const failures = guarded.map((server) => admitOnHost(site, server, givenUp(server.key, plan, guarded), signal));
  return { outcome: "admitted", plan, expiresMs, failures: (await Promise.all(failures)).flat() };
}

/** Ends an admission that was not used yet. Returns one message for each guard that could not be reached. */
export async function withdrawAdmission(
  site: Site,
  options: Pick<AdmitOptions, "databases" | "signal"> = {},
): Promise<string[]> {
  checkOptions("withdrawAdmission", options);
  return await removeAdmissions(site, keysOf(site, options.databases), options.signal);
}

function keysOf(site: Site, names: readonly string[] = databasesOf(site)): DatabaseKey[] {
  return names.map((name) => {
    const key = keyOfDatabase(databaseName(name));
    if (key !== undefined && databasesOf(site).includes(key)) return key;
    const remedy = `select ${databasesOf(site).join(" or ")}`;
    throw new PlanError("ARGUMENT", `the disk guard does not check a database ${name}`, { remedy });
  });
}

/** A host that cannot be read is left out. The plan names it, because its database file is unknown too. */
async function findGuards(
  site: Site,
  keys: readonly DatabaseKey[],
  signal: AbortSignal | undefined,
): Promise<Guarded[]> {
  const places = placesOf(site, undefined, signal);
  const found = site.members.map(async (member): Promise<Guarded[]> => {
    const saved = await readGuard(places.host(member.name), site.identity ?? IDENTITY_PATH);
    const guardedKeys = saved === undefined ? [] : member.serves.filter((key) => keys.includes(key));
    return guardedKeys.map((key) => ({ member, key, clusterId: guardedFile(saved, site, member, key)?.cid }));
  });
  return (await Promise.allSettled(found)).flatMap((result) => (result.status === "fulfilled" ? result.value : []));
}

async function describeLoss(
  site: Site,
  seen: DatabaseObservation,
  signal: AbortSignal | undefined,
): Promise<AdmittedDatabase> {
  const { database, givenUp, unread } = await compareAccepted(site, seen, selectNothing(seen), signal);
  const stopped = site.profile.pods === undefined && givenUp.every(({ members }) => members.length === 0);
  const names = stopped ? raftMembersOf(seen).map(({ member }) => member) : [];
  return { database, givenUp, unread, starts: names.flatMap((name) => startCommands(site, database, name)) };
}

function givenUp(key: DatabaseKey, { databases }: AdmissionPlan, guarded: readonly Guarded[]): string[] {
  const shown = databases.find(({ database }) => database === DATABASE_NAMES[key])?.givenUp ?? [];
  const all = [...shown, ...guarded.filter((server) => server.key === key)];
  return [...new Set(all.flatMap(({ clusterId }) => clusterId ?? []))];
}
