/**
 * `@ovnha/testkit`: servers and clusters for tests. This entry has what most tests need.
 * Everything else has an entry of its own, such as `@ovnha/testkit/netns`.
 */
export { canNetns, ovsHas, ovsVersion, realOvs, SCHEMAS } from "./environment.ts";
export { atExit, freePort, removeFolder, runCommand, startProcess, temporaryFolder } from "./processes.ts";
export { Hopeless, waitFor, type WaitOptions } from "./wait-for.ts";
export { dialRemote, dumpRows, rawCall, type RawJson, serverRow, type ServerDatabaseRow } from "./raw-client.ts";
export {
  OvsdbServer,
  type ServerSpec,
  type StandaloneOptions,
  startStandalone,
  type TlsFiles,
} from "./server.ts";
export { createFile, createFirstFile, createJoiningFile, fileFact } from "./ovsdb-tool.ts";
export { type ClusterOptions, OvsdbCluster, startCluster } from "./cluster.ts";
export { CuttingProxy, startProxy } from "./proxy.ts";
export { ovsdbClient, type OvsdbClientOptions, ovsdbTransact } from "./ovsdb-client.ts";
