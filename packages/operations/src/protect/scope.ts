/** Decides which optional parts a run of `protect` installs. A first run installs all of them, and a later one grants no permission. */
import type { DatabaseObservation, Observation } from "@ovnha/cluster/core";
import { baseName, type KeeperRight, serverRowOf, type Site } from "@ovnha/cluster/internal/core";
import { mayDo } from "../keeper/limits.ts";
import type { HostState } from "./host-scripts.ts";
import { CONTINUOUS_BACKUP, REHEARSAL, UNIT_FOLDER, type UnitSet } from "./units.ts";

export type ScopeFacts = {
  readonly site: Site;
  readonly observation: Observation;
  readonly hosts: readonly HostState[];
  /** This machine. Undefined if it cannot run the services. */
  readonly here: HostState | undefined;
  /** The operator's choice for the continuous backup, if any. */
  readonly continuous?: boolean | undefined;
};

export type Scope = {
  /** The site file gets `keeper.may: [heal]`. */
  readonly addsHealing: boolean;
  /** The keeper's allowed actions after this run. */
  readonly may: readonly KeeperRight[];
  readonly hasContinuousBackup: boolean;
  readonly hasGuards: boolean;
  /** Why the site would not heal a wipe of all members, with the remedies. */
  readonly warnings: readonly string[];
};

/** Returns whether no host has a unit of ovnha yet. */
export function isFirstInstallation(hosts: readonly HostState[]): boolean {
  return hosts.every(({ own, enabled }) => Object.keys(own).length + enabled.length === 0);
}

/** Returns what this run installs. The disk guards need the continuous backup, because they keep a wiped site down until a restore. */
export function scopeOf({ site, observation, hosts, here, continuous }: ScopeFacts): Scope {
  const canFollow = !observation.databases.some(cannotBeFollowed);
  const addsHealing = canFollow && here !== undefined && site.keeper?.may === undefined && isFirstInstallation(hosts);
  const may = addsHealing ? (["heal"] as const) : (site.keeper?.may ?? []);
  const mayRestore = addsHealing || mayDo(site, "restore");
  // The restore test is installed next, so a host that has only that one has declined the continuous backup.
  const isWanted = continuous ?? (mayRestore || (here !== undefined && !hasUnits(here, REHEARSAL)));
  const hasContinuousBackup =
    here !== undefined && ((canFollow && isWanted) || CONTINUOUS_BACKUP.files.every((name) => name in here.own));
  const hasGuards =
    hasContinuousBackup || hosts.some((host) => host.usingIdentity.length > 0 || hasUnits(host, CONTINUOUS_BACKUP));
  const warnings: string[] = [];
  if (!canFollow)
    warnings.push(
      "A continuous backup needs a cluster or a single standalone server, so this site gets none. The disk guards and heal depend on it, and are not added. After a wipe, restore a nightly backup.",
    );
  else if (!hasGuards)
    warnings.push(
      "The disk guards are not installed, because the site has no continuous backup to restore after a wipe. `ovnha protect --continuous` adds both.",
    );
  else if (!mayRestore)
    warnings.push(
      "If all members are wiped, the site stays down until you run `ovnha recover`. To let the keeper restore it, add heal to keeper.may in the site file, and run `ovnha protect` again.",
    );
  return { addsHealing, may, hasContinuousBackup, hasGuards, warnings };
}

/** Returns whether the servers are known to be neither a cluster nor a single standalone server, as with a standby. */
function cannotBeFollowed({ members }: DatabaseObservation): boolean {
  const models = members.flatMap((seen) => serverRowOf(seen)?.model ?? []);
  const isSingle = members.length === 1 && models.includes("standalone");
  return models.length > 0 && !models.includes("clustered") && !isSingle;
}

function hasUnits({ own, foreign }: HostState, { files }: UnitSet): boolean {
  const names = [...Object.keys(own), ...foreign.filter((path) => path.startsWith(UNIT_FOLDER)).map(baseName)];
  return files.every((name) => names.includes(name));
}
