/** The sessions of a member with the other members: JSON-RPC notifications, inactivity probes, and new attempts. */
import { type Json, parseEndpoint } from "@ovnha/client/core";
import {
  type Connection,
  type Dialer,
  type JsonRpcMessage,
  notification,
  request,
  success,
} from "@ovnha/client/transport";
import { type Arrival, decodeRaftMessage, encodeRaftMessage, type Message } from "@ovnha/raft";
import type { Connect, Life } from "./life.ts";

/** Wait before an address is dialled again, in ms. */
const REDIAL_MS = 100;
/** Time between checks for silent sessions, in ms. */
const SAMPLE_MS = 250;
/** Sessions at one time. Further connections are closed. */
const SESSIONS_MAX = 256;

export interface PeersOptions {
  readonly life: Life;
  readonly dial: Dialer;
  readonly arrive: (input: Arrival) => void;
  /** Silence after which a peer is probed; after the same time again its session is closed. 0: no probes. */
  readonly probeMs: () => number;
  /** True while the failure test `stop-raft-rpc` is engaged. */
  readonly isMuted: () => boolean;
  readonly warn: (text: string) => void;
}

interface Session {
  readonly connection: Connection;
  /** When bytes arrived, or the probe was sent. */
  sinceMs: number;
  isProbed: boolean;
  /** A message was ignored, so the later ones must not be delivered. */
  hasGap: boolean;
}

export class Peers {
  readonly #options: PeersOptions;
  readonly #sessions = new Map<number, Session>();
  /** For each address that is wanted: how to end its session, or the wait for the next attempt. */
  readonly #dialled = new Map<string, () => void>();
  #count = 0;
  /** Unsent bytes at which a session is closed (`cluster/set-backlog-threshold`). */
  backlogBytesMax: number = Number.POSITIVE_INFINITY;

  constructor(options: PeersOptions) {
    this.#options = options;
    options.life.after(SAMPLE_MS, () => this.#probe());
  }

  get backlogBytes(): number {
    return [...this.#sessions.values()].reduce((sum, { connection }) => sum + connection.backlogBytes, 0);
  }

  accept(connect: Connect): void {
    if (this.#sessions.size < SESSIONS_MAX) this.#open(connect, undefined, () => {});
    else connect({ opened() {}, bytes() {}, message() {}, closed() {} }).close();
  }

  /** Keeps a session to the address open until {@link undial}. */
  dial(address: string): void {
    const { life, dial, warn } = this.#options;
    let endpoint: ReturnType<typeof parseEndpoint>;
    try {
      endpoint = parseEndpoint(address);
    } catch (error) {
      return warn(`${address}: cannot connect (${(error as Error).message})`);
    }
    const end = (): void => this.reset(session);
    const redial = (): void => {
      if (this.#dialled.get(address) !== end) return;
      const cancel = life.after(REDIAL_MS, () => this.dial(address));
      this.#dialled.set(address, cancel);
    };
    const session = this.#open((events) => dial(endpoint, events), address, redial);
    this.#dialled.set(address, end);
  }

  undial(address: string): void {
    this.#dialled.get(address)?.();
    this.#dialled.delete(address);
  }

  send(session: number, message: Message): void {
    const connection = this.#sessions.get(session)?.connection;
    if (connection === undefined) return;
    if (connection.backlogBytes > this.backlogBytesMax) {
      this.#options.warn(`excessive sending backlog of ${connection.backlogBytes} bytes, disconnecting`);
      return this.reset(session);
    }
    const { method, params } = encodeRaftMessage(message);
    connection.send(notification(method, params));
  }

  reset(session: number): void {
    this.#sessions.get(session)?.connection.close();
    this.#sessions.delete(session);
  }

  #open(connect: Connect, address: string | undefined, onClosed: () => void): number {
    const { life, arrive } = this.#options;
    const session = ++this.#count;
    const connection = life.open(connect, {
      opened: () =>
        this.#sessions.has(session) && address !== undefined && arrive({ type: "session_up", session, address }),
      bytes: () => Object.assign(state, { sinceMs: life.clock.nowMs(), isProbed: false }),
      message: (message) => this.#sessions.has(session) && this.#receive(session, state, message),
      closed: () => {
        this.#sessions.delete(session);
        arrive({ type: "session_down", session });
        onClosed();
      },
    });
    const state: Session = { connection, sinceMs: life.clock.nowMs(), isProbed: false, hasGap: false };
    this.#sessions.set(session, state);
    if (address === undefined) life.run(() => arrive({ type: "session_up", session, address }));
    return session;
  }

  #receive(session: number, state: Session, message: JsonRpcMessage): void {
    const { arrive, isMuted, warn } = this.#options;
    if (isMuted()) state.hasGap = true;
    else if (state.hasGap) this.reset(session);
    if (state.hasGap || !("method" in message)) return;
    const { method } = message;
    const params = (message.params ?? []) as readonly Json[];
    if (method === "echo" && "id" in message) return state.connection.send(success(message.id as Json, params));
    try {
      arrive({ type: "receive", session, message: decodeRaftMessage({ method, params }) });
    } catch (error) {
      // As in ovsdb-server, the session stays.
      warn((error as Error).message);
    }
  }

  #probe(): void {
    const { life, probeMs, isMuted } = this.#options;
    life.after(SAMPLE_MS, () => this.#probe());
    const [nowMs, limitMs] = [life.clock.nowMs(), probeMs()];
    if (limitMs === 0 || isMuted()) return;
    for (const [session, state] of this.#sessions) {
      if (nowMs - state.sinceMs < limitMs) continue;
      if (state.isProbed) this.reset(session);
      else state.connection.send(request("echo", "echo", []));
      Object.assign(state, { sinceMs: nowMs, isProbed: true });
    }
  }
}
