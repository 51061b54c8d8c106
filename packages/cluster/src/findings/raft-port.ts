/** Clients that were given a Raft address instead of a client address. */
import { failureText } from "../quorum/view.ts";
import { USE_CLIENT_PORT } from "./client-address.ts";
import { advice, type FindingDefinition } from "./definition.ts";
import { unanswered } from "./evidence.ts";
import { QUIET_MS } from "./expiry.ts";
import { withPeers } from "./logs.ts";

const OWN_ADDRESS = {
  title: "ovnha was given a Raft port as a client address",
  remedy: advice("repair", `The server is running. Correct the address that you gave ovnha. ${USE_CLIENT_PORT}`),
};

export const clientOnRaftPort: FindingDefinition<"client-on-raft-port"> = {
  code: "client-on-raft-port",
  area: "clients",
  severity: "warning",
  title: "a client is connecting to a Raft port",
  explanation:
    "The addresses in cluster/status are only for connections between the members. A Raft port accepts a client's connection but never answers its requests, so the client hangs or keeps reconnecting.",
  remedy: {
    kind: "repair",
    text: `Correct the database addresses of the client on the host that the log message names. ${USE_CLIENT_PORT}`,
  },
  sources: ["log", "observer"],
  sightings: 1,
  order: "cause",
  log: {
    causedBy: "anyone",
    // The server answers echo requests, so a client can hang for a long time after one logged request.
    lasts: "until restarted",
    pattern: /expecting notify RPC but received request/,
    lookUp: withPeers,
    keep({ view, wallMs }, member, matching) {
      const connections = view.members.find((one) => one.member === member)?.status?.connections;
      const isConnected = connections?.some(({ direction, nickname }) => direction === "in" && nickname === "0000");
      const isRecent = wallMs - (matching.at(-1)?.atMs ?? wallMs) <= QUIET_MS;
      return isConnected === true || isRecent ? matching : [];
    },
  },
  check: ({ view }) =>
    view.members.flatMap(({ member, seen: { server } }) =>
      server?.ok === false && server.error.reason === "RAFT_PORT"
        ? [{ members: [member], evidence: [unanswered(failureText(server))], ...OWN_ADDRESS }]
        : [],
    ),
};
