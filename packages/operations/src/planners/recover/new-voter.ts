/** What speaks against a new voter. `join`, `replace`, `recover` and the keeper all ask here. */
import { BARE_CONVERSION, branchOf, isSince, releaseOf } from "@ovnha/cluster/internal";
import type { PlanFinding } from "../../plan/plan.ts";
import { hostFacts } from "../../survey/facts.ts";
import { namesOf, type Server } from "../../survey/server.ts";
import { isListed, type Situation } from "../../survey/situation.ts";
import { compareVersions } from "../findings.ts";

/** The kinds of log entries that older servers cannot read, with the first release that writes and that reads each. */
const TRANSACTIONS = { what: "transactions", written: "2.15.0", read: ["2.15.0"] };
const CONVERSIONS = { what: "schema conversions", ...BARE_CONVERSION };
const BY_HAND =
  "start the server manually, with the ovn-ctl option --db-cluster-schema-upgrade=no (OVN 24.03 or later)";

/**
 * Returns why the release on a member must not meet that of the cluster. An older server ends on an entry that it cannot read,
 * and the start script of a newer one converts the schema. A cluster in which that release already runs gets nothing new.
 * `isStart`: the member is a voter already, so only the harm that its start can do to the others counts.
 */
export function releaseConflict(situation: Situation, joiner: Server, isStart = false): PlanFinding | undefined {
  const tool = ({ name }: Server): string | undefined =>
    hostFacts(situation.options.hosts, name, situation.key)?.ovsVersion;
  const running = ({ view }: Server): string | undefined => releaseOf(view.seen);
  // An upgrade leaves a server older than its tools. One that is newer shows that the servers come from elsewhere on this site.
  const isFromElsewhere = situation.servers.some((server) => {
    const [ofTool, ofServer] = [tool(server), running(server)];
    return ofTool !== undefined && ofServer !== undefined && compareVersions(ofTool, ofServer) < 0;
  });
  const installed = (server: Server): string | undefined => (isFromElsewhere ? undefined : tool(server));
  const own = installed(joiner) ?? running(joiner);
  const members = situation.servers.flatMap((server) => {
    const isVoter = isListed(situation, server) && (server !== joiner || server.view.row?.connected === true);
    const version = running(server) ?? installed(server);
    return isVoter && version !== undefined ? [{ name: server.name, version, runs: server.state === "answers" }] : [];
  });
  if (own === undefined) return undefined;
  for (const { what, written, read } of isStart ? [CONVERSIONS] : [TRANSACTIONS, CONVERSIONS]) {
    const writers = members.filter(({ version }) => isSince(version, [written]));
    const older = members.filter(({ version }) => !isSince(version, read));
    const isTooOld = !isStart && !older.some(({ runs }) => runs) && !isSince(own, read);
    const isTooNew = !writers.some(({ runs }) => runs) && isSince(own, [written]);
    const others = isTooOld ? writers : isTooNew ? older : [];
    if (others[0] === undefined) continue;
    const { version } = others[0];
    const [reader, writer] = isTooOld ? [own, version] : [version, own];
    const text =
      `${joiner.name} has Open vSwitch ${own}, but the cluster is running ${version} on ${namesOf(others)}. ` +
      `Version ${reader} crashes on ${what} written by version ${writer}`;
    const remedy =
      `install Open vSwitch ${branchOf(version)} on ` +
      `${joiner.name}${isTooOld ? "" : `, or first upgrade ${namesOf(others)}`}`;
    return { code: "VERSION", text, remedy: isStart ? BY_HAND : remedy };
  }
  return undefined;
}

/**
 * Whether one more voter lowers what a cluster with a dead voter survives. A server counts from the moment it is added, and an
 * even number needs one more vote than the odd number before it.
 */
export function isRiskyToGrow(live: number, size: number): boolean {
  return live < size && size % 2 === 1;
}
