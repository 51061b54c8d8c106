/** Reports each loss of protection once, and its return. */
import type { FoundNotice } from "@ovnha/cluster/core";
import type { ProtectionCheck, ProtectionPart } from "@ovnha/operations";
import { PART_LABELS } from "../report/protection.ts";

/** The time between checks. A loss must be found twice, because services need a moment after a boot or a restore. */
const PAUSE_MS = { whileWorking: 600_000, whileLost: 120_000, toConfirm: 30_000 };

export type ProtectionEvent = { readonly event: "protection-lost" | "protection-restored"; readonly text: string };

type Checked = Pick<ProtectionCheck, "parts" | "backups">;

export class ProtectionWatch {
  readonly #lost: Set<string>;
  #suspected: readonly string[] = [];
  #noticeCodes = "";
  #dueMs: number;
  #isChecking = false;

  /** `lost` names the parts that the previous keeper process has reported. */
  constructor(lost: readonly string[], nowMs: number) {
    this.#lost = new Set(lost);
    this.#dueMs = nowMs + (lost.length > 0 ? 0 : PAUSE_MS.whileWorking);
  }

  get lost(): string[] {
    return [...this.#lost];
  }

  /** Brings the next check forward if the keeper's own examination has found a change in the backups. */
  notices(notices: readonly Pick<FoundNotice, "code">[]): void {
    const codes = notices.flatMap(({ code }) => (/^(backup|offsite|source)-/.test(code) ? code : [])).join();
    if (codes !== this.#noticeCodes && this.#suspected.length === 0) this.#dueMs = 0;
    this.#noticeCodes = codes;
  }

  /** Runs the check if it is due, and returns the changes. */
  async poll(nowMs: number, check: () => Promise<Checked>): Promise<ProtectionEvent[]> {
    if (this.#isChecking || nowMs < this.#dueMs) return [];
    this.#isChecking = true;
    this.#dueMs = Number.POSITIVE_INFINITY;
    try {
      return this.#changes(await check());
    } finally {
      this.#isChecking = false;
      const pauseMs = this.#lost.size > 0 ? PAUSE_MS.whileLost : PAUSE_MS.whileWorking;
      this.#dueMs = this.#suspected.length > 0 ? nowMs + PAUSE_MS.toConfirm : Math.min(this.#dueMs, nowMs + pauseMs);
    }
  }

  /** A part that cannot be read keeps its last state. The backups are the exception, because the keeper must be able to read them. */
  #changes({ parts, backups }: Checked): ProtectionEvent[] {
    const isLost = ({ name, state }: ProtectionPart): boolean =>
      state === "failing" || (name === "backups" && state === "unknown" && backups === "unknown");
    const unreported = parts.filter((part) => isLost(part) && !this.#lost.has(part.name));
    const confirmed = unreported.filter(({ name }) => this.#suspected.includes(name));
    const restored = parts.filter(({ name, state }) => state === "working" && this.#lost.has(name));
    this.#suspected = unreported.filter((part) => !confirmed.includes(part)).map(({ name }) => name);
    for (const { name } of confirmed) this.#lost.add(name);
    for (const { name, state } of parts) if (state === "working" || state === "not-set-up") this.#lost.delete(name);
    return [
      ...confirmed.map((part) => eventOf("protection-lost", part)),
      ...restored.map((part) => eventOf("protection-restored", { ...part, text: "working again" })),
    ];
  }
}

function eventOf(event: ProtectionEvent["event"], { name, text }: ProtectionPart): ProtectionEvent {
  return { event, text: `${PART_LABELS[name]}: ${text.replaceAll("\n", " ")}` };
}
