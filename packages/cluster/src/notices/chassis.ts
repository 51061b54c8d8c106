/** Why a change in Southbound does not reach the chassis. */
import { DATABASE_OF } from "../site/targets.ts";
import { linesOf, quoteOf, REPEATS_MS, transactionError } from "./client-logs.ts";
import { bothWork, canCommit } from "./databases.ts";
import type { NoticeDefinition, Occurrence } from "./types.ts";
import type { ClientLog } from "../observe/surroundings/types.ts";

/** A client that is refused tries again within 8 s. In ms. */
const RETRY_MS = 20_000;
const NAMES_MAX = 5;
/** The table Encap has a unique index on the type and the address. */
export const TAKEN_ADDRESS: RegExp = /Encap\\" table to have identical values \(\w{1,10} and \\"([\da-f.:]{1,45})\\"\)/;

const listOf = (names: readonly string[]): string =>
  `${names.slice(0, NAMES_MAX).join(", ")}${names.length > NAMES_MAX ? ", …" : ""}`;

const noListener: NoticeDefinition = {
  code: "no-listener",
  severity: "critical",
  title: "Southbound has no listener for the chassis",
  explanation: "Its servers accept only Unix sockets. A new, empty Southbound lacks the row of the table Connection.",
  remedy:
    "A person must decide on the protocol and the address, and set them: `ovn-sbctl set-connection pssl:6642`, for example.",
  command: ["ovn-sbctl", "get-connection"],
  check(facts) {
    const { limits, chassis } = facts;
    const servers = limits?.servers.filter(({ database }) => database === DATABASE_OF.sb) ?? [];
    // With one chassis on each member, the Unix sockets can be enough.
    if (servers.length === 0 || (chassis?.rows ?? 0) <= servers.length || !canCommit(facts)) return undefined;
    const isLocal = (remote: string): boolean =>
      remote === `db:${DATABASE_OF.sb},SB_Global,connections`
        ? limits?.connections?.every(isLocal) === true
        : remote.startsWith("punix:");
    if (!servers.every(({ remotes }) => remotes?.every(isLocal))) return undefined;
    return { text: `No server of Southbound listens on the network, and it has ${chassis?.rows} chassis.` };
  },
};

function complaintOf(who: string, log: ClientLog | undefined, followedMs: number): Occurrence | undefined {
  const current = (withinMs: number) => linesOf(log, withinMs).filter(({ atMs = 0 }) => atMs > followedMs);
  const start = `${who} logs`;
  const last = current(RETRY_MS).findLast(({ text }) => /: connected$|has stale data|Resetting /.test(text));
  if (last?.text.includes("has stale data") === true)
    return {
      text: `${start} ${quoteOf(last)}.`,
      remedy: `It refuses a Southbound that was rebuilt. A person must make sure that Southbound has its rows. Then reset ${who}, and on the other chassis in groups.`,
      command: ["ovn-appctl", "-t", "ovn-controller", "sb-cluster-state-reset"],
      explains: ["clients-see-stale-data"],
    };
  const command = ["tail", "-n", "50", log?.path ?? ""];
  const pinned = current(REPEATS_MS).findLast(({ text }) => text.includes("mismatch with northd version"));
  if (pinned !== undefined) return { text: `${start} ${quoteOf(pinned)}.`, command };
  const error = transactionError(log, REPEATS_MS);
  if (error === undefined || (error.atMs ?? 0) <= followedMs) return undefined;
  const address = TAKEN_ADDRESS.exec(error.text)?.[1];
  if (address !== undefined)
    return {
      text: `${who} cannot register, because another chassis has its tunnel address ${address}.`,
      remedy:
        "Usually that is the same host with its earlier system-id. A person must decide: give the host that system-id again, or delete the old chassis with `ovn-sbctl chassis-del NAME`. This command shows the name.",
      command: ["ovn-sbctl", "--columns=chassis_name", "find", "Encap", `ip="${address}"`],
    };
  if (!error.text.includes('"permission error"')) return undefined;
  const remedy =
    "Southbound refuses its writes. A person must make the name in its certificate equal to its system-id, or finish the upgrade of ovn-northd, which writes the permissions.";
  return { text: `${start} ${quoteOf(error)}.`, remedy, command };
}

