/** What the definition of a finding consists of. */
import { type Advice, partsOf, remedyText, renderAdvice, type Sentences } from "../advice/advice.ts";
import type { DatabaseHistory, KnownCluster } from "../history/history.ts";
import type { Line } from "../observe/log-lines.ts";
import type { Quorum, Voter } from "../quorum/types.ts";
import type { DatabaseView, MemberView } from "../quorum/view.ts";
import type { Evidence, EvidenceSource, Remedy, RemedyKind, Severity } from "./types.ts";

/** The groups of the reference. Findings of the same severity are listed in this order. */
export const AREAS = ["quorum", "leader", "members", "identity", "joining", "storage", "clients"] as const;
export type Area = (typeof AREAS)[number];

/** One finding: what it is called, what it means, what to do about it, and how it is recognized. */
export interface FindingDefinition<Code extends string = string> {
  /** Stable; used in metrics, alerts and stored histories. */
  readonly code: Code;
  readonly area: Area;
  readonly severity: Severity;
  /** What is wrong, in one line. */
  readonly title: string;
  /** What it means for the cluster, and the usual cause. */
  readonly explanation: string;
  readonly remedy: {
    readonly kind: RemedyKind;
    readonly text: string;
    /** The parts of `text`, if any of them has a command or a condition. */
    readonly advice?: readonly Advice[];
    /**
     * Only for a remedy that removes a member, moves a file aside or stops a server: what to do until two independent
     * sources agree.
     */
    readonly untilConfirmed?: string;
    /** The parts of `untilConfirmed`. */
    readonly adviceUntilConfirmed?: readonly Advice[];
    /**
     * Only for a remedy that names `ovnha recover`: its other sentences already ask for manual action, in both texts or only in
     * `untilConfirmed`. A recovery that cannot repair the finding then quotes them without an introduction.
     */
    readonly manualAction?: "always" | "until confirmed";
    /** Only for a remedy that advises an upgrade of Open vSwitch: the text for servers that already run `version` or later. */
    readonly ifUpgraded?: { readonly version: string; readonly text: string; readonly advice?: readonly Advice[] };
  };
  /** Where it can be seen. */
  readonly sources: readonly EvidenceSource[];
  /** How many observations in a row must show it. What is normal for a moment needs two or three. */
  readonly sightings: 1 | 2 | 3;
  /** It follows from the number of members, so it is listed after its causes. */
  readonly isAboutSize?: boolean;
  /** Among findings of the same severity, causes are listed first and consequences last. */
  readonly order?: "cause" | "consequence";
  /** It is about the connection of its members: another pair is another finding. */
  readonly isBetweenMembers?: boolean;
  /** Finds it in the logs of the last hour. */
  readonly log?: LogPattern;
  /** Finds it in everything else that was observed. */
  readonly check?: (context: Context) => readonly Subject[];
}

export interface LogPattern {
  /** Every repetition in it must be bounded, so that a hostile log cannot stall the search. */
  readonly pattern: RegExp;
  /**
   * Who can cause such a line. `"itself"`: only the state of the program that logs it, so only its own words are searched.
   * `"anyone"`: also a client, a scanner, a foreign server or ovnha, so the finding is a hint. Default: `"anyone"`.
   */
  readonly causedBy?: "itself" | "anyone";
  /** For a hint: the codes of the measured findings that it can explain. Without one of them, it is only information. */
  readonly explains?: readonly string[];
  /** Another program writes these lines, so they are also searched in `otherLogText`. */
  readonly isOfOthers?: true;
  /** How many lines must match. Default: 1. */
  readonly least?: number;
  /**
   * For events of the whole cluster, which the members log in turn: returns a key for each of one member's lines. The logs
   * are then merged, `least` applies to the distinct keys, and the events count while they repeat.
   */
  readonly eventKeys?: (lines: readonly Line[]) => readonly string[];
  /** For a hint: whether it keeps its severity on this member, although no measured finding goes with it. */
  readonly standsAlone?: (context: Context, member: MemberView) => boolean;
  /**
   * How long the lines count. Default: until the member acknowledges something. `"while repeated"` is for problems that a
   * working member can have, and `"until restarted"` for damage that stays hidden while the process runs.
   */
  readonly lasts?: "while repeated" | "until restarted";
  /** Leaves out lines that follow from another finding, or that no longer hold. */
  readonly keep?: (
    context: Context,
    member: string,
    matching: readonly Line[],
    all: readonly Line[],
  ) => readonly Line[];
  /** Returns a remedy for the specific error in these lines, in place of the general one. It must not be destructive. */
  readonly advise?: (context: Context, member: string, matching: readonly Line[]) => string | undefined;
  /** Checks the lines against what they name, such as a host name or a peer. Its remedy replaces that of `advise`. */
  readonly lookUp?: (context: Context, member: string, matching: readonly Line[]) => Explanation;
  /** Whether the leader confirms it. Default: the leader has not heard the member since the last line. */
  readonly isConfirmed?: (
    context: Context,
    member: string,
    voter: Voter | undefined,
    matching: readonly Line[],
  ) => boolean;
}

