/** Verifies that the client addresses which worked before an operation still work after it. Other checks use Unix sockets. */
import { setTimeout as pause } from "node:timers/promises";
import type { JournalEvent } from "../../plan/journal.ts";
import type { Direction, Move } from "../../plan/progress.ts";
import type { ServerFacts } from "../../plan/server.ts";
import { type Places, placesOf } from "../../survey/edge/places.ts";
import { type AskedServer, askServer } from "../../survey/edge/servers.ts";
import { type ClientAddress, clientAddressesOf, isTakenOut, reopenRemedy } from "../client-addresses.ts";
import type { ExecuteOptions, Run } from "./run.ts";

/** The shortest wait for a server that does not answer at all, in ms. A plan for a large database allows longer. */
const WAIT_MS = 60_000;
/** An address is closed after this many failures in a row while its server works. Unlike a time, a count suits slow machines. */
const FAILURES_MAX = 30;
/** An address that has not answered this machine after this time, in ms, may be behind a firewall. */
const FIREWALL_MS = 1_000;

type Failure = { readonly client: ClientAddress; readonly isServing: boolean };

export class ClientWatch implements Disposable {
  readonly #end = new AbortController();
  readonly #places: Places;
  readonly #clients: readonly ClientAddress[];
  /** The addresses that have worked, each with the ID of its server if this process has seen it. */
  readonly #working = new Map<string, string | undefined>();

  /** Starts to try the addresses. Nothing waits for the answers, so an address that is down does not delay a repair. */
  constructor(
    { site, runners, observe, checksClients = true, signal }: ExecuteOptions,
    direction: Direction,
    events: readonly JournalEvent[],
  ) {
    this.#places = placesOf(site, runners, AbortSignal.any([this.#end.signal, ...(signal ? [signal] : [])]));
    const recorded = events.flatMap((event) => (event.type === "begun" ? (event.clientAddresses ?? []) : []));
    const all = checksClients && observe === undefined ? clientAddressesOf(site) : [];
    // An undo may close an address that only the operation itself has opened.
    const original = events.find((event) => event.type === "begun")?.clientAddresses ?? [];
    this.#clients = direction === "undo" ? all.filter(({ address }) => original.includes(address)) : all;
    if (direction === "forward") for (const address of recorded) this.#working.set(address, undefined);
    for (const client of this.#clients)
      void this.#connect(client).then((facts) => {
        if (facts !== undefined) this.#working.set(client.address, facts.sid);
      });
  }

  /** Adds the working addresses to a journal event, so that a resumed operation verifies them too. */
  annotate(event: JournalEvent): JournalEvent {
    const clientAddresses = [...this.#working.keys()];
    return event.type === "begun" && clientAddresses.length > 0 ? { ...event, clientAddresses } : event;
  }

  /**
   * Waits for the addresses before the plan closes, and before it tests ovn-northd, which a closed address would make look faulty.
   * Returns undefined if all work, if the move needs no check, or if the operation was interrupted.
   */
  async findClosed(move: Move, run: Run): Promise<{ readonly reason: string; readonly repair: string } | undefined> {
    // Stopping early must not skip a step that starts something, such as the standby instances of ovn-northd.
    const onlyChecksRemain = run.plan.steps.every(({ id, acts }) => !acts || run.state().steps.get(id) === "done");
    const isDue =
      move.kind === "close" || (move.kind === "step" && move.step.id === "prove.northd" && onlyChecksRemain);
    // A plan that takes a recovery back returns to the earlier outage on purpose.
    const failures = isDue && run.plan.undoes === undefined ? await this.#waitForAll(run) : [];
    if (failures.length === 0) return undefined;
    const names = failures.map(
      ({ client: { address, server } }) => `${address} (${server.databaseName} on ${server.member})`,
    );
    return {
      reason: `clients can no longer connect to ${names.join(", ")}, which worked before this operation`,
      repair: failures.map(({ client, isServing }) => reopenRemedy(client, isServing)).join("\nAlso, "),
    };
  }

  async #waitForAll({ plan, state, options }: Run): Promise<Failure[]> {
    const { pollMs = 500, signal, onProgress } = options;
    const writeWaitsMs = plan.steps
      .flatMap((step) => step.do)
      .map((action) => (action.kind === "prove" && action.proof.type === "write" ? action.waitMs : 0));
    const endMs = performance.now() + Math.max(WAIT_MS, ...writeWaitsMs);
    const waitFor = async (client: ClientAddress): Promise<Failure[]> => {
      const { address, server } = client;
      for (let tries = 1, failuresInRow = 0; signal?.aborted !== true; tries++) {
        if ((await this.#connect(client)) !== undefined) break;
        const isServing = (await this.#ask(server))?.connected === true;
        failuresInRow = isServing ? failuresInRow + 1 : 0;
        if (failuresInRow >= FAILURES_MAX || performance.now() > endMs) return [{ client, isServing }];
        if (tries === 2) onProgress?.({ type: "note", text: `waiting for ${address} to accept clients again` });
        await pause(pollMs, undefined, { signal }).catch(() => {});
      }
      return [];
    };
    const expected = this.#clients.filter(
      ({ address, server }) =>
        this.#working.has(address) && !isTakenOut(plan, state(), server.member, this.#working.get(address)),
    );
    return (await Promise.all(expected.map(waitFor))).flat();
  }

  /** Tries an address from this machine, and then on its member. A server without a leader answers too. */
  async #connect({ address, server, fromHere, fromMember }: ClientAddress): Promise<ServerFacts | undefined> {
    const atAddress = { ...server, remotes: [address] };
    const direct = fromHere ? this.#ask(atAddress) : undefined;
    if (!fromMember) return await direct;
    const prompt = await Promise.race([direct, pause(FIREWALL_MS, undefined, { ref: false })]);
    return prompt ?? (await this.#ask({ ...atAddress, onMember: true })) ?? (await direct);
  }

  async #ask(server: AskedServer): Promise<ServerFacts | undefined> {
    try {
      return await askServer(this.#places.tools(server.member), server, this.#places.tls);
    } catch {
      return undefined;
    }
  }

  [Symbol.dispose](): void {
    this.#end.abort();
  }
}
