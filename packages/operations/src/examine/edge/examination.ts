/** All that is known about a site at one moment. */
import type { FoundNotice, Health, History, Observation, RecentChanges, Verdict } from "@ovnha/cluster/core";
import type { FindingCause } from "@ovnha/cluster/internal/core";
import type { SiteSamples } from "@ovnha/cluster/metrics";
import type { UnderWay } from "../../execute/lock/edge/under-way.ts";
import type { ContentResult } from "../../execute/probe/edge/content.ts";
import type { ProbeResult } from "../../execute/probe/edge/write.ts";
import type { SiteMemory } from "../../memory/edge/site-memory.ts";
import type { Unchecked } from "../unchecked.ts";
import type { LogErrors } from "@ovnha/cluster/internal";

export interface ExamineOptions {
  /**
   * `full`, the default, is what `ovnha doctor` does. `glance` is what `ovnha status` does: one sample, and only what stops
   * changes now. `databases` leaves out everything around the database servers.
   */
  readonly depth?: "databases" | "glance" | "full" | undefined;
  /** Default: the memory that `ovnha` has of this site. */
  readonly memory?: SiteMemory | undefined;
  /** Schema names, or "nb" and "sb". Default: all. */
  readonly databases?: readonly string[] | undefined;
  /** The least number of samples, a second apart. Default: 3, which confirm most findings; 1 for a glance. */
  readonly samples?: number | undefined;
  /** The `history` of an earlier examination. */
  readonly history?: History | undefined;
  /** Also writes to each database. */
  readonly probe?: boolean | undefined;
  /** Also compares the whole content of all members. */
  readonly content?: boolean | undefined;
  /** The `AWS_*` variables. A cluster is compared once with the off-site copy. Default: `process.env`. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  readonly signal?: AbortSignal | undefined;
  /** Called with what takes time. */
  readonly onProgress?: ((text: string) => void) | undefined;
  /** Called with each sample of `examine`, so that other checks can use it during the pauses. */
  readonly onSample?: ((observation: Observation, verdict: Verdict) => void) | undefined;
  /** Called once for each new reason why a source, such as `backups`, cannot be read. */
  readonly onUnreadable?: ((source: string, reason: string) => void) | undefined;
}

export interface Examination {
  /** The worst of the findings and the notices. */
  readonly health: Health;
  /** The last sample. */
  readonly observation: Observation;
  /** The findings of each database. A remedy that a notice or an operation overrules is replaced. */
  readonly verdict: Verdict;
  /** Those findings, one for each cause with its consequences; by database, and the worst first. */
  readonly causes: readonly FindingCause[];
  /** What is wrong around the databases, the worst first. */
  readonly notices: readonly FoundNotice[];
  /**
   * Warnings and errors of the servers and ovn-northd that no finding or notice explains. They never affect the health. Only a
   * full `examine` sets this.
   */
  readonly logErrors?: readonly LogErrors[];
  /** Like `logErrors`, for the warnings that healthy sites log all the time, such as those about closed connections. */
  readonly routineWarnings?: readonly LogErrors[];
  /** Only a full `examine` sets this. It has the changed settings only if there is a fault that they could explain. */
  readonly changes?: RecentChanges | undefined;
  /** The evidence that could not be read from members that answered. Only a full `examine` sets this. */
  readonly unchecked?: readonly Unchecked[];
  /** While there is one, change nothing. A single examination judges nothing around the databases then. */
  readonly operations: UnderWay[];
  readonly probes: (ProbeResult & { readonly database: string })[];
  readonly contents: (ContentResult & { readonly database: string })[];
  /** The values behind the notices. */
  readonly surroundings: SiteSamples;
  /** For the next examination. */
  readonly history: History;
  /** What was known before the last sample. Pass it to a planner together with `observation`. */
  readonly before: History;
}
