/** A joining server that contacts a member with the wrong protocol. */
import { isSameAddress, type Server } from "../../survey/server.ts";

/** Returns the remedy if that is the case. The address is stored in the joining server's file, so no start option corrects it. */
export function joinProtocolRemedy(joiner: Server, members: readonly Server[]): string | undefined {
  for (const remote of joiner.view.status?.remotesForJoining ?? []) {
    const { name, address } = members.find((member) => isSameAddress(member.address, remote)) ?? {};
    if (address === undefined || address.startsWith("ssl:") === remote.startsWith("ssl:")) continue;
    const consequence = address.startsWith("ssl:") ? "needs a key and certificates" : "is not encrypted";
    return (
      `the join uses ${remote}, but ${name} has the Raft address ${address}. ` +
      `To join through that address, which ${consequence}, stop the joining server. The next recovery replaces its file`
    );
  }
  return undefined;
}
