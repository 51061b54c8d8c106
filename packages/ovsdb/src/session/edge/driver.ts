import type { OvsdbError } from "../../error/index.ts";
import type { Json } from "../../wire/json.ts";
import type { Endpoint } from "../../connection/remote.ts";
import {
  createSession,
  deadlineMs,
  type Effect,
  type Input,
  monitorOfRequest,
  monitorOfUpdate,
  type SessionOptions,
  type SessionState,
  step,
} from "../index.ts";
import type { Clock } from "../../runtime/edge/clock.ts";
import { frameChannel } from "../../runtime/edge/diagnostics.ts";
import type { Connection, Dialer } from "../../connection/connection.ts";
import type { RowContext, RowReader, RowSink } from "../../wire/message-spine.ts";
import type { CallCarrier, SentOn } from "./calls.ts";
import { HostNames } from "./host-names.ts";

/** Receives the effects that do not concern connections and timers. */
export interface DriverHost {
  readonly clientName: string;
  onEffect(effect: Exclude<Effect, { type: "dial" | "hangUp" | "send" }>): void;
  /** Returns what takes the rows of a monitor's large messages while they arrive. */
  rowTaker(monitor: number): RowTaker | undefined;
}

/** Each method that gets a row returns true if it has taken the row; see `RowSink`. */
export interface RowTaker {
  /** A row of the reply to a monitor request. */
  onRow(requestId: number, head: readonly Json[], table: string, uuid: string, rowUpdate: Json): boolean;
  /** Returns a reader for the next rows of that reply. */
  rowReader(requestId: number, table: string): RowReader | undefined;
  /** A row of an update. `params` is the array of its message, which is not complete yet. */
  onUpdateRow(version: 1 | 2 | 3, params: readonly Json[], table: string, uuid: string, rowUpdate: Json): boolean;
  /** Returns a reader for the next rows of that update. */
  updateReader(params: readonly Json[], table: string): RowReader | undefined;
}

/** Returns the monitor version of a message, if it is an update and the rows are in the place of its table updates. */
function versionOfUpdate({ id, method, head }: RowContext): 1 | 2 | 3 | undefined {
  if (id !== null) return undefined;
  if (head.length === 2) return method === "update3" ? 3 : undefined;
  if (head.length !== 1) return undefined;
  return method === "update2" ? 2 : method === "update" ? 1 : undefined;
}

/** Runs the session machine on real connections and a real clock. */
export class SessionDriver {
  readonly state: SessionState;
  readonly #host: DriverHost;
  readonly #dial: Dialer;
  readonly #clock: Clock;
  readonly #names: HostNames | undefined;
  readonly #connections = new Map<number, Connection>();
  readonly #inputs: Input[] = [];
  #sentOn: SentOn | undefined;
  #sentOnLink: number | undefined;
  #stepping = false;
  #disarm: (() => void) | undefined;
  #armedMs = Number.POSITIVE_INFINITY;

  constructor(options: SessionOptions, host: DriverHost, dial: Dialer, clock: Clock) {
    this.state = createSession(options, clock.nowMs());
    this.#host = host;
    this.#dial = dial;
    this.#clock = clock;
    this.#names = options.resolvesNames ? new HostNames(this.state, (input) => this.feed(input), clock) : undefined;
  }

  /** The endpoints as the application gave them, with their host names. */
  get givenEndpoints(): readonly Endpoint[] {
    return this.#names?.given ?? this.state.options.endpoints;
  }

