/**
 * Sockets that carry JSON-RPC messages, for both sides of a connection. `openDatabase` and `openSession` accept another
 * {@link Dialer} and {@link Clock}, for example in tests.
 * @module
 */
export { type Clock, systemClock } from "../../runtime/edge/clock.ts";
export {
  decodeMessage,
  encodeMessage,
  failure,
  type JsonRpcMessage,
  notification,
  request,
  success,
} from "../../wire/message.ts";
export type { AcceptedConnection, Connection, ConnectionEvents, Dialer, OpenedInfo } from "../connection.ts";
export type { NetworkEndpoint } from "../host-name.ts";
export type { PassiveEndpoint } from "../remote.ts";
export type { LinkLimits } from "./link.ts";
export { type Incoming, listen, type Listener, type ListenOptions } from "./listen.ts";
export { lookupEndpoints } from "./lookup.ts";
export { socketDialer, type SocketOptions } from "./socket.ts";
export { streamDialer } from "./stream.ts";
export { filesTls, memoryTls, type TlsFiles, type TlsMaterial, type TlsOptions, type TlsSource } from "./tls.ts";
