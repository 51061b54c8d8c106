/** Why a change in Southbound does not reach the chassis. */
import { advised, ovnha } from "../advice/advice.ts";
import { insteadOfReset, resetAdvice } from "../findings/client-reset.ts";
import { DATABASE_OF } from "../site/targets.ts";
import { linesOf, quoteOf, REPEATS_MS, transactionError } from "./client-logs.ts";
import { bothWork, canCommit } from "./databases.ts";
import type { NoticeDefinition, Occurrence } from "./types.ts";
import type { RowLookUp } from "../observe/look-ups/rows.ts";
import { describeRow } from "./blocking-rows.ts";
import { lookUpOf } from "./readings.ts";
import type { ClientLog, DatapathCounts, ServiceReading } from "../observe/surroundings/types.ts";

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
  explanation:
    "The Southbound servers listen only on Unix sockets, so remote chassis cannot connect. A new, empty Southbound has no listener in its Connection table.",
  remedy:
    "Check that Southbound has all your ports. Then add a listener with the protocol and address that your chassis use, for example `ovn-sbctl set-connection pssl:6642`.",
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
    return {
      text: `No Southbound server is listening on the network, although ${chassis?.rows} chassis are registered.`,
    };
  },
};

const MATCH_VERSIONS =
  "Because ovn-match-northd-version is set, ovn-controller applies no changes until its version matches ovn-northd. Upgrade whichever is older.";

function staleAdvice(who: string, counts: DatapathCounts | undefined): Pick<NoticeDefinition, "remedy" | "command"> {
  const cause = "ovn-controller is rejecting a rebuilt Southbound.";
  const instead = insteadOfReset("chassis", counts);
  if (instead !== undefined) return { remedy: `${cause} ${instead}`, command: ["ovnha", "doctor"] };
  return {
    remedy: `${cause} ${resetAdvice(`reset ${who}, and repeat on the other chassis in batches.`)}`,
    command: ["ovn-appctl", "-t", "ovn-controller", "sb-cluster-state-reset"],
  };
}

function takenAddress(who: string, address: string, rows: RowLookUp | undefined): Occurrence {
  const text = `${who} cannot register, because another chassis has its tunnel address ${address}.`;
  const remedy =
    "The other chassis is usually the same host under its previous system-id. If the system-id changed by mistake, restore it. If the old chassis is no longer in use, delete it with `ovn-sbctl chassis-del NAME`.";
  const [owner] = rows?.named.flatMap(({ referrers }) => referrers.flatMap((each) => each.rows)) ?? [];
  if (owner !== undefined)
    return {
      text: `${text} It belongs to ${describeRow(owner)}.`,
      remedy,
      command: ["ovn-sbctl", "list", owner.table, owner.uuid],
    };
  return {
    text,
    remedy: `${remedy} The following command shows its name.`,
    command: ["ovn-sbctl", "--columns=chassis_name", "find", "Encap", `ip="${address}"`],
  };
}

function complaintOf(
  who: string,
  log: ClientLog | undefined,
  followedMs: number,
  readings: readonly ServiceReading[] = [],
): Occurrence | undefined {
  const current = (withinMs: number) => linesOf(log, withinMs).filter(({ atMs = 0 }) => atMs > followedMs);
  const start = `${who} logged`;
  const last = current(RETRY_MS).findLast(({ text }) => /: connected$|has stale data|Resetting /.test(text));
  if (last?.text.includes("has stale data") === true)
    return {
      text: `${start} ${quoteOf(last)}.`,
      ...staleAdvice(who, readings.at(-1)?.datapaths),
      explains: ["clients-see-stale-data"],
    };
  const command = ["tail", "-n", "50", log?.path ?? ""];
  const pinned = current(REPEATS_MS).findLast(({ text }) => text.includes("mismatch with northd version"));
  if (pinned !== undefined) return { text: `${start} ${quoteOf(pinned)}.`, remedy: MATCH_VERSIONS, command };
  const error = transactionError(log, REPEATS_MS);
  if (error === undefined || (error.atMs ?? 0) <= followedMs) return undefined;
  const address = TAKEN_ADDRESS.exec(error.text)?.[1];
  if (address !== undefined) return takenAddress(who, address, lookUpOf(readings, log));
  if (!error.text.includes('"permission error"')) return undefined;
  const remedy =
    "Southbound is denying writes from this chassis. If the name in the chassis certificate differs from its system-id, make them match. Otherwise finish upgrading ovn-northd, which writes the RBAC permissions.";
  return { text: `${start} ${quoteOf(error)}.`, remedy, command };
}

