/** The last stage of a round: turns what happened into events, one for each change of state. */
import type { ActingDecision, ActionName, KeeperDecision, KeeperResult } from "./types.ts";

export interface KeeperEvent {
  readonly event:
    | KeeperDecision["state"]
    | KeeperResult["outcome"]
    | "no-quorum"
    | "quorum"
    | "rescued"
    | "backed-up"
    | "warning"
    | "error";
  readonly text: string;
  /** For an event that is named after a state: the decision. */
  readonly decision?: KeeperDecision | undefined;
  /** For the result of an action: its name. */
  readonly action?: ActionName | undefined;
  /** For `done`: what the action has lost, apart from the writes in `setAside`. The text has both too. */
  readonly losses?: readonly string[] | undefined;
  readonly setAside?: KeeperResult["setAside"];
  /** The event belongs to a retry, and was reported for an earlier attempt in this outage. */
  readonly isRepeat?: boolean | undefined;
}

export interface ReportOptions {
  /** Called once for each change of state, each result and each emergency copy. `ovnha keep` prints these events. */
  readonly onEvent?: ((event: KeeperEvent) => void) | undefined;
  /** Called without any wait for evidence when a database has lost its quorum, and when it has one again. */
  readonly onQuorum?: ((database: string, hasQuorum: boolean) => void) | undefined;
  /** Called once in an outage for the members whose lost files have cost a database its quorum, or caused a split brain. */
  readonly onWipe?: ((database: string, members: readonly string[]) => void) | undefined;
}

const REPORTED_MAX = 100;

export class Reporter {
  readonly #options: ReportOptions;
  readonly #withoutQuorum = new Set<string>();
  /** The members that were reported as wiped, by database. */
  readonly #wiped = new Map<string, readonly string[]>();
  /** The states and reasons that were reported since the site was last healthy or an action succeeded. */
  #reported: readonly string[] = [];

  constructor(options: ReportOptions) {
    this.#options = options;
  }

  /** Whether a database was last reported to have no quorum. */
  get lacksQuorum(): boolean {
    return this.#withoutQuorum.size > 0;
  }

  /** Reports a decision, unless it repeats one of the same outage. A server in a crash loop alternates between a few faults. */
  decision(decision: KeeperDecision): void {
    const { state, text } = decision;
    const isRepeat = this.#remember(this.#topicOf(decision));
    if (!isRepeat || state === "acting") this.#options.onEvent?.({ event: state, text, decision, isRepeat });
  }

  result({ key, action, losses }: ActingDecision, { outcome, text, setAside }: KeeperResult): void {
    if (outcome === "done") this.#reported = [];
    const lost = outcome === "done" ? { losses, setAside } : {};
    this.#options.onEvent?.({ event: outcome, text, action, ...lost, isRepeat: this.#remember(`${outcome} ${key}`) });
  }

  /** Reports the wiped members that are new in this outage. */
  wiped(database: string, members: readonly string[]): void {
    const reported = this.#wiped.get(database) ?? [];
    const added = members.filter((member) => !reported.includes(member));
    if (added.length === 0) return;
    this.#wiped.set(database, [...reported, ...added]);
    this.#options.onWipe?.(database, added);
  }

  /** Forgets what was reported, because the databases are healthy. The current decision is still not reported twice in a row. */
  endOutage(current: KeeperDecision): void {
    this.#wiped.clear();
    this.#reported = this.#reported.slice(-1).filter((topic) => topic === this.#topicOf(current));
  }

  /**
   * Reports a change of a database's quorum. `hasQuorum` is undefined if the round could not tell. If another cluster is running,
   * it may well accept writes, so the event says which cluster it means.
   */
  quorum(database: string, hasQuorum: boolean | undefined, hasOtherCluster: boolean): void {
    if (hasQuorum === undefined || hasQuorum === !this.#withoutQuorum.has(database)) return;
    if (hasQuorum) this.#withoutQuorum.delete(database);
    else this.#withoutQuorum.add(database);
    this.#options.onQuorum?.(database, hasQuorum);
    const subject = hasOtherCluster ? `the original ${database} cluster` : database;
    this.#options.onEvent?.(
      hasQuorum
        ? { event: "quorum", text: `${database} has a quorum again` }
        : { event: "no-quorum", text: `${subject} has no quorum and cannot commit writes` },
    );
  }

  /**
   * The text of a refusal names members and counts that change from round to round, so its code identifies it. Advice from before
   * the loss of a quorum or a split brain is out of date afterwards, even if the code is the same.
   */
  #topicOf({ state, code, text, nextCommand, isSplitBrain }: KeeperDecision): string {
    const isOutage = state === "needs-person" && this.lacksQuorum;
    return [state, state === "stopped" ? text : (code ?? text), nextCommand, isOutage, isSplitBrain].join(" ");
  }

  /** Returns whether the topic was reported before. */
  #remember(topic: string): boolean {
    if (this.#reported.includes(topic)) return true;
    this.#reported = [...this.#reported, topic].slice(-REPORTED_MAX);
    return false;
  }
}
