/** Plans for people: plain text for a terminal, Markdown for a ticket; or JSON for other programs. */
import { type ClientReset, DATABASE_NAMES, HERE } from "@ovnha/cluster/internal/core";
import type { Plan, PlanFinding, RestorePlan } from "./plan.ts";
import { isByHand, type Step } from "./step.ts";
import { actionText, checkText, commandText, visible } from "./text.ts";

export type RenderFormat = "text" | "markdown" | "json";

export interface RenderOptions {
  /** Default: `text`. */
  readonly format?: RenderFormat | undefined;
  /** Leaves out the actions and conditions of each step. */
  readonly brief?: boolean | undefined;
  /** How far an execution has come, as `readOperation` returns it. */
  readonly state?: { readonly steps: ReadonlyMap<string, string> } | undefined;
}

/** How one format writes the parts of a page. */
export interface Style {
  readonly heading: (text: string, level: 1 | 2) => string;
  /** A line above the steps. */
  readonly fact: (text: string) => string;
  readonly step: (number: number, text: string, mark?: string) => string;
  readonly detail: (label: string, text: string, isCode?: boolean) => string;
}

const TEXT: Style = {
  heading: visible,
  fact: (text) => `  ${visible(text)}`,
  step: (number, text, mark) =>
    `${String(number).padStart(3)}. ${visible(text)}${mark === undefined ? "" : `  (${mark})`}`,
  detail: (label, text) => `       ${label === "" ? "" : `${label.padEnd(6)} `}${visible(text)}`,
};

const MARKDOWN: Style = {
  heading: (text, level) => `${"#".repeat(level)} ${plain(text)}`,
  fact: (text) => `- ${plain(text)}`,
  step: (number, text, mark) => `${number}. ${plain(text)}${mark === undefined ? "" : ` **(${mark})**`}`,
  detail: (label, text, isCode) =>
    `   - ${label === "" ? "" : `${label}: `}${isCode === true ? code(text) : plain(text)}`,
};

export function styleOf(format: RenderFormat | undefined): Style {
  return format === "markdown" ? MARKDOWN : TEXT;
}

/** Renders a plan; the text ends with a line feed. */
export function renderPlan(plan: Plan, options: RenderOptions = {}): string {
  const { format, brief, state } = options;
  if (format === "json") return `${JSON.stringify(plan, undefined, 2)}\n`;
  const style = styleOf(format);
  const lines = [style.heading(plan.title, 1), ""];
  const facts = [...restoreFacts(plan), ...plan.blockers.flatMap(blockerLines), ...plan.warnings.flatMap(warningLines)];
  if (plan.isDone) facts.push("Nothing to do.");
  if (plan.witnesses.length > 0) facts.push(`based on responses from: ${plan.witnesses.join(", ")}`);
  if (plan.rehearsal !== undefined && plan.blockers.length === 0) facts.push(rehearsalText(plan));
  if (facts.length > 0) lines.push(...facts.map(style.fact), "");
  for (const [index, step] of plan.steps.entries()) {
    const now = state?.steps.get(step.id);
    lines.push(...stepLines(style, index + 1, step, { brief, now, clients: plan.clients }));
  }
  // The top of a long plan is no longer on the screen.
  if (plan.blockers.length > 0 && plan.steps.length > 0)
    lines.push("", style.fact("REFUSED: do not run these steps now. The reasons are listed above the steps."));
  return `${lines.join("\n").trimEnd()}\n`;
}

/** Fewer variations than this prove too little. */
export const VARIATIONS_MIN = 50;

/** Returns "checked in 312 simulated runs", or says why the plan was not checked if there were fewer than 50. */
export function rehearsalText({ rehearsal, steps }: Pick<Plan, "rehearsal"> & Partial<Pick<Plan, "steps">>): string {
  const count = rehearsal?.variations ?? 0;
  if (count >= VARIATIONS_MIN) return `checked in ${count} simulated runs`;
  const isIdle = steps?.every(({ effects = [] }) => effects.length === 0) === true;
  const reason = rehearsal?.reason ?? (isIdle ? "no step changes a server" : undefined);
  if (count > 0 && reason !== undefined) return `simulation incomplete: ${reason}`;
  return reason === undefined ? "not checked by simulation" : `not checked by simulation: ${reason}`;
}

