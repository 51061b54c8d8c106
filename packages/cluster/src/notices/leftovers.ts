/** What a plan has left behind while no operation runs: its record, its pods, and a paused ovn-northd. */
import { advised, ovnha, type Sentences } from "../advice/advice.ts";
import { isBroken } from "./databases.ts";
import { isRunning } from "./readings.ts";
import type { Leftovers, NoticeDefinition, NoticeFacts, Occurrence } from "./types.ts";

const FINISH: Sentences = [
  { text: "Run {command} from any machine to finish the operation.", command: ovnha("recover") },
  "It asks for confirmation first.",
];
const KEEP_PODS =
  "Do not delete the ovnha-hold or ovnha-freeze pods, because a server that starts without its database file can bootstrap an empty cluster.";

function awaitingResync(plan: string, { readings }: NoticeFacts): Occurrence {
  const text = `The operation "${plan}" is waiting for Northbound to be resynchronized, and has left Southbound unchanged so that the chassis keep their flows.`;
  const running = (readings?.at(-1)?.members ?? []).filter(isRunning).map(({ member }) => member);
  if (running.length > 0)
    return {
      text: `ovn-northd should be paused, but is running on ${running.join(", ")}. ${text}`,
      ...advised({ text: "Run {command} to pause ovn-northd again.", command: ovnha("recover") }),
    };
  return {
    text: `ovn-northd is paused, so no change reaches the network. ${text}`,
    remedy:
      "Do not restart any ovn-controller, relay or ovn-northd. Wait until Neutron or Kubernetes has recreated its ports in Northbound, and then run the following command.",
    command: ["ovnha", "recover", "--resynchronized"],
  };
}

function planSentence({ name, by, atMs }: Leftovers["plans"][number]): string {
  const time = atMs === undefined ? "" : ` from ${new Date(atMs).toISOString().slice(0, 19)}Z`;
  return `The operation "${name}"${time}${by === undefined ? "" : `, started by ${JSON.stringify(by)},`} is unfinished, and no process appears to be running it.`;
}

function podSentences({ pods }: Leftovers, away: "databases" | "controllers"): string[] {
  const names = pods.filter(({ keepsAway }) => keepsAway === away).map(({ name }) => name);
  const kept = away === "databases" ? "the database pods" : "the controller pods";
  return names.length === 0
    ? []
    : [
        `ovnha is keeping ${kept} Pending with its placeholder ${names.length === 1 ? "pod" : "pods"} ${names.join(", ")}.`,
      ];
}

/** A plan that has ended may have left an instance paused too. On a site that no plan has touched, an operator did it. */
function pausedMembers({ leftovers, readings }: NoticeFacts): string[] {
  const members = leftovers?.hasRecords === true ? (readings?.at(-1)?.members ?? []) : [];
  return members.filter(({ state }) => state === "paused").map(({ member }) => member);
}

export const planUnfinished: NoticeDefinition = {
  code: "plan-unfinished",
  severity: "critical",
  title: "an ovnha operation was interrupted or is unfinished",
  explanation:
    "An operation such as a restore or recovery stopped partway, and may have left services stopped or paused. On Kubernetes, its ovnha-hold and ovnha-freeze placeholder pods keep OVN pods Pending. This does not resolve by itself. The severity drops to warning if the databases work and the operation stopped neither ovn-northd nor the controllers.",
  ...advised([KEEP_PODS, FINISH]),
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
      ...(isFrozen && frozen.length === 0 ? ["The operation has stopped the controllers."] : frozen),
      ...(paused.length > 0 ? [`An ovnha operation has left ovn-northd paused on ${paused.join(", ")}.`] : []),
      ...(hasPaused && paused.length === 0 ? ["The operation has paused or stopped ovn-northd."] : []),
    ];
    if (sentences.length === 0) return undefined;
    return {
      text: sentences.join(" "),
      severity: hasPaused || isFrozen || verdict.databases.some(isBroken) ? "critical" : "warning",
      ...advised([pods.length > 0 ? KEEP_PODS : "Do not start or resume any service manually.", FINISH]),
    };
  },
};
