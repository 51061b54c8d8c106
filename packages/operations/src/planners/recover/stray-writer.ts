/** The advice for a member that serves a second cluster, and on whose host ovnha cannot run commands. */
import { joinSentences, ovnha, type Sentences, strayWriters } from "@ovnha/cluster/internal";
import { commandText } from "../../plan/text.ts";
import type { Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import { ask, type ManualRepair } from "./repair.ts";

/** Returns undefined unless the client port of a member without access shows another cluster than the site's. */
export function askAboutStrayWriter(
  { clusterId, judged }: Situation,
  server: Server,
  reason: string,
  restoreAccess: Sentences,
): ManualRepair | undefined {
  const { cid, connected } = server.view.row ?? {};
  if (connected !== true || cid === undefined || clusterId === undefined || cid === clusterId) return undefined;
  const problem = "accepts writes for another cluster on its client port, and ovnha has no access to its host";
  const detail = `its client port accepts writes for cluster ${cid.slice(0, 8)}, not for the site's cluster ${clusterId.slice(0, 8)}, and ovnha has no access to its host (${reason})`;
  // Otherwise this member may be the one with the right data, or the only one that serves.
  const isStray = strayWriters(judged.view, judged.verdict.quorum).some(({ member }) => member === server.name);
  const remedy = isStray ? joinSentences(stopFirst(server), ...takeBack(server, restoreAccess)) : restoreAccess;
  return ask(server, problem, "MEMBER_UNREACHABLE", remedy, detail);
}

/** The advice is the same for both databases, because a reinstalled host has bootstrapped both. */
function stopFirst({ name, member }: Server): Sentences {
  const why = "because each write to that cluster is lost";
  const commands = new Set(member.serves.flatMap((key) => member.databases[key].stop.map(commandText)));
  const text =
    member.tools.kind === "pod" || commands.size === 0
      ? `first stop the database servers on ${name}, ${why}`
      : `first stop the servers on ${name}, ${why}. At its console, run \`${[...commands].join("; ")}\``;
  return { text, protects: "data" };
}

function takeBack({ member: { host } }: Server, restoreAccess: Sentences): Sentences[] {
  const rejoin = { text: "Then rejoin it with {command}", command: ovnha("recover"), needs: "earlier-steps" } as const;
  if (host.kind !== "ssh") return [["Next,", restoreAccess], rejoin];
  const { user, host: address, port = 22 } = host;
  const forget = commandText(["ssh-keygen", "-R", port === 22 ? address : `[${address}]:${port}`]);
  const target = user === undefined ? address : `${user}@${address}`;
  const login = commandText(["ssh", ...(port === 22 ? [] : ["-p", `${port}`]), target, "true"]);
  return [
    `If the host was reinstalled, authorize your ssh key there. Run \`${forget}\` and \`${login}\` here, and compare the new host key with the one at its console`,
    ["Otherwise,", restoreAccess],
    rejoin,
    { text: "Finally, put its disk guard back with {command}", command: ovnha("protect"), needs: "earlier-steps" },
  ];
}
