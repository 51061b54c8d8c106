/** Delivers the keeper's events to the terminal, the webhook and Kubernetes, and its alerts to Alertmanager. */
import type { Site } from "@ovnha/cluster";
import type { FoundNotice } from "@ovnha/cluster/core";
import { describeSetAside, type SetAsideWrites } from "@ovnha/cluster/internal";
import type { KeeperDecision, KeeperEvent } from "@ovnha/operations";
import type { SiteFlags } from "../site/options.ts";
import { printJsonLine } from "../terminal/json.ts";
import { visibleLine } from "../terminal/output.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { withAdvice } from "./advice.ts";
import { Alertmanager } from "./alertmanager.ts";
import { lossWarning, ownCluster, type PostedEvent, sendToKubernetes, wipeWarning } from "./kubernetes-events.ts";
import { Outbox } from "./outbox.ts";
import type { ProtectionEvent } from "./protection.ts";
import { type FailedDelivery, Receiver } from "./receiver.ts";

type LogFlags = SiteFlags & { readonly json?: boolean };
type Details = Pick<KeeperEvent, "action" | "setAside"> & {
  /** The rule that keeps the keeper from acting. */
  readonly code?: string | undefined;
  /** The ID of a step that begins. */
  readonly step?: string | undefined;
};

/** A lasting error is printed again after this time, in ms. */
const REPEAT_MS = 600_000;
const MISSED_EVENTS = "earlier deliveries to this webhook have failed. The keeper's log has all events";

