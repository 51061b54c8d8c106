/** A server that dies after it was added counts for the majority, and gives no vote. So it is stopped, and its id is removed. */
import { crashLoopOf, DATABASE_NAMES, type DatabaseKey, type SiteMember } from "@ovnha/cluster/internal/core";
import { PlanError } from "../../plan/error.ts";
import { serverRef } from "../../plan/server.ts";
import { alsoDown, memberOf, serviceActions } from "../../plan/site.ts";
import { isObserved, observed, type Step, step } from "../../plan/step.ts";
import { unlocked } from "../../steps/context.ts";
import { removeIdStep } from "../../steps/remove-id.ts";
import { configuredServers } from "../../survey/edge/servers.ts";
import { verify } from "./checks.ts";
import { RETURN_MS } from "./failed-start.ts";
import type { Run } from "./run.ts";
import { exitErrorIn, quoteError, readServerLog } from "./server-log.ts";
import { withTitle } from "../step-errors.ts";

/** How long the removal of an id may take, and when the request is repeated, in ms. */
const REMOVAL = { patienceMs: 60_000, waitMs: 60_000, repeatMs: 5_000 };

/** The servers of a member that failed while they joined, and that are no longer part of their clusters. */
export type Withdrawn = { readonly member: string; readonly databases: readonly DatabaseKey[] };

/** Thrown after a join was taken back. The plan cannot go on, because a removed id never comes back. */
export class WithdrawnError extends PlanError {
  readonly withdrawn: Withdrawn;

  constructor(reason: string, remedy: string, withdrawn: Withdrawn) {
    super("TOOL_FAILED", reason, { remedy });
    this.withdrawn = withdrawn;
  }
}

type Joiner = {
  readonly member: SiteMember;
  readonly key: DatabaseKey;
  readonly sid: string;
  readonly address: string;
  /** The members through which it joins. */
  readonly voters: readonly string[];
};

/** The servers that a step waits for, and that join a cluster which keeps its id. A restore can be undone as a whole. */
function joinersOf(now: Step, { plan: { steps }, options }: Run): Joiner[] {
  const effects = steps.flatMap(({ effects = [] }) => effects);
  return steps
    .flatMap((one) => one.do)
    .flatMap((action) => {
      if (action.kind !== "join-cluster") return [];
      const { member: name, database: key, sid, address } = action;
      const start = steps.find(({ id, undo }) => id === `start.${name}` && undo.kind === "impossible");
      const isAwaited =
        start !== undefined &&
        (now === start || (now.id === `verify.${key}` && steps.indexOf(start) < steps.indexOf(now)));
      const member = memberOf(options.site, name);
      const voters = effects.flatMap((effect) =>
        effect.type === "join" && effect.member === name && effect.database === DATABASE_NAMES[key]
          ? effect.through
          : [],
      );
      return isAwaited && member !== undefined ? [{ member, key, sid, address, voters }] : [];
    });
}

/** Watches the servers that join during one step. */
export class JoinWatch {
  readonly #run: Run;
  readonly #step: Step;
  readonly #joiners: readonly Joiner[];
  /** When each server was first seen dead although its cluster lists it, in ms of the monotonic clock. */
  readonly #diedMs = new Map<Joiner, number>();

  constructor(now: Step, run: Run) {
    this.#run = run;
    this.#step = now;
    this.#joiners = joinersOf(now, run);
  }

