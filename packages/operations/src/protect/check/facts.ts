/** What the check reads. An `Error` in place of a value says why it could not be read. */
import type { RemoteCatalogue } from "@ovnha/backup/internal";
import type { KnownCluster } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import type { ClusterDoubt } from "@ovnha/cluster/internal";
import type { PastAction } from "../../keeper/types.ts";
import type { Volumes } from "../../keeper/volumes.ts";
import type { LastDecision } from "../../memory/formats.ts";
import type { PartName, ProtectionPart } from "./types.ts";

export type Status = Omit<ProtectionPart, "name">;
export type Statuses = { readonly [Name in PartName]?: Status | undefined };

/** A host or pod with ovnha's services. */
export type Installation = {
  /** For messages: a host, a node, or "this machine". */
  readonly host: string;
  readonly isOnMember: boolean;
  /** What systemd or Kubernetes says of each service that is set up. A running service must still show that it works. */
  readonly services: Statuses;
  readonly files: ServiceFiles | Error;
  /** How to take a backup now, if a schedule is installed. */
  readonly backupAdvice?: string | undefined;
  /** A failure for each part whose files a reboot would erase. */
  readonly inRam?: Statuses | undefined;
  /** Why Kubernetes may not let the keeper make a repair. */
  readonly denial?: string | Error | undefined;
};

export type ServiceFiles = {
  /** By the clock of the services' host. */
  readonly nowMs: number;
  /** The services' own site file, which can differ from the operator's. */
  readonly site: Site;
  readonly siteModifiedMs?: number | undefined;
  /** The free space in the backup directory. */
  readonly freeBytes?: number | undefined;
  /** The absolute path of the keeper's saved state on that host. */
  readonly stateFolder: string;
  readonly decision: LastDecision | undefined;
  /** The members' disks in the saved state. */
  readonly volumes?: Volumes | undefined;
  /** The clusters in the saved state, by database. */
  readonly known: Readonly<Record<string, KnownCluster | undefined>>;
  readonly catalogue: RemoteCatalogue | Error | undefined;
};

/** A standalone database has no cluster ID. */
export type RunningCluster = { readonly database: string; readonly clusterId: string | undefined };

export type FoundServices = {
  readonly installations: readonly Installation[];
  /** The parts that belong to no installation, and those that could not be searched for. */
  readonly others: Statuses;
};

export type CheckFacts = FoundServices & {
  readonly clusters: readonly RunningCluster[] | Error;
  /** From this machine's own comparison of the clusters with the backups. */
  readonly doubts?: readonly ClusterDoubt[] | undefined;
  readonly actions: readonly PastAction[] | Error;
  /** Describes the admissions of a bootstrap that are still open. */
  readonly admission?: string | undefined;
};

const WORST_FIRST: readonly Status["state"][] = ["failing", "unknown", "not-found", "working", "not-set-up"];

/** Returns the worst status, and the first of equally bad ones. */
export function worstOf(statuses: readonly (Status | undefined)[]): Status | undefined {
  return WORST_FIRST.flatMap((state) => statuses.filter((status) => status?.state === state))[0];
}

/** Returns the status of a part that has shown that it works. */
export function working(text = ""): Status {
  return { state: "working", text };
}

/** Returns the status of a part that is set up and does not work. */
export function failing(text: string): Status {
  return { state: "failing", text };
}

/** Returns the status of a part that is set up and could not be read. */
export function unknown(text: string): Status {
  return { state: "unknown", text };
}

/** Returns the statuses of services in a place that could not be read. `areInstalled`: the usual ones are known to exist. */
export function servicesNotFound(text: string, areInstalled = false): Statuses {
  const optional: Status = { state: "not-found", text };
  const usual = areInstalled ? unknown(text) : optional;
  return { keeper: usual, backups: usual, "continuous-backup": optional, offsite: optional, exporter: usual };
}
