/** An election that members of different releases cannot finish. */
import { ovnha } from "../advice/advice.ts";
import { releaseOf } from "../observe/releases.ts";
import { defineRemedy, type FindingDefinition } from "./definition.ts";
import { inStatus } from "./evidence.ts";
import { deadlockOf } from "./outage.ts";

export const electionDeadlock: FindingDefinition<"election-deadlock"> = {
  code: "election-deadlock",
  area: "leader",
  severity: "critical",
  title: "members with different Open vSwitch versions cannot elect a leader",
  explanation:
    "A member older than Open vSwitch 3.3 rejects pre-vote requests from newer members, and its own Raft log is too short to win an election. Neither waiting nor restarting helps.",
  remedy: defineRemedy({
    kind: "start",
    text: [
      { text: "Run {command} to start the member that is down.", command: ovnha("recover") },
      "If the stopped member's host is permanently gone, upgrade the member with the older version and restart its server.",
      { text: "Keep all database files.", protects: "data" },
    ],
  }),
  sources: ["status", "server"],
  sightings: 2,
  order: "cause",
  check(context) {
    const members = deadlockOf(context);
    const evidence = members.map(({ member, seen, status }) =>
      inStatus(member, `Open vSwitch ${releaseOf(seen)}, ${status?.role}, log ends at ${status?.log?.end}`),
    );
    return members.length === 0 ? [] : [{ members: members.map(({ member }) => member), evidence }];
  },
};
