/** What a plan has left behind while no operation runs: its record, its pods, and a paused ovn-northd. */
import { isBroken } from "./databases.ts";
import { isRunning } from "./readings.ts";
import type { Leftovers, NoticeDefinition, NoticeFacts, Occurrence } from "./types.ts";

const FINISH = "A recovery finishes the plan from any machine, and asks before it acts.";
const KEEP_PODS = "Do not delete these pods: a server that starts without its file can create an empty cluster.";

function awaitingResync(plan: string, { readings }: NoticeFacts): Occurrence {
  const text = `The ${plan} has restored Northbound first, and leaves Southbound as it is, so that the chassis keep their flows.`;
  const running = (readings?.at(-1)?.members ?? []).filter(isRunning).map(({ member }) => member);
  if (running.length > 0)
    return { text: `${text} But ovn-northd runs on ${running.join(", ")}.`, remedy: "A recovery pauses it again." };
  return {
    text,
    remedy:
      "Restart no ovn-controller and no ovn-northd. When Neutron or Kubernetes has written its ports again, confirm that.",
    command: ["ovnha", "recover", "--resynchronized"],
  };
}

function planSentence({ name, by, atMs }: Leftovers["plans"][number]): string {
  const time = atMs === undefined ? "" : ` of ${new Date(atMs).toISOString().slice(0, 19)}Z`;
  return `The ${name}${time}${by === undefined ? "" : `, by ${JSON.stringify(by)},`} is not finished, and no process is seen to work on it.`;
}

function podSentences({ pods }: Leftovers, away: "databases" | "controllers"): string[] {
  const names = pods.filter(({ keepsAway }) => keepsAway === away).map(({ name }) => name);
  const kept = away === "databases" ? "database pods" : "the controllers";
  return names.length === 0 ? [] : [`Pods of ovnha keep ${kept} Pending: ${names.join(", ")}.`];
}

/** A plan that has ended may have left an instance paused too. On a site that no plan has touched, an operator did it. */
function pausedMembers({ leftovers, readings }: NoticeFacts): string[] {
  const members = leftovers?.hasRecords === true ? (readings?.at(-1)?.members ?? []) : [];
  return members.filter(({ state }) => state === "paused").map(({ member }) => member);
}

export const planUnfinished: NoticeDefinition = {
  code: "plan-unfinished",
  severity: "critical",
  title: "a plan was interrupted, or still holds something",
  explanation:
    "The members' records or the pods ovnha-hold and ovnha-freeze show it, and no operation is under way. This does not expire. It is a warning if the databases work, and the plan has stopped neither ovn-northd nor the controllers.",
  remedy: `${KEEP_PODS} ${FINISH}`,
  command: ["ovnha", "recover"],
  isRecoverable: true,
  check(facts) {
    const { leftovers, verdict } = facts;
    if (leftovers === undefined) return undefined;
    const { plans, pods } = leftovers;
    const [staged] = plans.filter(({ awaitsResync }) => awaitsResync);
    if (staged !== undefined && plans.length === 1) return awaitingResync(staged.name, facts);
    const paused = pausedMembers(facts);
    const hasPaused = plans.some(({ isPaused }) => isPaused);
    const frozen = podSentences(leftovers, "controllers");
    const isFrozen = frozen.length > 0 || plans.some((plan) => plan.isFrozen);
    const sentences = [
      ...plans.map(planSentence),
      ...podSentences(leftovers, "databases"),
      ...(isFrozen && frozen.length === 0 ? ["It has stopped the controllers."] : frozen),
      ...(paused.length > 0 ? [`A plan has left ovn-northd paused on ${paused.join(", ")}.`] : []),
      ...(hasPaused && paused.length === 0 ? ["It has paused or stopped ovn-northd."] : []),
    ];
    if (sentences.length === 0) return undefined;
    return {
      text: sentences.join(" "),
      severity: hasPaused || isFrozen || verdict.databases.some(isBroken) ? "critical" : "warning",
      remedy: `${pods.length > 0 ? KEEP_PODS : "Start and resume nothing by hand."} ${FINISH}`,
    };
  },
};
