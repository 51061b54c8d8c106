/** Two members that are one server, and one member that is two servers. */
import { diskOf } from "../observe/types.ts";
import type { FindingDefinition, Subject } from "./definition.ts";
import { inServerRow, inStatus } from "./evidence.ts";
import { inFile } from "./files-of.ts";
import { groupBy } from "./group.ts";
import { hasTwoServers, serverIdOf } from "./identity.ts";

export const clonedFile: FindingDefinition<"cloned-file"> = {
  code: "cloned-file",
  area: "identity",
  severity: "critical",
  title: "two members have the same server id",
  explanation:
    "A database file or a whole disk was copied to another member. Two servers with one id can vote twice in one term.",
  remedy: {
    kind: "inspect",
    text: "Check that the site file does not name one server twice. Otherwise, the member that does not own this Raft address has the copy: it must not run with that file. Do not remove the id, because the original uses it.",
  },
  sources: ["status", "server", "file"],
  sightings: 1,
  check: ({ view }) =>
    [...groupBy(view.members, (member) => serverIdOf(member) ?? "")].flatMap(([id, members]): Subject[] => {
      if (id === "" || members.length < 2) return [];
      const evidence = members.map(({ member, serverId, address, status, seen }) => {
        const source = serverId === undefined ? inFile : status === undefined ? inServerRow : inStatus;
        return source(member, `server id ${id} at ${address ?? diskOf(seen)?.file?.address ?? "an unknown address"}`);
      });
      // Client addresses alone can be two names of one server.
      const isRowsOnly = evidence.every(({ source }) => source === "server");
      return [
        { members: members.map(({ member }) => member), evidence, ...(isRowsOnly ? { severity: "warning" } : {}) },
      ];
    }),
};

export const twoServers: FindingDefinition<"two-servers"> = {
  code: "two-servers",
  area: "identity",
  severity: "warning",
  title: "the client address and the control socket lead to two servers",
  explanation:
    "The address belongs to another member or to a load balancer. A plan could check one server and stop another.",
  remedy: { kind: "repair", text: 'Correct "remote" or "control" of this member in the site file.' },
  sources: ["status", "server"],
  sightings: 2,
  check: ({ view }) =>
    view.members.filter(hasTwoServers).map(({ member, status, row, seen: { asked } }) => ({
      members: [member],
      evidence: [
        inStatus(member, `${asked.control} is server ${status?.serverId?.uuid}`),
        inServerRow(
          member,
          `${asked.remote} is ${row?.sid === undefined ? "a standalone server" : `server ${row.sid}`}`,
        ),
      ],
    })),
};
