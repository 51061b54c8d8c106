/** A restart plan as an operator carries it out: conditions, commands, and what to do if a condition is not met. */
import { DATABASE_OF, type DatabaseLayout, findProfile, SETTLE_TIMERS } from "@ovnha/cluster/internal/core";
import { formatDuration } from "../scenario/duration.ts";
import type { StopHow } from "../scenario/types.ts";
import type { Wait } from "./what-if.ts";

export type PlanStep = {
  readonly number: number;
  /** The member to restart; undefined for a step that restarts none. */
  readonly member?: string | undefined;
  /** All of these must hold before the commands are run. */
  readonly gate: readonly string[];
  /** Stop waiting for the gate after this time. */
  readonly gateWithinMs: number;
  /**
   * The commands of `ovnha` that carry out the step on a real cluster. `ovnha kick` cannot tell
   * whether a silent server will return.
   */
  readonly ovnha: readonly string[];
  /** The same by hand, with the paths of the Debian packages. */
  readonly commands: readonly string[];
  /** The parts of each line of `commands`. */
  readonly manual: readonly {
    /** Such as "on the leader". */
    readonly place: string;
    /** Whether `text` is for a shell or for the operator. */
    readonly kind: "command" | "instruction";
    readonly text: string;
    readonly notes: readonly string[];
  }[];
  /** What to do if the gate does not open. */
  readonly backOut: string;
};

type PlacedAction = NonNullable<PlanStep["manual"]>[number];
type Action = Omit<PlacedAction, "place">;

type Variant = {
  readonly order: readonly string[];
  readonly how: StopHow;
  readonly wipe: boolean;
  readonly kick: boolean;
  readonly kickGhosts: boolean;
  readonly wait: Wait;
};

/** Paths are those of the Debian packages. Without a database name they are those of the Northbound database. */
function layoutOf(database: string | undefined): DatabaseLayout {
  return findProfile("debian").databases[database === DATABASE_OF.sb ? "sb" : "nb"];
}

/** Returns the command that stops a server, with a note behind a hash sign if the operator needs one. */
export function stopCommand(how: StopHow, database?: string): string {
  return actionText(stopAction(how, database));
}

function actionText({ text, notes }: Action): string {
  return notes.length === 0 ? text : `${text}    # ${notes.join("; ")}`;
}

function byHand(manual: readonly PlacedAction[]): Pick<PlanStep, "commands" | "manual"> {
  return { commands: manual.map((action) => `${action.place}: ${actionText(action)}`), manual };
}

function instruction(text: string): Action {
  return { kind: "instruction", text, notes: [] };
}

function stopAction(how: StopHow, database: string | undefined): Action {
  const { controlSocket, pidFile } = layoutOf(database);
  const isKnown = database === DATABASE_OF.nb || database === DATABASE_OF.sb;
  const noted = (text: string, path: string, ...notes: readonly string[]): Action => ({
    kind: "command",
    text,
    notes: isKnown ? notes : [...notes, `for ${DATABASE_OF.sb}: ${path}`],
  });
  const southbound = layoutOf(DATABASE_OF.sb);
  switch (how) {
    case "exit":
      return noted(
        `ovs-appctl -t ${controlSocket} exit`,
        southbound.controlSocket,
        "a leader transfers leadership first",
      );
    case "terminate":
      return noted(`kill -TERM "$(cat ${pidFile})"`, southbound.pidFile);
    case "kill":
      return noted(`kill -KILL "$(cat ${pidFile})"`, southbound.pidFile);
    case "powerloss":
      return instruction("power off the machine");
  }
}

export type StepFacts = {
  readonly electionTimerMs: number;
  readonly downMs: number;
  /** Configured ids that no server has. Default: 0. */
  readonly ghosts?: number | undefined;
  /** What people call the members, such as "m2 (2b3c at tcp:10.0.0.2:6643)". Default: the name. */
  readonly labels?: Readonly<Record<string, string>> | undefined;
  /** The names of the members in the site file. Default: the name, or a placeholder for a member that has an id. */
  readonly siteNames?: Readonly<Record<string, string>> | undefined;
  /** The server ids of the members of a real cluster. */
  readonly ids?: Readonly<Record<string, string>> | undefined;
  /** Default: "OVN_Northbound". */
  readonly database?: string | undefined;
  /** The server ids that no server has any more, if they are known. */
  readonly ghostIds?: readonly string[] | undefined;
};