function blockerLines({ code, text, remedy }: PlanFinding): string[] {
  return [`REFUSED ${code}: ${text}`, ...remedyLine(remedy)];
}

function warningLines({ code, text, remedy }: PlanFinding): string[] {
  return [`warning ${code}: ${text}`, ...remedyLine(remedy)];
}

function remedyLine(remedy: string | undefined): string[] {
  return remedy === undefined ? [] : [`  remedy: ${remedy}`];
}

function restoreFacts(plan: Plan & Partial<RestorePlan>): string[] {
  const { members = [], sources = [], losses = [], profile, workFolder } = plan;
  if (workFolder === undefined || profile === undefined) return [];
  return [
    `plan ${plan.id}, created ${new Date(plan.createdMs).toISOString()}, profile ${profile}, ` +
      `work directory ${workFolder}`,
    ...members.map(
      ({ name, bootstraps, where, addresses }) =>
        `member ${name}${bootstraps ? " (creates the cluster)" : ""}: ${[where, Object.values(addresses).join(", ")].filter(Boolean).join("; ")}`,
    ),
    ...sources.map(
      ({ database, path, at, what, sha256 }) =>
        `source of ${DATABASE_NAMES[database]}: ${path} on ${at === HERE ? "this machine" : at} (${what}, SHA-256 ${sha256})`,
    ),
    ...losses.map((loss) => `loses ${loss}`),
  ];
}

export interface StepOptions {
  readonly brief?: boolean | undefined;
  /** The state of the step, such as `done`. */
  readonly now?: string | undefined;
  readonly clients?: readonly ClientReset[] | undefined;
  /** Printed instead of the actions. */
  readonly lines?: readonly string[] | undefined;
}

/** The lines of one step. */
export function stepLines(style: Style, number: number, step: Step, options: StepOptions = {}): string[] {
  const { brief, now, clients = [] } = options;
  const isYours = step.do.some(({ kind }) => kind === "tell") && isByHand(step);
  const label = isYours ? "[manual] " : now === undefined || now === "waiting" ? "" : `[${now}] `;
  const lines = [style.step(number, `${label}${step.title}`, markOf(step))];
  if (isYours) return [...lines, ...clients.map((client) => style.detail("run", clientText(client), true))];
  if (brief === true) return lines;
  for (const text of new Set(step.before.map(checkText))) lines.push(style.detail("needs", text));
  for (const text of options.lines ?? step.do.map(actionText)) lines.push(style.detail("", text, true));
  if (step.fence?.length)
    lines.push(
      style.detail(
        "note",
        `meanwhile, ovnha holds the ovn_northd lock on the Southbound servers of ${step.fence.join(", ")}`,
      ),
    );
  if (step.note !== undefined) lines.push(style.detail("note", step.note));
  for (const check of step.after) lines.push(style.detail("until", checkText(check)));
  if (step.undo.kind === "actions") lines.push(style.detail("undo", step.undo.title));
  if (step.undo.kind === "impossible") lines.push(style.detail("undo", `impossible: ${step.undo.reason}`));
  return lines;
}

/** That something is taken away, and that it cannot come back, are two different things. */
function markOf({ isDestructive, undo }: Step): string | undefined {
  if (!isDestructive) return undefined;
  return undo.kind === "impossible" ? "cannot be undone" : "disruptive";
}

function clientText({ who, command, note }: ClientReset): string {
  return `${who}: ${commandText(command)}   # ${note}`;
}

/** Escapes what Markdown would interpret; an underscore inside a word it leaves alone. A line feed would end the line. */
function plain(text: string): string {
  return visible(text).replace(/[\\`*<>[\]|#]|\b_|_\b/g, (character) => `\\${character}`);
}

/** A code span with more backticks around it than there are inside. */
function code(text: string): string {
  const flat = visible(text);
  const longest = Math.max(0, ...[...flat.matchAll(/`+/g)].map(([run]) => run.length));
  const fence = "`".repeat(longest + 1);
  return longest === 0 ? `${fence}${flat}${fence}` : `${fence} ${flat} ${fence}`;
}
