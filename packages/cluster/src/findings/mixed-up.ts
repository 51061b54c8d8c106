/** Two members that are one server, and one member that is two servers. */
import { ovnha } from "../advice/advice.ts";
import { diskOf } from "../observe/types.ts";
import { type Context, defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { inServerRow, inStatus } from "./evidence.ts";
import { inFile, sampleBeforeDisk } from "./files-of.ts";
import { groupBy } from "./group.ts";
import { hasTwoServers, serverIdOf } from "./identity.ts";

export const clonedFile: FindingDefinition<"cloned-file"> = {
  code: "cloned-file",
  area: "identity",
  severity: "critical",
  title: "two members have the same server ID",
  explanation:
    "A database file or a whole disk was copied to another member. Two servers with the same ID can vote twice in one term.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      { text: "Do not remove the server ID, because the original member still uses it.", protects: "data" },
      "If you gave ovnha one server twice, correct that and stop nothing. Otherwise the copy is on the member that does not own the reported Raft address. Stop only that database server, and move its database file elsewhere.",
      { text: "Then run {command}.", command: ovnha("recover") },
    ],
    manualAction: "always",
  }),
  sources: ["status", "server", "file"],
  sightings: 1,
  check: ({ view }) =>
    [...groupBy(view.members, (member) => serverIdOf(member) ?? "")].flatMap(([id, members]): Subject[] => {
      if (id === "" || members.length < 2) return [];
      const evidence = members.map(({ member, serverId, address, status, seen }) => {
        const source = serverId === undefined ? inFile : status === undefined ? inServerRow : inStatus;
        return source(member, `server ID ${id} at ${address ?? diskOf(seen)?.file?.address ?? "an unknown address"}`);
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
  title: "a member's addresses and paths point to two different servers",
  explanation:
    "The member's client address, control socket and database file do not all belong to the same server. ovnha could check one server and then stop another.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      "Make sure that the client address, control socket, database file and host of this member belong to the same server.",
      { text: 'The site file sets them as "remote", "control", "file" and "ssh".', needs: "site-file" },
      "If they already match, the database file was overwritten, so do not restart the member.",
    ],
  }),
  sources: ["status", "server", "file"],
  sightings: 2,
  check: (context) => [
    ...otherFiles(context),
    ...context.view.members.filter(hasTwoServers).map(({ member, status, row, seen: { asked } }) => ({
      members: [member],
      evidence: [
        inStatus(member, `${asked.control} is server ${status?.serverId?.uuid}`),
        inServerRow(
          member,
          `${asked.remote} is ${row?.sid === undefined ? "a standalone server" : `server ${row.sid}`}`,
        ),
      ],
    })),
  ],
};

function otherFiles(context: Context): Subject[] {
  return context.view.voices.flatMap(({ member, seen, serverId }) => {
    const { file, isOpenFile } = diskOf(seen) ?? {};
    if (isOpenFile !== true || file?.serverId === undefined || serverId === undefined || file.serverId === serverId)
      return [];
    // The member may have joined with a new id since the reading.
    if (context.history !== undefined && sampleBeforeDisk(context, seen)?.serverId !== serverId) return [];
    const evidence = [
      inStatus(member, `${seen.asked.control} is server ${serverId}`),
      inFile(member, `${seen.disk?.via} belongs to server ${file.serverId}`),
    ];
    return [{ members: [member], evidence }];
  });
}
