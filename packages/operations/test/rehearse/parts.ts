/** Plans that are written by hand, from the effects of their steps. */
import type { Observation } from "@ovnha/cluster/core";
import type { StepEffect } from "../../src/plan/effect.ts";
import { makePlan, type Plan } from "../../src/plan/plan.ts";
import { serverRef } from "../../src/plan/server.ts";
import { type Step, step } from "../../src/plan/step.ts";
import { idOf, NB, SB, siteOf } from "./states.ts";

export type Part = Partial<Step> & { readonly effects: readonly StepEffect[] };
type Plain = "start" | "stop" | "take file" | "return file" | `${"pause" | "resume" | "start" | "reset"} northd`;

export const ALL = [1, 2, 3];
export const BOTH = [NB, SB];
/** The id of the cluster that a plan creates. */
export const NEW = idOf(400);

/** A step, and with `back` its undo. */
export function act(type: Plain, databases: readonly string[], members: readonly number[], back?: Plain): Part {
  const effects = databases.flatMap((database) => members.map((n) => ({ type, database, member: `m${n}` })));
  return back === undefined ? { effects } : undoneBy({ effects }, act(back, databases, members));
}

function undoneBy(part: Part, { effects }: Part): Part {
  return { ...part, undo: { kind: "actions", title: "", before: [], actions: [], effects } };
}

export function majority(databases: readonly string[], cid: string): Step["after"] {
  const servers = (database: string) =>
    siteOf(3).members.map((member) => serverRef(member, database === NB ? "nb" : "sb"));
  return databases.map((database) => ({ kind: "majority", servers: servers(database), cid }));
}

/** Stops the servers that run, gives finished files to the members that are present, and starts them. */
export function rebuild(databases: readonly string[], from: string | undefined, running = ALL, present = ALL): Part[] {
  const members = ALL.map((n) => `m${n}`);
  const effects = databases.flatMap((database) =>
    present.map((n): StepEffect => ({ type: "create", database, member: `m${n}`, members, ...(from && { from }) })),
  );
  return [
    undoneBy(act("stop", databases, present), act("start", databases, running)),
    act("take file", databases, present, "return file"),
    { ...undoneBy({ effects }, act("take file", databases, present)), id: "place" },
    { ...act("start", databases, present, "stop"), phase: "start", after: majority(databases, NEW) },
  ];
}

export function planOf(seen: Observation, parts: readonly Part[], fields: Partial<Plan> = {}): Plan {
  const steps = parts.map((part, at) =>
    step({ phase: "change", title: `part ${at + 1}`, ...part, id: part.id === "place" ? "place" : `look.${at}` }),
  );
  return makePlan(seen, { kind: "recovery", title: "", databases: BOTH, steps, ...fields });
}