/** What a look-up has found out about some lines of a log. */
export interface Explanation {
  /** A clause that begins the first piece of evidence. */
  readonly seen?: string | undefined;
  /** Replaces a title that the look-up contradicts. */
  readonly title?: string;
  readonly severity?: Severity;
  /** Replaces the general remedy. It must not be destructive. */
  readonly remedy?: string | undefined;
}

/** What a check is given: one database, as it was observed and as it was before. */
export interface Context {
  readonly view: DatabaseView;
  readonly quorum: Quorum;
  readonly expected: ExpectedDatabase;
  readonly known: KnownCluster;
  /** Undefined if there is no history. */
  readonly history: DatabaseHistory | undefined;
  /** The time of the observation by the clock of the history, in ms. It never jumps. */
  readonly nowMs: number;
  /** The same time by the wall clock, for comparison with the times in logs and files. */
  readonly wallMs: number;
  /** When the first question was sent and the observation ended, by the wall clock. */
  readonly span: { readonly startedMs: number; readonly endedMs: number };
  /** The logs of the last hour. */
  readonly logs: readonly MemberLog[];
}

/** What the operator expects of one database. */
export interface ExpectedDatabase {
  readonly members: number | undefined;
  readonly addresses: readonly string[] | undefined;
  readonly clusterId: string | undefined;
  readonly electionTimerMs: number | undefined;
}

export interface MemberLog {
  readonly member: string;
  /** The server's own words. Nothing in them comes from a connection or a row. */
  readonly lines: readonly Line[];
  /** The whole lines, with what others have caused. Only a line that is compared as a whole may decide a finding. */
  readonly wholeLines: readonly Line[];
  /** The lines that the current process wrote. */
  readonly ofLastProcess: readonly Line[];
}

/** One occurrence of a finding: the members that it concerns, and the evidence. */
export interface Subject {
  /** The operator's names, or `9c20 (tcp:10.0.0.3:6643)`. Empty: the whole database. */
  readonly members: readonly string[];
  /** Keys of the configured servers that it concerns. */
  readonly servers?: readonly string[];
  readonly evidence: readonly Evidence[];
  /** Members that confirm it, besides those that the evidence comes from. */
  readonly witnesses?: readonly string[];
  /** Overrides the title of the definition. */
  readonly title?: string;
  /** Overrides the severity of the definition. */
  readonly severity?: Severity;
  /** Overrides the remedy of the definition. It must not be destructive. */
  readonly remedy?: Remedy & { readonly isDestructive: false };
  /** False: the sources contradict each other, so nothing destructive is proposed. */
  readonly isAgreed?: boolean;
  /** Its only evidence is lines or counts that anyone can cause. */
  readonly isHint?: boolean;
}

/** For an occurrence that ends with another finding: nothing needs to be done about it. */
export const TEMPORARY: { readonly severity: "info"; readonly remedy: NonNullable<Subject["remedy"]> } = {
  severity: "info",
  remedy: waitRemedy(
    "Do not add or remove members because of this finding. The member count will change when the other findings are resolved.",
  ),
};

/** Returns a remedy that consists of waiting. */
export function waitRemedy(text: Sentences): NonNullable<Subject["remedy"]> {
  return advice("wait", text);
}

/** Returns a remedy that destroys nothing. */
export function advice(kind: RemedyKind, sentences: Sentences): NonNullable<Subject["remedy"]> {
  return { kind, ...remedyText(sentences), isDestructive: false, isIrreversible: false };
}

type RemedySource = Pick<FindingDefinition["remedy"], "kind" | "manualAction"> & {
  readonly text: Sentences;
  readonly untilConfirmed?: Sentences;
  readonly ifUpgraded?: { readonly version: string; readonly text: Sentences };
};

/** Returns the remedy of a definition, with each variant as text and as data. */
export function defineRemedy({ text, untilConfirmed, ifUpgraded, ...rest }: RemedySource): FindingDefinition["remedy"] {
  return {
    ...rest,
    ...remedyText(text),
    ...(untilConfirmed && {
      untilConfirmed: renderAdvice(untilConfirmed),
      adviceUntilConfirmed: partsOf(untilConfirmed),
    }),
    ...(ifUpgraded && { ifUpgraded: { version: ifUpgraded.version, ...remedyText(ifUpgraded.text) } }),
  };
}

/** Returns a finding whose remedy has other sentences, but is of the same kind. */
export function withRemedyOf<Found extends { readonly remedy: Remedy }>(finding: Found, sentences: Sentences): Found {
  return { ...finding, remedy: { ...finding.remedy, ...remedyText(sentences) } };
}

/** ovn-controller and a relay refuse a lower log index only while they remember the higher one. A relay's clients compare none. */
export const TRAFFIC_AT_RISK: Advice = {
  text: "Traffic is at risk: do not restart any ovn-controller or relay before the repair, because a chassis that accepts an empty Southbound deletes its flows.",
  protects: "traffic",
};
