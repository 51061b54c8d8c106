/** Chooses the protocol with which a member joins, and refuses a move to TLS that cannot work. */
import type { SiteMember } from "@ovnha/cluster/internal/core";
import { keyErrorOf, ovnha } from "@ovnha/cluster/internal";
import { hostFacts, type MemberDatabaseFacts } from "../../survey/facts.ts";
import { protocolOf } from "../../survey/protocol.ts";
import { namesOf, type Server } from "../../survey/server.ts";
import type { Situation } from "../../survey/situation.ts";
import type { Findings } from "../findings.ts";

const OPTIONS = "--private-key, --certificate and --ca-cert";

/**
 * Returns the Raft address with which `joiner` joins. `written` is its entry in the site file.
 *
 * Only an explicit `ssl:` address introduces a new protocol. A `tls` key alone may be meant for clients, and a missing `tls` key
 * must not turn encryption off.
 */
export function joinAddress(
  situation: Situation,
  joiner: Server,
  written: SiteMember,
  voters: readonly Server[],
  findings: Findings,
): string | undefined {
  const { key, database, listed } = situation;
  const [wanted, inUse] = [written.addresses[key], joiner.member.addresses[key]];
  const protocols = listed.map(({ address }) => protocolOf(address));
  const isSsl = protocolOf(wanted) === "ssl";
  const isIntended = protocols.includes(protocolOf(wanted)) || (isSsl && written.isSslAssumed !== true);
  if (wanted !== inUse && !isIntended) {
    findings.warn(
      "ADDRESS",
      `${joiner.name} will join ${database} at ${inUse}, ` +
        `because the cluster's Raft traffic is ${isSsl ? "not encrypted" : "encrypted"}`,
      isSsl
        ? {
            text: `to move the member to TLS, set its ${key}.address to ${wanted} in the site file`,
            needs: "site-file",
          }
        : { text: `set the member's ${key}.address to ${inUse} in the site file`, needs: "site-file" },
    );
    return inUse;
  }
  if (isSsl && protocols.includes("tcp")) {
    checkCertificates(situation, joiner, voters, findings);
    checkKeysLoaded(situation, new Set([...voters, joiner]), findings);
    checkTlsLinks(situation, joiner, voters, findings);
  }
  return wanted;
}

/** Every member connects to the new `ssl:` address, so the members that stay on `tcp:` need certificates too. */
function checkCertificates(situation: Situation, joiner: Server, voters: readonly Server[], findings: Findings): void {
  const { key, database, options } = situation;
  const sourceOf = ({ name }: Server): MemberDatabaseFacts["certificates"] =>
    hostFacts(options.hosts, name, key)?.certificates;
  const hasCertificates = (server: Server): boolean => {
    const source = sourceOf(server);
    if (source === "files") return true;
    // A joining server has an empty database, so it cannot read the paths from its SSL table.
    if (source === "none" || (source === "database" && server === joiner)) return false;
    const answer = server.view.seen.server;
    return protocolOf(server.address) === "ssl" || (answer?.ok === true && protocolOf(answer.via) === "ssl");
  };
  const isRunning = joiner.state === "answers";
  const lacking = [...new Set([...voters, ...(isRunning ? [joiner] : [])])].filter((one) => !hasCertificates(one));
  if (lacking.length > 0)
    findings.refuse(
      "ADDRESS",
      `${joiner.name} cannot join ${database} over TLS: no certificate files were found in the server options on ${namesOf(lacking)}`,
      [
        { text: `add ${OPTIONS} to every server's options and run {command}.`, command: ovnha("restart") },
        { text: "To join without TLS, keep the tcp: address in the site file", needs: "site-file" },
      ],
    );
  else if (!isRunning)
    findings.warn(
      "ADDRESS",
      `${joiner.name} will join ${database} over TLS, ` +
        "but its certificates cannot be checked because its server is not running",
      `make sure that the server starts with ${OPTIONS}`,
    );
}

/** A server does not log a successful reload, so only a restart shows that its files are valid again. */
function checkKeysLoaded({ database }: Situation, servers: Iterable<Server>, findings: Findings): void {
  for (const { name, state, view } of servers) {
    const error = state === "answers" ? keyErrorOf(view.seen.logText) : undefined;
    if (error !== undefined)
      findings.refuse(
        "ADDRESS",
        `${database} cannot move to TLS: the server on ${name} could not load its key or a certificate (${error})`,
        { text: "fix the key and certificate files, then run {command}", command: ovnha("restart", name) },
      );
  }
}

/** The first `ssl:` member works even with a wrong certificate, through its own `tcp:` connections. A second one would not. */
function checkTlsLinks({ database }: Situation, joiner: Server, voters: readonly Server[], findings: Findings): void {
  for (const peer of voters.filter((voter) => voter !== joiner && protocolOf(voter.address) === "ssl")) {
    const cutOff = voters.filter(
      ({ view }) =>
        view.status?.connections?.some(
          ({ direction, nickname, isConnected }) =>
            direction === "out" && !isConnected && peer.id?.startsWith(nickname),
        ) === true,
    );
    if (cutOff.length > 0)
      findings.refuse(
        "ADDRESS",
        `${database}: ${namesOf(cutOff)} cannot connect to ${peer.name} at ${peer.address}, so moving another member to TLS could cost the quorum`,
        [
          "check that the same CA signed the certificates of all servers.",
          { text: "Run {command} to see the errors", command: ovnha("doctor") },
        ],
      );
  }
}