  /** Called while the step waits. @throws PlanError if a new voter has died, and has not come back. */
  async look(): Promise<void> {
    for (const joiner of await this.#failed())
      if (performance.now() - (this.#diedMs.get(joiner) ?? 0) > RETURN_MS)
        throw new PlanError("TOOL_FAILED", withTitle(this.#step, "the joining server has exited"));
  }

  /** Takes dead voters out after the step has failed, and returns the error to report. `perform` carries out an extra step. */
  async explain(error: Error, perform: (extra: Step) => Promise<void>): Promise<Error> {
    if (this.#joiners.length === 0 || this.#run.context.signal?.aborted === true) return error;
    const failed = await this.#failed();
    // The stop would write to the logs.
    const quotes = await Promise.all(this.#joiners.map((joiner) => this.#quote(joiner)));
    const failure = error instanceof PlanError ? error.reason : error.message;
    const reason = [failure, ...quotes.flat().filter((quote) => !failure.includes(quote))].join("; ");
    const [first] = failed;
    const hasRemedy = error instanceof PlanError && error.remedy !== undefined;
    if (first === undefined)
      return quotes.flat().length === 0 || hasRemedy ? error : new PlanError("TOOL_FAILED", reason);
    const { name } = first.member;
    const own = failed.filter(({ member }) => member.name === name);
    const names = own.map(({ key }) => DATABASE_NAMES[key]).join(" and ");
    const failures: string[] = [];
    await this.#withdraw(name, own, perform).catch((cause: Error) => failures.push(cause.message));
    const stillListed = await Promise.all(own.map((joiner) => this.#isListed(joiner)));
    if (failures.length > 0 && stillListed.some((isListed) => isListed !== false))
      return new PlanError(
        "TOOL_FAILED",
        `${reason}. The join could not be undone, so ${name} still counts toward the quorum: ${failures.join("; ")}`,
      );
    this.#run.notes.push(...failures);
    return new WithdrawnError(
      `${reason}. The join was undone, so ${name} does not count toward the quorum of ${names}`,
      `fix what made the server on ${name} exit, but do not start the server manually`,
      { member: name, databases: own.map(({ key }) => key) },
    );
  }

  /** Only the member's own host can show a death: a server that we cannot reach may work. */
  async #failed(): Promise<Joiner[]> {
    const { context } = this.#run;
    const hasFailed = async (joiner: Joiner): Promise<boolean> => {
      const { member, key } = joiner;
      const isDown = async (): Promise<boolean> =>
        (await verify({ kind: "unlocked", at: member.name, path: member.databases[key].file }, context)) === undefined;
      if (!this.#diedMs.has(joiner)) {
        // It may have started and joined between the first two questions.
        if (!((await isDown()) && (await this.#isListed(joiner)) && (await isDown()))) return false;
        this.#diedMs.set(joiner, performance.now());
      }
      const isBack = await verify({ kind: "connected", server: serverRef(member, key), cid: undefined }, context);
      if (isBack === undefined) this.#diedMs.delete(joiner);
      // A server that has come back may need long to load its file, so the host must show the death again.
      return (
        isBack !== undefined &&
        ((await isDown()) || crashLoopOf(await readServerLog(joiner, context), Date.now()) !== undefined)
      );
    };
    const verdicts = await Promise.all(this.#joiners.map(hasFailed));
    return this.#joiners.filter((_joiner, index) => verdicts[index]);
  }

  /** Undefined if no member answers. */
  async #isListed({ key, sid, address, voters }: Joiner): Promise<boolean | undefined> {
    const { context, options } = this.#run;
    const asked = options.site.members.filter(({ name }) => voters.includes(name));
    const lists = await Promise.all(
      asked.map((member) => configuredServers(context.tools(member.name), serverRef(member, key)).catch(() => [])),
    );
    const lines = lists.flat();
    return lines.length === 0 ? undefined : lines.some((one) => sid.startsWith(one.shortId) && one.address === address);
  }

  async #quote(joiner: Joiner): Promise<string[]> {
    const log = await readServerLog(joiner, this.#run.context);
    const error = exitErrorIn(log) ?? crashLoopOf(log, Date.now())?.error;
    return error === undefined ? [] : [quoteError(joiner, error)];
  }

  /** The file stays in its place: a start script that finds none could create a second cluster. */
  async #withdraw(name: string, joiners: readonly Joiner[], perform: (extra: Step) => Promise<void>): Promise<void> {
    const { site } = this.#run.options;
    const databases: string[] = joiners.map(({ key }) => DATABASE_NAMES[key]);
    // A shared pod stays, if its other server may have a vote.
    const other = databases.flatMap((of) => alsoDown(site, "stop", name, of)).find((of) => !databases.includes(of));
    if (other !== undefined)
      throw new PlanError("REFUSED", `stopping the joining server would also stop ${other} on ${name}`);
    const title = `Undo the join: stop ${databases.join(" and ")} on ${name}`;
    const removals = joiners.map(({ member, key, sid, address, voters }) =>
      removeIdStep(site, {
        ...REMOVAL,
        id: `remove.${key}.${sid.slice(0, 8)}`,
        title: `Undo the join: remove the new server ID ${sid.slice(0, 4)} from ${DATABASE_NAMES[key]}`,
        database: DATABASE_NAMES[key],
        serverId: sid,
        address,
        through: voters,
        evidence: [
          unlocked({ member, key }),
          ...observed({ type: "unheard", database: DATABASE_NAMES[key], server: `${sid.slice(0, 4)}@${address}` }),
        ],
      }),
    );
    // The server may be about to return, so it is stopped only if the others neither hear it nor need its vote.
    const before = removals.flatMap((removal) => removal.before).filter(isObserved);
    const actions = serviceActions(site, "stop", name, databases);
    const stop = step({
      id: `stop.${name}`,
      phase: "stop",
      title,
      before,
      patienceMs: REMOVAL.patienceMs,
      do: actions,
    });
    // After a stop that has failed, a supervisor may start the server again, so its id must stay.
    for (const extra of [stop, ...removals]) await perform(extra);
  }
}
