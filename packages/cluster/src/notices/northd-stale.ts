/** An ovn-northd that rejects a rebuilt database. If Northbound is empty, that rejection protects Southbound. */
import { advised, ovnha } from "../advice/advice.ts";
import { insteadOfReset, RESET_PRECONDITION, resetAdvice } from "../findings/client-reset.ts";
import { bothWork } from "./databases.ts";
import { idleInstances, isStale, membersOf, namesOf, NO_CHANGE } from "./northd-instances.ts";
import { isWorking } from "./readings.ts";
import type { NoticeDefinition } from "./types.ts";

export const northdStale: NoticeDefinition = {
  code: "northd-stale",
  severity: "critical",
  title: "ovn-northd is rejecting a rebuilt database as stale",
  explanation:
    "ovn-northd remembers a higher Raft log index than the rebuilt cluster has, so it treats every server as out of date. The severity drops to warning if only a standby instance is affected.",
  ...advised([
    RESET_PRECONDITION,
    { text: "Only then run {command} to reset the log index that ovn-northd remembers.", command: ovnha("recover") },
    "Once Southbound has all your ports, each ovn-controller also needs sb-cluster-state-reset.",
  ]),
  command: ["ovnha", "recover"],
  isRecoverable: true,
  explains: ["clients-see-stale-data"],
  check(facts) {
    const members = membersOf(facts);
    const refusing = members.filter(isStale);
    const [first] = refusing;
    if (first === undefined || !bothWork(facts)) return undefined;
    const what = `ovn-northd on ${namesOf(refusing)} is rejecting ${first.cutOff.join(" and ")} as stale`;
    const { north, datapaths } = facts.readings?.at(-1) ?? {};
    const instead = insteadOfReset("ovn-northd", datapaths);
    const restore = { command: ["ovnha", "backup", "list"] };
    const withheld =
      instead === undefined ? undefined : { ...restore, remedy: instead, excludes: ["northd-stale" as const] };
    const reset = `${first.cutOff[0] === "Northbound" ? "nb" : "sb"}-cluster-state-reset`;
    if (first.cutOff.includes("Northbound") && north?.hadNorthd !== true)
      return {
        text: `${what}. ovn-northd has never processed this Northbound, which may be a newly bootstrapped empty database.`,
        remedy:
          instead ??
          `Do not reset or restart ovn-northd yet: it could erase Southbound. ${resetAdvice(`run \`ovn-appctl -t ovn-northd ${reset}\` on ${namesOf(refusing)}.`)}`,
        ...restore,
      };
    if (idleInstances(facts).length > 0)
      return { text: `${what}. No ovn-northd instance is working, ${NO_CHANGE}.`, ...withheld };
    if (!members.some(isWorking) || first.folder === undefined) return undefined;
    return {
      text: `${what}, so it cannot take over from the active instance.`,
      severity: "warning",
      remedy: resetAdvice(`reset ovn-northd with the following command on ${first.member}.`),
      command: ["env", `OVN_RUNDIR=${first.folder}`, "ovn-appctl", "-t", "ovn-northd", reset],
      ...withheld,
    };
  },
};
