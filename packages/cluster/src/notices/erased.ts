/** An ovn-northd that has read an empty Northbound erases Southbound as soon as it gets the Southbound lock. */
import { adviceOf, advised, ovnha, type Sentences } from "../advice/advice.ts";
import { lacksMostDatapaths } from "../findings/client-reset.ts";
import type { MemberClients } from "../observe/surroundings/types.ts";
import { diskOf } from "../observe/types.ts";
import { DATABASE_OF } from "../site/targets.ts";
import { linesOf } from "./client-logs.ts";
import { peerOf } from "./client-peers.ts";
import { canCommit, hasUnaskedMembers, type Judged, unverifiedServers } from "./databases.ts";
import type { FoundNotice, NoticeDefinition, Occurrence } from "./types.ts";

const RECOVER: Sentences = {
  text: "Run {command} to pass the lock to an ovn-northd that reads the correct Northbound, which recreates the rows.",
  command: ovnha("recover"),
};
const FIND_HOLDER =
  "To find the lock holder, run `ovn-appctl -t ovn-northd status` on the other hosts that `ss -tn` lists as clients of the Southbound leader. Pause only that instance, with `ovn-appctl -t ovn-northd pause`.";

export const southboundErased: NoticeDefinition = {
  code: "southbound-erased",
  severity: "critical",
  title: "ovn-northd has erased Southbound",
  explanation:
    "An ovn-northd read another Northbound, usually the empty one of a wiped member, and deleted most datapaths from Southbound. The chassis then remove their flows, and workload traffic stops. The original Northbound still has the data, so no backup is needed.",
  ...advised([
    RECOVER,
    "Do not pause or restart ovn-northd on the members, because a standby may have read the wrong Northbound too.",
  ]),
  command: ["ovnha", "recover"],
  isRecoverable: true,
  explains: ["content-lost"],
  check(facts) {
    const { isFromOtherNorthbound, datapaths, members = [] } = facts.readings?.at(-1) ?? {};
    if (!isFromOtherNorthbound || datapaths === undefined) return undefined;
    if (!lacksMostDatapaths(datapaths) || !canCommit(facts)) return undefined;
    const cause = blameHolder(facts, members);
    const loss = `ovn-northd has erased Southbound, which stops workload traffic. Southbound has ${datapaths.south} of Northbound's ${datapaths.north} switches and routers, and was last written from another Northbound.`;
    return cause && { ...cause, text: `${loss} ${cause.text}`, database: DATABASE_OF.sb };
  },
};

/** Describes the lock holder. Returns undefined if it reads the site's Northbound, and so is already recreating the rows. */
function blameHolder(facts: Judged, members: readonly MemberClients[]): Occurrence | undefined {
  const unverified = unverifiedServers(facts, DATABASE_OF.sb).map(({ member }) => member);
  // An instance can also be active on the empty Southbound of a wiped member.
  const connected = members.filter(
    (one) => !one.cutOff.includes("Southbound") && peerOf(facts, one, "sb")?.isOwn !== false,
  );
  const active = connected.filter(holdsLock);
  const certain = active.find((one) => unverified.length === 0 || peerOf(facts, one, "sb")?.isOwn === true);
  const holder = certain ?? active.find(({ member }) => !unverified.includes(member)) ?? active[0];
  if (holder === undefined) return unseenHolder(connected);
  const north = peerOf(facts, holder, "nb");
  if (holder === certain && north?.isOwn === true && holder.cutOff.length === 0) return undefined;
  const source = north === undefined ? "" : `, and last connected to Northbound at ${north.address}`;
  return {
    text: `ovn-northd on ${holder.member} ${certain ? "holds" : "probably holds"} the Southbound lock${source}.`,
  };
}

/** An instance does not answer while it computes, so its log decides then. */
function holdsLock({ state, northdLog }: MemberClients): boolean {
  if (state !== "silent") return state === "active";
  const last = linesOf(northdLog, Number.POSITIVE_INFINITY).findLast(({ text }) => /lock (acquired|lost)/.test(text));
  return last?.text.includes("lock acquired") === true;
}

function unseenHolder(connected: readonly MemberClients[]): Occurrence {
  const unasked = connected.flatMap(({ member, state }) => (state === "unknown" || state === "silent" ? member : []));
  const where = `on a host that ovnha cannot see${unasked.length === 0 ? "" : `, possibly ${unasked.join(" or ")}`}`;
  // A connected standby would have taken a free lock.
  const text = connected.some(({ state }) => state === "standby")
    ? `The ovn-northd that holds the Southbound lock is ${where}.`
    : `The responsible ovn-northd has since stopped or paused, or is ${where}.`;
  return { text, ...advised([FIND_HOLDER, RECOVER]) };
}

/** The remedies of these notices can pass the Southbound lock to another instance. */
const MOVE_LOCK: readonly NoticeDefinition["code"][] = [
  "northd-hung",
  "northd-stale",
  "northd-cut-off",
  "northd-standby",
  "northd-commit-fails",
  "northd-cannot-take-over",
];

/**
 * Returns a notice's remedy, preceded by its precondition if it can move the lock while an empty Northbound may be running.
 * Without `facts`, as for pasted text, that is always possible.
 */
export function lockSafeRemedy(notice: Pick<FoundNotice, "code" | "remedy" | "advice">, facts?: Judged): Sentences {
  const remedy = adviceOf(notice);
  if (!MOVE_LOCK.includes(notice.code)) return remedy;
  const suspects = (facts === undefined ? [] : unverifiedServers(facts, DATABASE_OF.nb))
    .filter((seen) => diskOf(seen)?.process !== "stopped")
    .map(({ member }) => member);
  if (suspects.length === 0 && facts !== undefined && !hasUnaskedMembers(facts)) return remedy;
  const condition =
    suspects.length === 0
      ? "all running Northbound servers have the same cluster ID"
      : `Northbound on ${suspects.join(" and ")} is stopped or back in the cluster`;
  return [
    `Do not pause, restart, resume or reset any ovn-northd until you have verified that ${condition}. An instance that has read an empty Northbound could take over and erase Southbound.`,
    remedy,
  ];
}