/** Returns the steps of a plan. Ghost ids are removed first, because the gate of a restart requires that there are none. */
export function stepsOf(variant: Variant, facts: StepFacts): PlanStep[] {
  const restarts = restartsOf(variant, facts);
  return variant.kickGhosts ? [kickStep(facts), ...restarts] : restarts;
}

function kickAction(id: string, database: string = DATABASE_OF.nb, ...notes: readonly string[]): PlacedAction {
  const text = `ovs-appctl -t ${layoutOf(database).controlSocket} cluster/kick ${database} ${id}`;
  return { place: "on the leader", kind: "command", text, notes };
}

function shortName(database: string = DATABASE_OF.nb): string {
  return database === DATABASE_OF.nb ? "nb" : database === DATABASE_OF.sb ? "sb" : wordOr(database, "DATABASE");
}

/** A text that a shell would not take as one plain word is left for the operator to fill in. */
function wordOr(text: string, placeholder: string): string {
  return /^\w[\w.-]*$/.test(text) ? text : placeholder;
}

function ghostKicks({ database, ghostIds = [] }: StepFacts): string[] {
  return (ghostIds.length > 0 ? ghostIds : ["ID"]).map((id) => `ovnha kick ${shortName(database)} ${id}`);
}

function ovnhaOf({ wipe, kickGhosts, order }: Variant, facts: StepFacts, member: string): string[] {
  const { ghosts = 0, database, siteNames = {}, ids = {} } = facts;
  // The name in the simulation may be that of another member in the site file.
  const name = wordOr(siteNames[member] ?? (member in ids ? `NAME-OF-${ids[member]}` : member), "MEMBER");
  // Without --db, the database that the plan is not about would lose its file too.
  const only = database === undefined ? "" : ` --db ${shortName(database)}`;
  // The gate stays shut while there is a ghost, also where the plan by hand does not wait for that.
  const kicks = ghosts > 0 && !kickGhosts && member === order[0] ? ghostKicks(facts) : [];
  return [...kicks, wipe ? `ovnha replace ${name}${only} --accept still-alive` : `ovnha restart ${name}`];
}

function kickStep(facts: StepFacts): PlanStep {
  const { electionTimerMs, database, ghostIds = [] } = facts;
  const kicks = ghostIds.map((id) => kickAction(id, database));
  return {
    number: 1,
    gate: [
      "no server uses the ID any more, including servers that are temporarily down or unreachable",
      "cluster/status on the leader shows no connection or recent message from the ID",
      "cluster/status on every running member shows the same leader and term",
    ],
    gateWithinMs: 20 * (electionTimerMs + 1000),
    ovnha: ghostKicks(facts),
    ...byHand(kicks.length > 0 ? kicks : [kickAction("ID", database, "repeat for each stale server ID")]),
    backOut: "do not remove the ID. Find out which server uses it",
  };
}

function restartsOf(variant: Variant, facts: StepFacts): PlanStep[] {
  const { electionTimerMs, downMs, database, labels = {} } = facts;
  const { order, how, wipe, kick, kickGhosts } = variant;
  const on = (member: string, action: Action): PlacedAction => ({ place: `on ${labels[member] ?? member}`, ...action });
  return order.map((member, i) => ({
    number: i + 1 + (kickGhosts ? 1 : 0),
    member,
    gate: gateOf(variant, i === 0 ? undefined : (labels[order[i - 1] ?? ""] ?? order[i - 1]), electionTimerMs),
    gateWithinMs: downMs + 20 * (electionTimerMs + 1000),
    ovnha: ovnhaOf(variant, facts, member),
    ...byHand([
      on(member, stopAction(how, database)),
      ...(wipe
        ? [on(member, instruction("move the database file away, so that the server rejoins under a new ID"))]
        : []),
      on(member, instruction("start the server")),
      ...(wipe && kick
        ? [kickAction("OLD-ID", database, "only after the member has rejoined under its new server ID")]
        : []),
    ]),
    backOut: `do not restart another member. Bring ${labels[member] ?? member} back first, and check its log`,
  }));
}

function gateOf({ wait }: Variant, last: string | undefined, electionTimerMs: number): string[] {
  if (wait === "healthy")
    return [
      "cluster/status on every member shows the same leader and term",
      "every configured server is connected, and no server ID is stale",
      "every follower's match_index has reached the leader's commit index",
      `all of this has been true for ${formatDuration(SETTLE_TIMERS * electionTimerMs)}`,
    ];
  if (last === undefined) return [];
  return [wait === "joined" ? `${last} is connected` : `the previous stop was at least ${formatDuration(wait)} ago`];
}