  /** Replaces the endpoints. */
  setEndpoints(given: readonly Endpoint[], cid: string | undefined): void {
    this.feed({ type: "setEndpoints", endpoints: this.#names?.replace(given) ?? given, cid });
  }

  /** Takes one input. An input that arrives during another one is handled after it. */
  feed(input: Input): void {
    this.#inputs.push(input);
    if (this.#stepping) return;
    this.#stepping = true;
    try {
      for (let next = this.#inputs.shift(); next !== undefined; next = this.#inputs.shift()) {
        const effects = step(this.state, this.#clock.nowMs(), next);
        if (this.state.linksTouched) this.#names?.update();
        for (const effect of effects) this.#perform(effect);
      }
    } finally {
      this.#stepping = false;
      this.#arm();
    }
  }

  /** The connection in use. The object stays the same as long as the connection does. */
  get sentOn(): SentOn | undefined {
    const link = this.state.active === undefined ? undefined : this.state.links.get(this.state.active);
    if (link === undefined) return undefined;
    if (this.#sentOnLink !== link.id) {
      const { cid, model = "standalone" } = link.row ?? {};
      this.#sentOn = { endpoint: link.at.name, clusterId: cid, isStandalone: model === "standalone" };
      this.#sentOnLink = link.id;
    }
    return this.#sentOn;
  }

  /** Whether the server in use reports that it is the leader. */
  get isOnLeader(): boolean {
    const { active, links } = this.state;
    return active !== undefined && links.get(active)?.row?.leader === true;
  }

  /** Returns a carrier that sends calls through this session. */
  carrier(unavailable: () => OvsdbError): CallCarrier {
    return {
      clientName: this.#host.clientName,
      isReady: () => this.state.status.state === "ready",
      send: (token, method, params) => this.feed({ type: "call", token, method, params }),
      cancel: (token) => this.feed({ type: "cancel", token }),
      unavailable,
      sentOn: () => this.sentOn,
    };
  }

  /** Connections that are open or being opened. */
  get openLinks(): number {
    return this.#connections.size;
  }

  #perform(effect: Effect): void {
    switch (effect.type) {
      case "dial":
        return this.#open(effect.link, effect.endpoint);
      case "hangUp":
        this.#connections.get(effect.link)?.close();
        this.#connections.delete(effect.link);
        return;
      case "send":
        this.#connections.get(effect.link)?.send(effect.message);
        return;
      default:
        return this.#host.onEffect(effect);
    }
  }

  #open(link: number, endpoint: Endpoint): void {
    const events = {
      clientName: this.#host.clientName,
      opened: (): void => this.#fromLink(link, { type: "opened", link }),
      bytes: (count: number): void => this.#fromLink(link, { type: "bytes", link, count }),
      message: (message: Extract<Input, { type: "message" }>["message"]): void =>
        this.#fromLink(link, { type: "message", link, message }),
      closed: (error: Extract<Input, { type: "lost" }>["error"]): void => {
        if (!this.#connections.delete(link)) return;
        this.feed({ type: "lost", link, error });
      },
    };
    this.#connections.set(link, this.#dial(endpoint, events, this.#sinkOf(link)));
  }

  #sinkOf(link: number): RowSink {
    const takerOf = (monitor: number | undefined): RowTaker | undefined =>
      monitor === undefined || !this.#connections.has(link) ? undefined : this.#host.rowTaker(monitor);
    const sink = (context: RowContext, table: string, uuid: string, rowUpdate: Json): boolean => {
      const { id, head } = context;
      if (typeof id === "number")
        return takerOf(monitorOfRequest(this.state, link, id))?.onRow(id, head, table, uuid, rowUpdate) ?? false;
      const version = versionOfUpdate(context);
      // A subscriber of the channel gets updates with their rows.
      if (version === undefined || frameChannel.hasSubscribers) return false;
      const taker = takerOf(monitorOfUpdate(this.state, link, head[0]));
      return taker?.onUpdateRow(version, head, table, uuid, rowUpdate) ?? false;
    };
    sink.readerOf = (context: RowContext, table: string): RowReader | undefined => {
      const { id, head } = context;
      if (typeof id === "number") return takerOf(monitorOfRequest(this.state, link, id))?.rowReader(id, table);
      if (versionOfUpdate(context) === undefined) return undefined;
      return takerOf(monitorOfUpdate(this.state, link, head[0]))?.updateReader(head, table);
    };
    return sink;
  }

  #fromLink(link: number, input: Input): void {
    if (this.#connections.has(link)) this.feed(input);
  }

  #arm(): void {
    const wantedMs = deadlineMs(this.state);
    // If the deadline has moved to a later time, the old timer stays: moving it each time would cost more.
    if (wantedMs >= this.#armedMs && !this.state.closed) return;
    this.#disarm?.();
    this.#disarm = undefined;
    this.#armedMs = wantedMs;
    if (wantedMs === Number.POSITIVE_INFINITY) return;
    this.#disarm = this.#clock.after(wantedMs - this.#clock.nowMs(), () => {
      this.#disarm = undefined;
      this.#armedMs = Number.POSITIVE_INFINITY;
      this.feed({ type: "woke" });
    });
  }
}