export class KeeperLog {
  readonly #onDeliveryFailure = (text: string): void => {
    if (this.#isNewError(text)) this.line("error", text);
  };
  readonly #webhook = new Outbox<PostedEvent>(this.#onDeliveryFailure);
  readonly #kubernetes = new Outbox<PostedEvent>((text) => {
    // The text of a failure can contain the Event's random name.
    if (this.#isNewError("Kubernetes Events")) this.line("warning", text);
  });
  readonly #receivers: { readonly webhook: Receiver; readonly alertmanager: Receiver };
  readonly #alertmanager: Alertmanager;
  readonly #flags: LogFlags;
  readonly #terminal: Terminal;
  readonly #errors = new Map<string, number>();
  /** The text of the last decision that needed an operator, until the problem is gone. */
  #alert: string | undefined;
  #lastState: KeeperDecision["state"] | undefined;
  #siteFileAlert: string | undefined;
  #isSiteFileCorrected = false;
  #lastNotices: readonly FoundNotice[] = [];
  /** The webhook has heard of a problem, so it gets the next `idle` too. */
  #hasPostedProblem = false;

  /** `failed` has the failed deliveries that the previous keeper process has saved. */
  constructor(flags: LogFlags, terminal: Terminal, failed: readonly FailedDelivery[] = []) {
    this.#flags = flags;
    this.#terminal = terminal;
    this.#receivers = {
      webhook: new Receiver("webhook", terminal.environment, failed),
      alertmanager: new Receiver("alertmanager", terminal.environment, failed),
    };
    this.#alertmanager = new Alertmanager(this.#receivers.alertmanager, this.#onDeliveryFailure);
  }

  /** One entry for each receiver whose last delivery has failed. */
  get failedDeliveries(): FailedDelivery[] {
    return Object.values(this.#receivers).flatMap(({ failure }) => failure ?? []);
  }

  /** Prints an event, and posts it unless it is routine. */
  event(reported: KeeperEvent, site: Site): void {
    const { event, decision, isRepeat = false } = reported;
    const text = this.#textOf(reported, site);
    if (event === "error") {
      this.error(text);
      return;
    }
    const action = decision !== undefined && "action" in decision ? decision.action : reported.action;
    this.line(event, text, { code: decision?.code, action, setAside: reported.setAside });
    if (isRepeat || event === "waiting" || (event === "idle" && !this.#hasPostedProblem)) return;
    const warning = lossWarning(reported);
    if (warning !== undefined) this.#kubernetes.add({ at: new Date().toISOString(), ...warning });
    // A backup is no change of state, so no `idle` follows it.
    if (event === "backed-up") this.#enqueue(event, text);
    else this.#post(event, text);
  }

  /** Publishes a wipe to Kubernetes, whose Events would otherwise show only a lost quorum. */
  wipe(database: string, members: readonly string[]): void {
    this.#kubernetes.add({ at: new Date().toISOString(), ...wipeWarning(database, members) });
  }

  /** Updates the alert in every round. It keeps firing while the keeper waits or retries, so that one outage pages once. */
  decision(decision: KeeperDecision, site: Site): void {
    const { state, text } = decision;
    const event = { event: state, text, decision };
    if (state === "needs-person" || state === "stopped") this.#alert = this.#textOf(event, site);
    if (state === "idle" || state === "proposing") this.#alert = undefined;
    this.#alertmanager.set({ alertname: "OvnKeeperNeedsPerson" }, this.#siteFileAlert ?? this.#alert);
    // An unchanged state causes no event, but the operator must see that the keeper works again.
    if (this.#isSiteFileCorrected && state === this.#lastState) this.event(event, site);
    this.#isSiteFileCorrected = false;
    this.#lastState = state;
  }

  /** Raises an alert for as long as the site file has a problem. */
  siteFile(problem: string | undefined): void {
    this.#isSiteFileCorrected = problem === undefined && this.#siteFileAlert !== undefined;
    this.#siteFileAlert = problem && `the keeper makes no repairs until you correct the site file. It is ${problem}`;
    if (this.#siteFileAlert === undefined) return;
    this.#alertmanager.set({ alertname: "OvnKeeperNeedsPerson" }, this.#siteFileAlert);
    this.error(this.#siteFileAlert);
  }

  quorum(database: string, hasQuorum: boolean): void {
    this.#alertmanager.set(
      { alertname: "OvnClusterNoQuorum", database },
      hasQuorum ? undefined : `${database} has no quorum`,
    );
  }

  /** Alerts if two examinations in a row find a backup or its upload behind. After a boot or a restore, it needs a moment. */
  notices(notices: readonly FoundNotice[]): void {
    const lasting = notices.filter(({ code }) => this.#lastNotices.some((last) => last.code === code));
    const textOf = (code: FoundNotice["code"]): string | undefined => lasting.find((one) => one.code === code)?.text;
    this.#alertmanager.set({ alertname: "OvnBackupLagging" }, textOf("backup-lagging"));
    this.#alertmanager.set({ alertname: "OvnOffsiteBackupLagging" }, textOf("offsite-lagging"));
    this.#lastNotices = notices;
  }

  /** Reports a change of the protection, which is independent of the keeper's state. */
  protection({ event, text }: ProtectionEvent): void {
    this.line(event, text);
    this.#enqueue(event, text);
  }

  setAside(writes: readonly SetAsideWrites[]): void {
    const summary = writes.length === 0 ? undefined : writes.map(describeSetAside).join(". ");
    this.#alertmanager.set({ alertname: "OvnKeeperWritesSetAside" }, summary);
  }

  error(text: string): void {
    if (!this.#isNewError(text)) return;
    this.line("error", text);
    this.#post("error", text);
  }

  /** Prints one line. In text, it shows the name under which the manual lists its rule or action. */
  line(event: string, text: string, { code, ...details }: Details = {}): void {
    const at = new Date().toISOString();
    const name = code ?? details.action;
    if (this.#flags.json === true) printJsonLine(this.#terminal, { at, event, text, code, ...details });
    else print(this.#terminal, `${at} ${event}: ${name === undefined ? "" : `(${name}) `}${visibleLine(text)}\n`);
  }

  async flush(site: Site): Promise<void> {
    const { keeper, members } = site;
    const { webhook } = this.#receivers;
    // The next event may be weeks away, so this one shows whether a restart or a new URL has helped.
    if (webhook.use(keeper?.webhook)) this.#addToWebhook("warning", MISSED_EVENTS);
    const cluster = ownCluster(site, this.#terminal.environment);
    const names = members.map(({ name }) => name).sort();
    await Promise.all([
      this.#webhook.flush((event) => webhook.post(event)),
      this.#kubernetes.flush(async (event) => cluster && sendToKubernetes(cluster, event)),
      this.#alertmanager.flush(keeper?.alertmanager, names.join(",")),
    ]);
  }

  #textOf(event: KeeperEvent, site: Site): string {
    return withAdvice(event, { site, flags: this.#flags, environment: this.#terminal.environment });
  }

  #post(event: string, text: string): void {
    this.#hasPostedProblem = event !== "idle";
    this.#enqueue(event, text);
  }

  #enqueue(event: string, text: string): void {
    const at = new Date().toISOString();
    this.#kubernetes.add({ at, event, text });
    this.#addToWebhook(event, text, at);
  }

  #addToWebhook(event: string, text: string, at: string = new Date().toISOString()): void {
    this.#webhook.add({ at, event, text: `ovnha keep, ${event}: ${text}` });
  }

  #isNewError(error: string): boolean {
    for (const [text, atMs] of this.#errors) if (performance.now() - atMs > REPEAT_MS) this.#errors.delete(text);
    if (this.#errors.has(error)) return false;
    this.#errors.set(error, performance.now());
    return true;
  }
}
