/**
 * An in-process OVSDB server for tests. Start with `startServer` or `startCluster`.
 * @module
 */
export { ManualClock } from "./cluster/edge/manual-clock.ts";
export type { RunningCluster } from "./cluster/edge/running-cluster.ts";
export {
  startCluster,
  type StartClusterOptions,
  startMember,
  type StartMemberOptions,
} from "./cluster/edge/start-cluster.ts";
export type { ClusterMember, MemberPaths } from "./cluster/types.ts";
export {
  type ListenAddress,
  type RunningServer,
  type ServedDatabase,
  startServer,
  type StartServerOptions,
} from "./edge/start-server.ts";
export { OperationError } from "./error.ts";
export type { InitialContent } from "./file/edge/load.ts";
export { LaunchError, ServerProcess, type ServerProcessOptions } from "./process/edge/server-process.ts";
export type { Fault } from "./session/edge/clients.ts";