const controllerBlocked: NoticeDefinition = {
  code: "controller-blocked",
  severity: "warning",
  title: "the ovn-controller of a member does not follow Southbound",
  explanation:
    "It refuses a rebuilt Southbound, lacks a permission, finds its tunnel address taken, or waits for an ovn-northd of its own release. Other chassis probably do the same.",
  remedy:
    "With ovn-match-northd-version, it applies no change until the releases are equal. A person must decide which side to upgrade.",
  command: ["ovnha", "doctor"],
  inLog: (who, log) => complaintOf(who, log, Number.NEGATIVE_INFINITY),
  check(facts) {
    const members = bothWork(facts) ? (facts.readings?.at(-1)?.members ?? []) : [];
    // A line says nothing if every chassis has confirmed a change since.
    const followedMs = facts.chassis?.allFollowedMs ?? 0;
    return members.flatMap(
      (one) => complaintOf(`ovn-controller on ${one.member}`, one.controllerLog, followedMs) ?? [],
    )[0];
  },
};

const chassisStale: NoticeDefinition = {
  code: "chassis-stale",
  severity: "warning",
  title: "chassis do not follow Southbound, or are gone",
  explanation:
    "Their hosts are down, cannot reach Southbound, or were installed again. It is critical if none follows.",
  remedy:
    "If the host exists, start its ovn-controller and read its log. A person must decide whether a host is gone for good; only then delete its chassis.",
  command: ["ovn-sbctl", "list", "Chassis_Private"],
  alerts: { OvnChassisStale: [] },
  check(facts) {
    if (facts.chassis === undefined || !canCommit(facts)) return undefined;
    const { rows, stale, late = [], awaited = [] } = facts.chassis;
    const parts = [
      ...(late.length > 0 ? [`Changes do not reach ${late.length} of ${rows} chassis (${listOf(late)}).`] : []),
      ...(stale.duplicate > 0 ? [`Chassis with the host name of another one: ${stale.duplicate}.`] : []),
      ...(stale.orphan > 0 ? [`Rows of Chassis_Private without a chassis: ${stale.orphan}.`] : []),
    ];
    if (late.length + stale.duplicate === 0 && awaited.length > 0)
      return {
        text: [
          `${awaited.length} of ${rows} chassis (${listOf(awaited)}) have not confirmed the last change yet.`,
          ...parts,
        ].join(" "),
        severity: "info",
        remedy: "Their ovn-controller may be busy, stopped or cut off. Ask again in 5 minutes.",
        command: ["ovnha", "doctor"],
      };
    if (parts.length === 0) return undefined;
    // A row without a chassis keeps no change from any host.
    if (late.length + stale.duplicate === 0) return { text: parts.join(" "), severity: "info" };
    if (rows === 0 || late.length < rows) return { text: parts.join(" ") };
    const remedy =
      "A person must find what they have in common, in ovn-controller.log of one: the listener, a certificate, a rebuilt Southbound, or ovn-match-northd-version. Restart no ovn-controller before that.";
    return { text: parts.join(" "), severity: "critical", remedy };
  },
};

const portContested: NoticeDefinition = {
  code: "port-contested",
  severity: "warning",
  title: "chassis take a port from each other again and again",
  explanation:
    "Several hosts have an interface with its iface-id, or its gateways cannot reach each other. The port loses traffic, and each claim is a write that all chassis process.",
  remedy:
    "A person must decide where the port belongs. On the other chassis, remove the interface with that iface-id. For a port that begins with cr-, repair the tunnels between the gateways.",
  command: ["ovs-vsctl", "list", "Interface"],
  check({ contested = [] }) {
    const [first] = contested;
    if (first === undefined) return undefined;
    const parts = contested
      .slice(0, NAMES_MAX)
      .map(
        ({ port, chassis }) =>
          `The port ${port} moves between ${chassis.slice(0, NAMES_MAX).join(" and ")} without end.`,
      );
    const more = contested.length > NAMES_MAX ? ` So do ${contested.length - NAMES_MAX} more.` : "";
    const command = [
      "ovs-vsctl",
      "--columns=name",
      "find",
      "Interface",
      `external_ids:iface-id=${JSON.stringify(first.port)}`,
    ];
    return { text: `${parts.join(" ")}${more}`, command };
  },
};

export const CHASSIS_NOTICES: readonly NoticeDefinition[] = [
  noListener,
  controllerBlocked,
  chassisStale,
  portContested,
];
