/** An election that members of different releases cannot finish. */
import { releaseOf } from "../observe/releases.ts";
import type { FindingDefinition } from "./definition.ts";
import { inStatus } from "./evidence.ts";
import { deadlockOf } from "./outage.ts";

export const electionDeadlock: FindingDefinition<"election-deadlock"> = {
  code: "election-deadlock",
  area: "leader",
  severity: "critical",
  title: "members of different releases cannot elect a leader",
  explanation:
    "Open vSwitch before 3.3 rejects the pre-votes of later releases, and the log of the older member is too short to win. Waiting does not help, and neither does a restart.",
  remedy: {
    kind: "start",
    text: "Run `ovnha recover`: it starts the member that is down. If that host is gone, upgrade the older member, and restart its server. Keep all files.",
  },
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
