/** The findings about hosts, each made by one change to a cluster that is well. */
import { addressOf, noAnswer, rowsOnly, type SampleCluster } from "@ovnha/testkit/sample-cluster";
import type { Case } from "./log-cases.ts";

/** Gives the members the Raft addresses of a site file; the third has `third`. */
export function withSiteAddresses(built: SampleCluster, third: string): SampleCluster {
  for (const index of [1, 2, 3]) built.at(index).asked = { address: index === 3 ? third : addressOf(index) };
  return built;
}

export const HOST_CASES: readonly Case[] = [
  {
    code: "wrong-protocol",
    make(built) {
      const error = { code: "UNREACHABLE", message: "this port requires TLS", reason: "WRONG_PROTOCOL" };
      Object.assign(rowsOnly(built).at(2), { server: { ...noAnswer, error } });
    },
  },
  { code: "address-changed", make: (built) => void withSiteAddresses(built.kill(3), addressOf(33)) },
  { code: "clock-offset", make: (built) => void built.disk(2, { process: "unknown", clockOffsetMs: -3_600_000 }) },
  {
    code: "local-tls-unusable",
    make: (built) =>
      void Object.assign(built.at(2), {
        server: { ...noAnswer, via: "ssl:10.0.0.2:6642", error: { ...noAnswer.error, connectError: "unreadable" } },
      }),
  },
];
