/** What to do about a running server that needs a new file, while the quorum cannot spare it. */
import { advised, ovnha, type Sentences } from "@ovnha/cluster/internal";
import { commandText } from "../../plan/text.ts";
import type { Question } from "../../steps/decision.ts";
import type { Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { aboutMembers } from "./repair.ts";

/** How to give every member of a working cluster a new file. */
export const REWRITE_FILES: Sentences = [
  "Stop the clients that write to Northbound, because writes after the backup are lost.",
  { text: "Save the data with {command},", command: ovnha("backup take", "--into", "DIRECTORY") },
  {
    text: "and then write new database files with {command}",
    command: ovnha("restore", "DIRECTORY", "--accept", "still-alive"),
  },
];

/** Returns whether the server's file is intact, but has a Raft address that its host lacks. */
export function hasOnlyWrongAddress({ movedTo, flaw }: Server): boolean {
  return movedTo !== undefined && flaw === undefined;
}

/** `hasAbsentMembers`: the quorum could spare the server if other members came back. */
export function askAboutNeededVoter(situation: Situation, server: Server, hasAbsentMembers: boolean): Question {
  if (!hasAbsentMembers && hasOnlyWrongAddress(server)) return askToStop(situation, server);
  return {
    code: "NO_TOLERANCE",
    ...aboutMembers([server.name], "the quorum depends on this server, which could not start again if it stopped"),
    ...advised(
      hasAbsentMembers
        ? "do not stop this server. Take a backup, and bring the other members back first"
        : ["do not stop this server.", REWRITE_FILES],
    ),
  };
}

/** Only a rebuild can change this address. It copies the file before it stops the servers, so the writes must have ended. */
function askToStop({ key, database }: Situation, { name, member, address, movedTo }: Server): Question {
  const [own, other] = [member.databases[key], member.databases[key === "nb" ? "sb" : "nb"]].map(({ stop }) =>
    stop.map(commandText).join(" && "),
  );
  const how = own === "" || own === other || member.tools.kind === "pod" ? "" : ` (run \`${own}\` there)`;
  return {
    code: "ADDRESS",
    ...aboutMembers([name], `the quorum depends on this server, but its host lacks its Raft address ${address}`),
    ...advised([
      `stop the ${database} server on ${name}${how}. The database is then down until the next recovery, which keeps the data and rebuilds the cluster with the address ${movedTo}.`,
      {
        text: "If the host should have the old address, add it to the host and correct the site file instead",
        needs: "site-file",
      },
    ]),
  };
}
