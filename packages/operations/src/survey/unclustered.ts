/** Databases that are no Raft cluster. No plan changes the roles of their servers, because another program or a person manages them. */
import { layoutOf } from "@ovnha/cluster/internal/core";
import type { PlanFinding } from "../plan/plan.ts";
import type { Judged } from "./conditions.ts";

const WORDS: Readonly<Record<string, string>> = {
  standalone: "standalone",
  "active-standby": "an active server with standbys",
  relays: "served only by relays at the configured addresses",
};

/** The remedy for an operator who tries to add members to a standalone database. */
export const CONVERT_TO_CLUSTER: string =
  "to create a cluster without losing writes, " +
  'follow "Convert a standalone database to a cluster" in docs/operate/maintenance.md. ' +
  "That procedure stops the server before copying its file for `ovnha restore FILE`";

/** Returns a sentence about the layout of a database that is not clustered; undefined for a cluster, and if it is not known. */
export function whyNoCluster({ view }: Judged): string | undefined {
  const words = WORDS[layoutOf(view).kind];
  return words === undefined ? undefined : `${view.database} is not a Raft cluster (it is ${words})`;
}

/** Returns the refusal of a command for Raft members if it names a relay. */
export function relayRefusal({ view }: Judged, name: string): PlanFinding | undefined {
  if (layoutOf(view).roles[name] !== "relay") return undefined;
  return {
    code: "NOT_CLUSTERED",
    text: `${name} is a relay of ${view.database}, and not a member of its Raft cluster`,
    remedy:
      "stop or restart the relay with the tool that manages it. It has no file or vote, and copies all data when it starts",
  };
}

/** Returns why a member of a database that is not clustered must not go down; undefined if another server takes the writes. */
export function whyNeeded({ view, verdict }: Judged, member: string | undefined): string | undefined {
  const { health, findings } = verdict;
  if (health !== "not-applicable") {
    const codes = findings.map(({ code }) => code).filter((code) => code !== "not-clustered");
    return `the database health is ${health}: ${[...new Set(codes)].join(", ")}`;
  }
  const role = member === undefined ? "active" : layoutOf(view).roles[member];
  if (role !== "active" && role !== "unknown") return undefined;
  return (
    `no server accepts writes while ${member ?? "its active server"} is down. ` +
    "Promote a standby first, or plan for an outage"
  );
}
