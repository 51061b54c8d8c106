/** Where one command stops both databases, the rebuild of one restarts the other. That one must survive it. */
import { DATABASE_NAMES, type DatabaseKey, databasesOf, type Site } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../../plan/plan.ts";
import { type Check, observed, type Step } from "../../plan/step.ts";
import { stoppedWith } from "../../survey/facts.ts";
import { serving } from "../../steps/context.ts";
import { changesOf, type Decision, endsWorking, isRebuilt } from "../../steps/decision.ts";

export interface SharedStop {
  /** The database that restarts without being rebuilt. */
  readonly key?: DatabaseKey;
  readonly actions: readonly string[];
  readonly blockers: readonly PlanFinding[];
  /** What must hold before the servers are stopped. */
  readonly checks: readonly Check[];
}

/** A restart changes nothing about these. */
const HARMLESS = ["MEMBER_UNREACHABLE", "ADDRESS", "NOT_THE_MEMBER", "CUT_OFF"];

export function sharedStop(site: Site, decisions: readonly Decision[]): SharedStop {
  const rebuilt = decisions.filter(isRebuilt).map(({ key }) => key);
  const isTogether = site.profile.control === "together" && rebuilt.length > 0;
  const key = databasesOf(site).find(
    (other) => !rebuilt.includes(other) && (isTogether || stoppedWith(site.members, rebuilt).includes(other)),
  );
  if (key === undefined) return { actions: [], blockers: [], checks: [] };
  const database = DATABASE_NAMES[key];
  const decision = decisions.find((other) => other.key === key);
  const rejoining = decision === undefined ? [] : changesOf(decision).rejoins.map(({ server }) => server);
  const checks = (decision?.servers ?? [])
    .filter(
      (server) => server.disk !== undefined && server.clusterId === decision?.clusterId && !rejoining.includes(server),
    )
    .flatMap(({ name: member, id: serverId = "" }) => observed({ type: "has-file", database, member, serverId }));
  const isSafe =
    decision !== undefined &&
    endsWorking(decision) &&
    decision.outcome.questions.every(({ code }) => HARMLESS.includes(code));
  const text = `the rebuild would also restart all ${database} servers, and ovnha cannot confirm that this is safe`;
  const remedy = decision === undefined ? "run the command without --db" : `fix the ${database} problems first`;
  return {
    key,
    actions: [`[${key}] restart all servers as part of the rebuild`],
    blockers: isSafe ? [] : [{ code: "ALSO_DOWN", text, remedy }],
    checks,
  };
}

/** Adds what a step of the rebuild does to the other database, so that the rehearsal sees it. */
export function withSharedEffects(site: Site, { key }: SharedStop, step: Step): Step {
  if (key === undefined) return step;
  const names = serving(site, key).map(({ name }) => name);
  const widen = <T extends Pick<Step, "effects">>(part: T): T => {
    const { effects = [] } = part;
    const more = effects
      .filter(({ type, member }) => (type === "start" || type === "stop") && names.includes(member))
      .map((effect) => ({ ...effect, database: DATABASE_NAMES[key] }));
    return more.length === 0 ? part : { ...part, effects: [...effects, ...more] };
  };
  return { ...widen(step), undo: step.undo.kind === "actions" ? widen(step.undo) : step.undo };
}
