/** Client addresses that name the wrong protocol. */
import { failureText } from "../quorum/view.ts";
import { defineRemedy, type FindingDefinition } from "./definition.ts";
import { unanswered } from "./evidence.ts";
import { PROTOCOL_MISMATCH } from "./socket-errors.ts";

export const wrongProtocol: FindingDefinition<"wrong-protocol"> = {
  code: "wrong-protocol",
  area: "clients",
  severity: "warning",
  title: "ovnha was given an address with the wrong protocol",
  explanation:
    "The server drops a tcp: connection and answers an ssl: one on the same port, or the reverse. It is running, so no repair is needed.",
  remedy: defineRemedy({
    kind: "repair",
    text: [
      PROTOCOL_MISMATCH,
      "Correct the addresses that you gave ovnha, and those of every client that has the same ones. An ssl: address also needs a key and certificates.",
    ],
  }),
  sources: ["observer"],
  sightings: 1,
  order: "cause",
  check: ({ view }) =>
    view.members.flatMap(({ member, seen: { server } }) =>
      server?.ok === false && server.error.reason === "WRONG_PROTOCOL"
        ? [{ members: [member], evidence: [unanswered(failureText(server))] }]
        : [],
    ),
};
