/** Tells an Alertmanager what is wrong now, through version 2 of its API. The names are those of the shipped Prometheus rules. */
import type { Receiver } from "./receiver.ts";

/** Alertmanager ends an alert that is not sent again. A rebuild can keep the keeper from that for some minutes. */
const LIFE_MS = 15 * 60_000;

const ALERTS = {
  OvnOffsiteBackupLagging: { severity: "warning", command: "ovnha doctor" },
  OvnBackupLagging: { severity: "warning", command: "ovnha doctor" },
  OvnClusterNoQuorum: { severity: "critical", command: "ovnha recover" },
  OvnKeeperNeedsPerson: { severity: "critical", command: "ovnha recover" },
  OvnKeeperWritesSetAside: { severity: "warning", command: "ovnha file show --help" },
};

type Labels = { readonly alertname: keyof typeof ALERTS; readonly database?: string };
type Alert = { readonly labels: Labels; readonly summary: string; readonly startsAt: Date; readonly endedAt?: Date };

export class Alertmanager {
  readonly #receiver: Receiver;
  readonly #onFailure: (text: string) => void;
  /** Those that fire, and those whose end Alertmanager has not heard yet. */
  readonly #alerts = new Map<string, Alert>();
  /** The label `site`. It stays while any alert does, because Alertmanager would take a changed label for another alert. */
  #site: string | undefined;
  #sending: Promise<void> | undefined;
  #isDue = false;

  constructor(receiver: Receiver, onFailure: (text: string) => void) {
    this.#receiver = receiver;
    this.#onFailure = onFailure;
  }

  /** Without a summary, the alert ends. */
  set(labels: Labels, summary: string | undefined): void {
    const name = JSON.stringify(labels);
    const known = this.#alerts.get(name);
    const isFiring = known !== undefined && known.endedAt === undefined;
    if (summary !== undefined)
      this.#alerts.set(name, { labels, summary, startsAt: isFiring ? known.startsAt : new Date() });
    else if (isFiring) this.#alerts.set(name, { ...known, endedAt: new Date() });
  }

  /** Sends all alerts again, as Prometheus does. `site` tells the alerts of two sites apart. Never rejects. */
  flush(url: string | undefined, site: string): Promise<void> {
    this.#receiver.use(url && alertsUrl(url));
    if (url === undefined) return Promise.resolve();
    this.#isDue = true;
    this.#site = this.#alerts.size === 0 ? site : (this.#site ?? site);
    this.#sending ??= this.#send(this.#site).finally(() => {
      this.#sending = undefined;
    });
    return this.#sending;
  }

  async #send(site: string): Promise<void> {
    // After a failure, even an empty list is sent, to learn when Alertmanager can be reached again.
    while (this.#isDue && (this.#alerts.size > 0 || this.#receiver.failure !== undefined)) {
      this.#isDue = false;
      const sent = [...this.#alerts];
      const body = sent.map(([, { labels, summary, startsAt, endedAt }]) => ({
        labels: { ...labels, ...ALERTS[labels.alertname], site },
        annotations: { summary },
        startsAt,
        endsAt: endedAt ?? new Date(Date.now() + LIFE_MS),
      }));
      const failure = await this.#receiver.post(body);
      if (failure !== undefined) return this.#onFailure(failure.text);
      for (const [name, alert] of sent)
        if (alert.endedAt && this.#alerts.get(name) === alert) this.#alerts.delete(name);
    }
  }
}

function alertsUrl(url: string): string {
  const target = new URL(url);
  target.pathname = target.pathname.replace(/(\/api\/v2\/alerts)?\/*$/, "/api/v2/alerts");
  return target.href;
}
