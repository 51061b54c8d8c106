/** Models of two checkers that Kube-OVN has shipped and taken back. Each runs beside every member, and asks every 5 s. */
import type { Observation } from "@ovnha/cluster/core";
import { statusOf } from "@ovnha/cluster/internal/core";
import type { Agent, AgentAction } from "@ovnha/simulator/core";

/** Kubernetes starts a container again after 10 s, and doubles that time up to 5 minutes. */
function checker(name: string, on: string, isWrong: (seen: Observation) => boolean, wipe?: "all"): Agent {
  return {
    name,
    on,
    start: () => {
      let downMs = 5_000;
      return (seen): AgentAction[] => {
        if (!leadersIn(seen).some(({ member }) => member === on) || !isWrong(seen)) return [];
        downMs = Math.min(2 * downMs, 300_000);
        return [{ do: "restart", target: on, how: "kill", downMs, wipe, boot: "kube-ovn", kick: false }];
      };
    },
  };
}

const leadersIn = ({ databases }: Observation) =>
  (databases[0]?.members ?? []).filter((member) => statusOf(member)?.role === "leader");

/** kube-ovn 6363: a leader that lists fewer members than were installed deletes its file and exits. */
export function countChecker(members: readonly string[]): Agent[] {
  return members.map((on) => {
    const isShort = (seen: Observation): boolean =>
      leadersIn(seen).some((one) => one.member === on && (statusOf(one)?.servers?.length ?? 0) < members.length);
    return checker("count checker", on, isShort, "all");
  });
}

/** Before kube-ovn 7138: a leader that sees a second leader, even once, exits. */
export function leaderChecker(members: readonly string[]): Agent[] {
  return members.map((on) => checker("leader checker", on, (seen) => leadersIn(seen).length > 1));
}
