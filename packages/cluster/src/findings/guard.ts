/** A server that its disk guard has not let start. */
import { ovnha } from "../advice/advice.ts";
import { diskOf } from "../observe/types.ts";
import { blockingGuardOf } from "../quorum/blocked.ts";
import { advice, defineRemedy, type FindingDefinition, type Subject } from "./definition.ts";
import { inFile } from "./files-of.ts";

export const guardBlocked: FindingDefinition<"guard-blocked"> = {
  code: "guard-blocked",
  area: "storage",
  severity: "critical",
  title: "a server is blocked by the disk guard",
  explanation:
    "The disk guard runs before each start of a server. It has refused the last start, usually because the database file has disappeared and the server could bootstrap an empty cluster.",
  remedy: defineRemedy({
    kind: "inspect",
    text: [
      { text: "Do not disable the guard or start the server manually.", protects: "data" },
      "If the member's disk is not mounted, mount it.",
      { text: "Then run {command}.", command: ovnha("recover") },
    ],
  }),
  sources: ["file"],
  sightings: 1,
  order: "cause",
  check: ({ view }) =>
    view.members.flatMap((one): Subject[] => {
      const guard = blockingGuardOf(one);
      if (guard === undefined) return [];
      const evidence = [inFile(one.member, `the guard says: "${guard.message}"`)];
      return [{ members: [one.member], evidence, ...(diskOf(one.seen)?.hasOpenAdmission && { remedy: ADMITTED }) }];
    }),
};

const ADMITTED = advice("inspect", [
  "An operator has admitted a bootstrap since, so the next start creates or joins an empty cluster.",
  { text: "To get the data back instead, first run {command}.", command: ovnha("admit", "--withdraw") },
]);
