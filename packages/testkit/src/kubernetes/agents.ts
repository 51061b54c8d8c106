/** The agents of a node, read from its processes. After a power cut, the API server still shows the old containers for a while. */
import { readdirSync } from "node:fs";
import { textOf } from "../processes.ts";
import { rawCall } from "../raw-client.ts";
import type { Machine } from "./machine.ts";

export const AGENTS: readonly (readonly [name: string, commandLine: RegExp])[] = [
  ["ovs-ovn", /^ovn-controller: monitoring/],
  ["kube-ovn-cni", /^bash\0\/kube-ovn\/start-cniserver/],
  ["kube-ovn-pinger", /common\.sh; pause/],
];

/** Returns the id, on the node, of the oldest process with such a command line. */
export function pidOf(node: Machine, commandLine: RegExp): number | undefined {
  return readdirSync(node.livePath("/proc"))
    .map(Number)
    .filter((pid) => pid > 0)
    .sort((a, b) => a - b)
    .find((pid) => commandLine.test(textOf(node.livePath(`/proc/${pid}/cmdline`))));
}

/** Returns a text for each agent that runs. It changes when the agent is started again. */
export function agentsOn(node: Machine): string[] {
  return AGENTS.flatMap(([name, commandLine]) => {
    const pid = pidOf(node, commandLine);
    return pid === undefined ? [] : [`${name} on ${node.name} (process ${pid})`];
  });
}

/** Returns the table and priority of each flow of a node. The rest has numbers of ports and zones, which a boot may change. */
export async function flowsOn(node: Machine): Promise<string[]> {
  const pid = textOf(node.livePath("/run/openvswitch/ovs-vswitchd.pid")).trim();
  const socket = `unix:${node.livePath(`/run/openvswitch/ovs-vswitchd.${pid}.ctl`)}`;
  const dump = String(await rawCall(socket, "bridge/dump-flows", ["br-int"]));
  const flows = [...dump.matchAll(/(?:table_id=(\d+), )?duration=.*? priority=(\d+)/g)];
  return [...new Set(flows.map(([, table = "0", priority]) => `table ${table} priority ${priority}`))];
}
