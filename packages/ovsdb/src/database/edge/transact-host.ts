/** Gives the transactions of a client what they need of it. */
import { formatEndpoint } from "../../connection/remote.ts";
import type { UnavailableError } from "../../error/index.ts";
import type { Clock } from "../../runtime/edge/clock.ts";
import type { Calls } from "../../session/edge/calls.ts";
import type { SessionDriver } from "../../session/edge/driver.ts";
import { EditQueue } from "../../transaction/edge/edit-queue.ts";
import type { TransactHost } from "../../transaction/edge/host.ts";
import { LeaderConnection } from "../../transaction/edge/leader.ts";
import { newWriteKey } from "../../transaction/edge/write-key.ts";
import { WriteQueue } from "../../transaction/edge/write-queue.ts";
import type { CurrentSchema } from "../current-schema.ts";
import type { Limits, OpenOptions } from "./options.ts";

export type ClientParts = {
  readonly database: string;
  readonly options: OpenOptions;
  readonly limits: Required<Limits>;
  readonly clock: Clock;
  readonly driver: SessionDriver;
  readonly calls: Calls;
  readonly closing: AbortSignal;
  readonly isLive: TransactHost["isLive"];
  schema(): CurrentSchema;
  /** The error of a call that finds no server. */
  unavailable(): UnavailableError;
  /** Opens another client of the same database. */
  open(options: OpenOptions): Promise<TransactHost>;
};

export function newTransactHost(parts: ClientParts): TransactHost {
  const { database, options, limits, clock, driver, calls, closing } = parts;
  const leader = new LeaderConnection(clock, (signal) => {
    const remote = driver.givenEndpoints.map(formatEndpoint);
    const { cid } = driver.state.options;
    if (cid !== undefined) remote.push(`cid:${cid}`);
    return parts.open({ ...options, remote, server: "leader", signal });
  });
  const host: TransactHost = {
    clientName: options.clientName ?? database,
    database,
    clock,
    closing,
    transactMs: limits.transactMs,
    comment: options.comment,
    retryWrites: options.retryWrites ?? false,
    edits: new EditQueue(),
    writes: new WriteQueue(limits.pendingCallsMax),
    key: newWriteKey(clock),
    encoder: () => parts.schema().encoder,
    keyPlace: () => parts.schema().keyPlace,
    call: (method, params, timeoutMs, callOptions) => calls.start(method, params, timeoutMs, callOptions),
    sentOn: () => driver.sentOn,
    unavailable: () => (driver.state.status.state === "ready" ? undefined : parts.unavailable()),
    isLive: parts.isLive,
    usesLeader: () => driver.state.options.server === "leader",
    isOnLeader: () => driver.isOnLeader,
    withLeader: (signal, ask) => (!closing.aborted && host.usesLeader() ? ask(host) : leader.use(signal, ask)),
  };
  return host;
}
