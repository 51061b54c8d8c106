/** Listeners that cannot be opened, or that ignore their settings in the Connection table. */
import { hostOf } from "../address.ts";
import { type Line, ofLastProcess } from "../observe/log-lines.ts";
import type { MemberView } from "../quorum/view.ts";
import { isMalformedListener, MALFORMED_LISTENER } from "./client-address.ts";
import type { Context, FindingDefinition } from "./definition.ts";
import { hasEnded } from "./expiry.ts";
import { explainHostName, type NameEvidence } from "./host-names.ts";
import { namesOf, withPeers } from "./logs.ts";
import { explainListenError } from "./socket-errors.ts";

export const listenFailed: FindingDefinition<"listen-failed"> = {
  code: "listen-failed",
  area: "clients",
  severity: "warning",
  title: "a server cannot open one of its listeners",
  explanation:
    "Clients or other members cannot connect to the affected port. The port may be in use, the address may not resolve or belong to the host, or the server may lack a permission or a certificate.",
  remedy: {
    kind: "repair",
    text: 'Fix the cause given in the "listen failed" log message. The server retries automatically.',
  },
  sources: ["log"],
  sightings: 1,
  order: "cause",
  log: {
    causedBy: "anyone",
    explains: [
      "client-port-silent",
      "one-way-link",
      "peer-link-down",
      "network-split",
      "peer-not-replicating",
      "relay-disconnected",
    ],
    lasts: "while repeated",
    pattern: /: listen (?:attempt )?failed/,
    // An earlier process may have had other options.
    keep: (_context, _member, matching, all) => since(ofLastProcess(all), matching),
    standsAlone: isRaftPortClosed,
    advise: (context, member, matching) => {
      const lastOfEach = [true, false].flatMap(
        (isRaft) => matching.findLast((line) => isOfRaft(line) === isRaft) ?? [],
      );
      return lastOfEach.map((line) => listenRemedy(line, namesOf(context, member))).join(" ");
    },
  },
};

/** No peer can cause this. The excluded errors also occur briefly while a host name is resolved. */
const FAILED_RAFT_BIND = /\|raft\|WARN\|\S{1,300}: listen failed \((?!Resource temporarily|Address family)/;

/** Returns whether a server could not bind its Raft port, and no incoming connection shows that it has since succeeded. */
function isRaftPortClosed(context: Context, { member, status, isUnreachable }: MemberView): boolean {
  if (isUnreachable || status?.connections?.some(({ direction }) => direction === "in") === true) return false;
  const lines = context.logs.find((log) => log.member === member)?.ofLastProcess ?? [];
  const failures = lines.filter(({ text }) => FAILED_RAFT_BIND.test(text));
  return !hasEnded(context, member, failures, "while repeated");
}

function isOfRaft({ text }: Line): boolean {
  return text.split("|")[2] === "raft";
}

function listenRemedy(line: Line, names: NameEvidence): string {
  const end = line.text.lastIndexOf(": listen ");
  const [target, error] = [line.text.slice(line.text.lastIndexOf("|", end) + 1, end), line.text.slice(end)];
  const malformed = isMalformedListener(target) ? MALFORMED_LISTENER : undefined;
  const cause =
    malformed ?? explainHostName(line, names) ?? explainListenError(error) ?? "Fix the cause given in the log message.";
  if (isOfRaft(line))
    return `The Raft port is not open, so other members cannot connect to this server. ${cause} The server keeps retrying.`;
  const source = /in use|assign requested|Address not available/.test(error)
    ? "Every member opens each row of the replicated Connection table, so a row must not name one member's IP address or repeat the port of a --remote option. Give every member its own listener before you delete such a row."
    : "The listener comes from a --remote option or a Connection row.";
  return `A client port is not open. ${cause} ${source}`;
}

function since([first]: readonly Line[], lines: readonly Line[]): Line[] {
  return lines.filter(({ atMs }) => atMs === undefined || atMs >= (first?.atMs ?? 0));
}

const DROPPED = /\|(\S{1,300}): no response to inactivity probe after 5(?:\.\d{1,3})? seconds/;
/** A client that has died is dropped once. One that is dropped this often lives, and only answers late. */
const DROPS_LEAST = 3;
/** Raft probes its own connections after the election timer and one more second. */
const TIMER_MS_OF_SAME_PROBE = 4_000;

export const defaultProbe: FindingDefinition<"default-probe"> = {
  code: "default-probe",
  area: "clients",
  severity: "warning",
  title: "the default 5 s inactivity probe keeps disconnecting the same clients",
  explanation:
    "A busy ovn-controller or ovn-northd can take more than 5 s to answer the probe, and must then reconnect. A longer inactivity_probe applies only if its Connection row has exactly the listener's target, and the server reads that table.",
  remedy: {
    kind: "repair",
    text: "Raise the listener's inactivity_probe, typically to 60000 (60 s). A listener from a --remote option uses only a Connection row with exactly the same target. Create that row in a Local_Config database file on each member. Then add both that file and --remote=db:Local_Config,Config,connections to the server's command line, and restart one member at a time. docs/operate/troubleshooting.md has the commands.",
  },
  sources: ["log"],
  sightings: 1,
  log: {
    causedBy: "anyone",
    explains: ["slow-poll", "server-busy"],
    lasts: "while repeated",
    pattern: DROPPED,
    lookUp: withPeers,
    keep({ view }, _member, matching) {
      const peers =
        view.timerMs === TIMER_MS_OF_SAME_PROBE ? view.configured.map(({ address }) => hostOf(address)) : [];
      const hosts = matching.map(({ text }) => hostOf(DROPPED.exec(text)?.[1]?.replace(/^.*\|/, "") ?? ""));
      const drops = new Map<string | undefined, number>();
      for (const host of hosts) if (!peers.includes(host)) drops.set(host, (drops.get(host) ?? 0) + 1);
      return matching.filter((_line, index) => (drops.get(hosts[index]) ?? 0) >= DROPS_LEAST);
    },
  },
};
