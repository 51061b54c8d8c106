/** What pasted text shows, as plain data that is safe to store as JSON. */
import type { FoundNotice } from "../notices/types.ts";
import type { Observation } from "../observe/types.ts";
import type { ClusterStatus } from "../status/types.ts";
import type { Finding, Health, Verdict } from "../verdict/types.ts";

/** Where something begins: the name of the text, and the number of the line, from 1. */
export type Place = { readonly source: string; readonly line: number };

/** One text with its name. */
export type PastedText = {
  readonly name: string;
  readonly text: string;
  /** Only for a text that was shortened: the numbers of its first lines, and the number from which on it has all lines. */
  readonly excerpt?: { readonly earlierLines: readonly number[]; readonly wholeFrom: number };
};

export type PastedStatus = Place & {
  readonly database: string;
  /** The host of its Raft address, or its short id if several members have that host. */
  readonly member: string;
  /** Without `servers` if it is incomplete. */
  readonly status: ClusterStatus;
  /** Why it is incomplete. */
  readonly cut?: string | undefined;
  /** The storage status that followed it, as `kubectl ko nb status` prints it. */
  readonly storage?: string | undefined;
  /** Why it was not judged: the paste has a newer status of the same member, or one of a newer term. */
  readonly skipped?: { readonly reason: "repeated" | "older-term"; readonly text: string } | undefined;
};

export type PastedLog = Place & {
  /** The file, host or pod that the paste names; otherwise the name of the text. */
  readonly name: string;
  /** A client is a program such as ovn-northd or ovn-controller. `other` has the lines in other forms, such as those of Go or systemd. */
  readonly writer: "server" | "client" | "other";
  /** The database that it belongs to. If that is only assumed, the report's `unknowns` say so. */
  readonly database?: string | undefined;
  /** The member that wrote it, if the log and the statuses show that. */
  readonly member?: string | undefined;
  readonly lines: number;
  /** The times of its first and last line, as text: syslog prints no year. Absent if no line has a time. */
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  /** The findings that the log shows, including those in the verdict. A problem that has ended is only information. */
  readonly findings: readonly Finding[];
  /** Common lines that alone prove no fault: the last of each kind, their number, and what they mean. */
  readonly notes?: readonly {
    readonly text: string;
    readonly count: number;
    readonly meaning: string;
    /** The logs of the database together have the line too often for a single start or election to explain it. */
    readonly isFrequent?: boolean;
  }[];
  /** What the log of ovn-northd or ovn-controller shows at its own end, by the rules of the live notices. */
  readonly notices: readonly Pick<FoundNotice, "code" | "severity" | "text" | "remedy" | "command">[];
  /** The last line about a crash or a failed start. With one, the health is never "ok". */
  readonly failure?: string;
  /** The warnings and errors that no rule explains: their number, and the last line of each of the last ten kinds. */
  readonly unexplained?: {
    readonly count: number;
    readonly kinds: readonly { readonly text: string; readonly count: number }[];
  };
};

/** An error message of `ovs-appctl` in place of a status. */
export type PastedError = Place & { readonly text: string; readonly meaning: string };

export type PasteReport = {
  /** The worst that the paste shows. It is "ok" only if each pasted database has the whole status of a healthy leader. */
  readonly health: Health;
  readonly statuses: readonly PastedStatus[];
  readonly logs: readonly PastedLog[];
  readonly errors: readonly PastedError[];
  /** The lines that are none of these and not empty, such as prompts and prose. At most 1,000 ranges. */
  readonly ignored: readonly (Place & { readonly lastLine: number })[];
  /** The statuses that were judged. All times are 0, because a status has none. */
  readonly observation: Observation;
  /** About each database that has a status, together with its logs. No remedy is destructive. */
  readonly verdict: Verdict;
  /** What the paste does not show, in sentences. */
  readonly unknowns: readonly string[];
  /** The commands whose output to paste next, and where to run them. They change nothing. */
  readonly next: readonly { readonly where: string; readonly command: string }[];
};