const controllerBlocked: NoticeDefinition = {
  code: "controller-blocked",
  severity: "warning",
  title: "ovn-controller on a member is not applying Southbound changes",
  explanation:
    "ovn-controller is rejecting a rebuilt Southbound, lacks an RBAC permission, has a duplicate tunnel address, or is waiting for a matching ovn-northd version. Other chassis are probably affected too.",
  ...advised({
    text: "Run {command}, which identifies the cause from the ovn-controller log and shows how to fix it.",
    command: ovnha("doctor"),
  }),
  command: ["ovnha", "doctor"],
  inLog: (who, log) => complaintOf(who, log, Number.NEGATIVE_INFINITY),
  check(facts) {
    if (!bothWork(facts)) return undefined;
    const members = facts.readings?.at(-1)?.members ?? [];
    // A line says nothing if every chassis has confirmed a change since.
    const followedMs = facts.chassis?.allFollowedMs ?? 0;
    return members.flatMap(
      (one) => complaintOf(`ovn-controller on ${one.member}`, one.controllerLog, followedMs, facts.readings) ?? [],
    )[0];
  },
};

const chassisStale: NoticeDefinition = {
  code: "chassis-stale",
  severity: "warning",
  title: "some chassis are not applying Southbound changes, or no longer exist",
  explanation:
    "The chassis hosts are down, cannot reach Southbound, or were reinstalled. The severity rises to critical if no chassis is applying changes.",
  remedy:
    "If the chassis host still exists, start ovn-controller there and check its log. Delete a chassis only if its host is permanently gone.",
  command: ["ovn-sbctl", "list", "Chassis_Private"],
  alerts: { OvnChassisStale: [] },
  check(facts) {
    if (facts.chassis === undefined || !canCommit(facts)) return undefined;
    const { rows, stale, late, awaited } = facts.chassis;
    const parts = [
      ...(late.length > 0
        ? [`Southbound changes are not reaching ${late.length} of ${rows} chassis (${listOf(late)}).`]
        : []),
      ...(stale.duplicate > 0
        ? [
            `${stale.duplicate} chassis ${stale.duplicate === 1 ? "has" : "have"} the same host name as another chassis.`,
          ]
        : []),
      ...(stale.orphan > 0
        ? [`${stale.orphan} Chassis_Private ${stale.orphan === 1 ? "row has" : "rows have"} no matching chassis.`]
        : []),
    ];
    if (late.length + stale.duplicate === 0 && awaited.length > 0)
      return {
        text: [
          `${awaited.length} of ${rows} chassis (${listOf(awaited)}) ${awaited.length === 1 ? "has" : "have"} not confirmed the last change yet.`,
          ...parts,
        ].join(" "),
        severity: "info",
        remedy: "ovn-controller may be busy, stopped or disconnected there. Check again in 5 minutes.",
        command: ["ovnha", "doctor"],
      };
    if (parts.length === 0) return undefined;
    // A row without a chassis keeps no change from any host.
    if (late.length + stale.duplicate === 0) return { text: parts.join(" "), severity: "info" };
    if (rows === 0 || late.length < rows) return { text: parts.join(" ") };
    const remedy =
      "All chassis are affected. Check ovn-controller.log on one of them for a common cause: the Southbound listener, a certificate, a rebuilt Southbound, or ovn-match-northd-version. Do not restart any ovn-controller or relay until you know the cause.";
    return { text: parts.join(" "), severity: "critical", remedy };
  },
};

const portContested: NoticeDefinition = {
  code: "port-contested",
  severity: "warning",
  title: "a port binding is flapping between chassis",
  explanation:
    "Several hosts have an interface with the port's iface-id, or the port's gateway chassis cannot reach each other. The port loses traffic, and every chassis must process each binding change.",
  remedy:
    "Find the chassis that should host the port. On every other chassis, remove the interface with the port's iface-id. If the port name starts with cr-, repair the tunnels between the gateway chassis instead.",
  command: ["ovs-vsctl", "list", "Interface"],
  check({ contested = [] }) {
    const [first] = contested;
    if (first === undefined) return undefined;
    const parts = contested
      .slice(0, NAMES_MAX)
      .map(
        ({ port, chassis }) =>
          `Port ${port} keeps moving between chassis ${chassis.slice(0, NAMES_MAX).join(" and ")}.`,
      );
    const more = contested.length > NAMES_MAX ? ` In total, ${contested.length} ports are affected.` : "";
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
