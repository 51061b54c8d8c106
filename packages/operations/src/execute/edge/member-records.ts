/** Keeps the members informed of how far a plan has come, and learns from them whether another plan has overtaken it. */
import { createHash } from "node:crypto";
import type { SiteMember } from "@ovnha/cluster/internal/core";
import { PlanError } from "../../plan/error.ts";
import type { Plan } from "../../plan/plan.ts";
import { hasActed, type PlanState } from "../../plan/progress.ts";
import { follows, type PendingRejoin, type PlanRecord, recordOf } from "../../plan/record.ts";
import { rejoinProgress, rejoinRecord } from "../../plan/rejoin-record.ts";
import type { Places } from "../../survey/edge/places.ts";
import { readRecords, removeRecord, writeRecord } from "../../survey/edge/records.ts";
import { whoAmI } from "../lock/edge/token.ts";

export class MemberRecords {
  readonly #plan: Plan;
  readonly #places: Places;
  /** A host that is down would delay every step while the servers are stopped, so it is asked again only at the end. */
  #reached: readonly SiteMember[];
  #written: string | undefined;
  /** What the members have been told about each rejoin, by record ID. */
  readonly #rejoins = new Map<string, "removed" | "joined">();

  /** `isUndo`: an operator has asked to take the plan back, and so withdraws its verdict on accidental clusters. */
  constructor(plan: Plan, places: Places, isUndo = false) {
    this.#plan = isUndo ? { ...plan, accidental: [] } : plan;
    this.#places = places;
    this.#reached = places.site.members;
  }

  /** @throws PlanError `REFUSED` if a later plan has changed what this one has left, so that its journal is out of date. */
  async refuseOvertaken(state: PlanState): Promise<void> {
    const own = recordOf(this.#plan, this.#places.site, state);
    const { id, createdMs, storedSha256 } = this.#plan;
    const isTranslated = storedSha256 !== undefined;
    if ((own === undefined && !isTranslated) || !hasActed(this.#plan, state)) return;
    // A plan of an earlier format has left no record, so a later plan could not name it. Only their times tell.
    const isLater = (other: PlanRecord): boolean =>
      (own !== undefined && follows(other, own)) ||
      (isTranslated && other.stage !== "prepared" && other.atMs > createdMs);
    const later = (await readRecords(this.#places)).find(
      (other) => other.plan !== id && other.stage !== "undone" && isLater(other),
    );
    if (later !== undefined)
      throw new PlanError(
        "REFUSED",
        `this operation cannot be resumed or undone, because a later one has superseded it (${later.kind} ${later.plan}, ${new Date(later.atMs).toISOString()})`,
        { remedy: "to repair any remaining problems, run `ovnha recover`" },
      );
  }

  /** Called before a step acts. A member that cannot store the record does not stop the plan: its files tell the rest. */
  async update(state: PlanState): Promise<void> {
    await Promise.all([this.#updateProgress(state), this.#updateRejoins(state)]);
  }

  /** Stores the record of a rejoin before the old server ID is removed, and deletes it once the member has joined. */
  async #updateRejoins(state: PlanState): Promise<void> {
    for (const { rejoin, stage } of rejoinProgress(this.#plan, state)) {
      const id = rejoinId(rejoin);
      if (this.#rejoins.get(id) === stage) continue;
      if (stage === "joined") await removeRecord(this.#places, id);
      else if ((await writeRecord(this.#places, this.#reached, rejoinRecord(id, rejoin))).length === 0) continue;
      this.#rejoins.set(id, stage);
    }
  }

  async #updateProgress(state: PlanState): Promise<void> {
    const { site } = this.#places;
    // An accidental cluster grows, so a colleague who takes over needs the verdict from the moment of the agreement.
    // A plan that only proves the work of an interrupted one must still record that this work is over.
    const hasNews = this.#plan.accidental !== undefined || state.undoing || state.closed === "done";
    const isSilent = this.#written === undefined && !hasActed(this.#plan, state) && !hasNews;
    const known = isSilent ? undefined : recordOf(this.#plan, site, state);
    const record = known && { ...known, by: whoAmI() };
    const text = JSON.stringify(record);
    if (record === undefined || text === this.#written) return;
    const asked = state.closed === undefined ? this.#reached : site.members;
    const reached = await writeRecord(this.#places, asked, { ...record, updatedMs: Date.now() });
    // If no host has answered, the fault is at this end, and the next call tries them all again.
    if (reached.length > 0) [this.#written, this.#reached] = [text, reached];
  }

  /** After an outage, the next record goes to every member again. */
  includeAll(): void {
    this.#reached = this.#places.site.members;
    this.#written &&= "";
  }
}

/** Returns the same ID in every plan, so that repeated attempts share one record, and the plan that succeeds can delete it. */
function rejoinId({ database, member }: PendingRejoin): string {
  return createHash("sha256").update(`rejoin ${database} ${member}`).digest("hex").slice(0, 8);
}
