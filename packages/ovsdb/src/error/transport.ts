/** Errors of connections: not established, lost, or with data that is not OVSDB. */
import { OvsdbError, type OvsdbErrorFields } from "./base.ts";

/** The peer sent something that is not OVSDB, or contradicts its own schema or history. */
export class ProtocolError extends OvsdbError {
  override readonly name: string = "ProtocolError";
  constructor(message: string, fields: OvsdbErrorFields = {}) {
    super("PROTOCOL", message, { origin: "transport", ...fields });
  }
}

/** The connection could not be established, or was lost during a call that changes no data. */
export class TransportError extends OvsdbError {
  override readonly name: string = "TransportError";
  /** The error code of the system, such as "ECONNREFUSED", if there is one. */
  readonly reason: string | undefined;
  constructor(message: string, fields: OvsdbErrorFields & { readonly reason?: string | undefined } = {}) {
    super("TRANSPORT", message, { origin: "transport", ...fields });
    this.reason = fields.reason;
  }
}

/** Why a TLS handshake failed. The TLS library can add other values. */
export type TlsReason =
  | "expired"
  | "not-yet-valid"
  | "wrong-host"
  | "unknown-ca"
  | "self-signed"
  | "no-client-certificate"
  | "revoked"
  | "bad-key"
  | "alert"
  | "not-tls"
  | (string & {});

/** A TLS handshake failed; `reason` says why. */
export class TlsError extends OvsdbError {
  override readonly name: string = "TlsError";
  readonly reason: TlsReason;
  constructor(reason: TlsReason, message: string, fields: OvsdbErrorFields = {}) {
    super("TLS", message, { origin: "transport", ...fields });
    this.reason = reason;
  }
}

export type EndpointReasonKind =
  | "refused-follower"
  | "not-joined"
  | "partitioned"
  | "stale"
  | "wrong-cluster"
  | "no-database"
  | "relay"
  | "tls"
  | "timeout"
  | "refused"
  | "lost"
  | "protocol";

/** Why one endpoint cannot be used. */
export type EndpointReason = {
  readonly endpoint: string;
  readonly reason: EndpointReasonKind;
  /** A description for people. */
  readonly detail: string;
  readonly error?: OvsdbError | undefined;
};

/** No server can be used now. `reasons` has an entry for each endpoint. Nothing was sent. */
export class UnavailableError extends OvsdbError {
  override readonly name: string = "UnavailableError";
  readonly reasons: readonly EndpointReason[];
  constructor(message: string, reasons: readonly EndpointReason[], fields: OvsdbErrorFields = {}) {
    const list = reasons.map(({ endpoint, reason, detail }) => {
      const prefix = `${endpoint}: `;
      const cause = detail.startsWith(prefix) ? detail.slice(prefix.length) : detail;
      return `\n  ${prefix}${reason}${cause === "" ? "" : ` (${cause})`}`;
    });
    const kinds = new Set(reasons.map(({ reason }) => reason));
    if (kinds.has("refused-follower") && !kinds.has("wrong-cluster"))
      list.push(
        '\nList every member in remote so that the leader can be found, or pass server: "any" to use a follower.',
      );
    super("UNAVAILABLE", message + list.join(""), { origin: "transport", ...fields });
    this.reasons = reasons;
  }
}

/** What became of a transaction whose reply was lost. */
export type OutcomeResolution<Result = unknown> =
  | { readonly committed: true; readonly result?: Result }
  | { readonly committed: false }
  | {
      readonly committed: "unknown";
      readonly why: string;
      /** True if a server has not answered yet, so that a later `resolve` may know. False if the database cannot tell. */
      readonly canAskAgain?: boolean | undefined;
    };

export type ResolveOptions = {
  /** Milliseconds until the answer is "unknown"; default: `limits.transactMs`. */
  readonly timeoutMs?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

/**
 * Asks the cluster what became of a transaction. Rejects only when the signal aborts, or when the database is closed
 * meanwhile. After `close()` it can be called again: it then opens a connection of its own.
 *
 * For a write with `retryWrites` or `once`, `true` and `false` are final: after `false`, the write can no longer commit. For any
 * other write, the answer is `true` if its inserted rows exist, and otherwise "unknown".
 */
export type Resolve = (options?: ResolveOptions) => Promise<OutcomeResolution>;

/**
 * The reply to a transaction was lost: the connection ended, or time ran out, after it was sent. The transaction may
 * have been committed, or may still be committed later. Before you send it again, call `resolve`, which asks the cluster.
 * `resolve` is undefined for a raw request.
 */
export class OutcomeUnknownError extends OvsdbError {
  override readonly name: string = "OutcomeUnknownError";
  readonly resolve: Resolve | undefined;
  /** Whether calling `resolve` can help. If not, only your program can tell from the rows what has happened. */
  readonly canAskAgain: boolean;
  constructor(
    message: string,
    fields: OvsdbErrorFields & {
      readonly resolve?: Resolve | undefined;
      readonly canAskAgain?: boolean | undefined;
    } = {},
  ) {
    const { canAskAgain = fields.resolve !== undefined } = fields;
    const remedy = canAskAgain
      ? "Before you retry, call error.resolve() to check the outcome"
      : "Before you retry, read the affected rows to check the outcome";
    super("OUTCOME_UNKNOWN", `${message}. ${remedy}`, { origin: "transport", details: message, ...fields });
    this.resolve = fields.resolve;
    this.canAskAgain = canAskAgain;
  }
}
