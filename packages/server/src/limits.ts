/**
 * What clients can make the server keep. ovsdb-server has no such limits. Beyond the limits of connections, total memory, a request or
 * unread messages, the server closes a connection. Beyond the others, it replies `resources exhausted`.
 */

const MIB = 1024 * 1024;

/** Connections of one server. */
export const CLIENTS_MAX = 10_000;
/** The requests, unread messages, monitors and locks of all connections of one server. */
export const SESSIONS_BYTES_MAX: number = 1024 * MIB;
/** The memory of one parsed request, as the frame reader estimates it. */
export const REQUEST_BYTES_MAX: number = 256 * MIB;
/** All rows that one transaction selects, as `sizeOf` estimates them. */
export const SELECTED_BYTES_MAX: number = 256 * MIB;
/** Messages that wait for a client that does not read. */
export const OUTBOX_MAX = 100_000;
/** The results and updates among them. The oldest message does not count, and the last one may exceed it. */
export const OUTBOX_BYTES_MAX: number = 256 * MIB;
/** Requests of one session that wait for an answer. */
export const PENDING_MAX = 10_000;
export const MONITORS_MAX = 1_000;
/** The memory of the waiting requests of one session, and the text of its monitors. The last one may exceed it. */
export const KEPT_BYTES_MAX: number = 64 * MIB;
export const LOCKS_MAX = 10_000;
export const LOCK_NAME_MAX = 1_000;
