/** The documented functions of `@ovnha/server`, with argument checks. */
import { checked } from "../arguments.ts";
import {
  startCluster as uncheckedStartCluster,
  startMember as uncheckedStartMember,
} from "../cluster/edge/start-cluster.ts";
import { startServer as uncheckedStartServer } from "../edge/start-server.ts";
import * as signatures from "../signatures.ts";

export const startCluster: typeof uncheckedStartCluster = /* @__PURE__ */ checked(
  uncheckedStartCluster,
  signatures.startCluster,
);
export const startMember: typeof uncheckedStartMember = /* @__PURE__ */ checked(
  uncheckedStartMember,
  signatures.startMember,
);
export const startServer: typeof uncheckedStartServer = /* @__PURE__ */ checked(
  uncheckedStartServer,
  signatures.startServer,
);
