/** Which client addresses must still work at the end of an operation, and how to reopen one that does not. */
import type { DatabaseKey, Site } from "@ovnha/cluster/internal/core";
import { hostInAddress, networkEndpoint, ownPortOf, portOf } from "@ovnha/cluster/internal";
import type { Plan } from "../plan/plan.ts";
import type { PlanState } from "../plan/progress.ts";
import { serverRef } from "../plan/server.ts";
import type { ServerRef } from "../plan/step.ts";
import { commandText } from "../plan/text.ts";
import { storesDatabase } from "../survey/relays.ts";

export interface ClientAddress {
  readonly address: string;
  readonly key: DatabaseKey;
  readonly server: ServerRef;
  /** Whether this machine may try the address. */
  readonly fromHere: boolean;
  /** Whether `ovsdb-client` may try it on the member, through ssh or in the pod. */
  readonly fromMember: boolean;
}

/** Returns the network addresses of the members that can be tried. */
export function clientAddressesOf(site: Site): ClientAddress[] {
  return site.members.flatMap((member) =>
    member.serves.flatMap((key) => {
      const address = member.remotes[key];
      if (address === undefined || !storesDatabase(member, key)) return [];
      // A `kubectl port-forward` ends when its pod is replaced.
      const isLoopback = /^(127\.|::1$|localhost$)/.test(networkEndpoint(address)?.host ?? "");
      const { kind } = member.tools;
      const fromHere = portOf(site, member, key) !== undefined && !(kind === "pod" && isLoopback);
      const fromMember = (kind === "pod" || kind === "ssh") && ownPortOf(member, key) !== undefined;
      return fromHere || fromMember ? [{ address, key, server: serverRef(member, key), fromHere, fromMember }] : [];
    }),
  );
}

/** Whether the steps so far have stopped or removed one of a member's servers on purpose. Both may share a process or a pod. */
export function isTakenOut({ steps }: Plan, state: PlanState, member: string, serverId: string | undefined): boolean {
  const begun = steps.filter(({ id }) => state.steps.get(id) !== "waiting");
  const undone = begun.filter(({ id }) => state.steps.get(id) === "undone").reverse();
  const effects = [
    ...begun.flatMap((step) => step.effects ?? []),
    ...undone.flatMap(({ undo }) => (undo.kind === "actions" ? (undo.effects ?? []) : [])),
  ];
  const stoppedDatabases = new Set<string>();
  for (const effect of effects) {
    const { type, database } = effect;
    if (effect.type === "kick" && serverId?.startsWith(effect.serverId) === true) stoppedDatabases.add(database);
    if (effect.member !== member) continue;
    if (type === "stop" || type === "leave") stoppedDatabases.add(database);
    if (type === "start" || type === "restart") stoppedDatabases.delete(database);
  }
  return stoppedDatabases.size > 0;
}

/** Returns the instructions that reopen a client address. `isServing`: the server still works through its Unix socket. */
export function reopenRemedy({ address, key, server }: ClientAddress, isServing: boolean): string {
  const { member, databaseName, toolPrefix, control } = server;
  const endpoint = networkEndpoint(address);
  if (!isServing || endpoint === undefined)
    return `run \`ovnha doctor\` to find out why the ${databaseName} server on ${member} is unavailable`;
  const { kind, port, host } = endpoint;
  const isIp = /^[\d.]+$|:/.test(host);
  const listener = `p${kind}:${port}${isIp ? `:${hostInAddress(host)}` : ""}`;
  // A listener that is added at run time has no RBAC role, so that shortcut is not offered for TLS.
  if (kind === "ssl")
    return (
      `on ${member}, the ${databaseName} server needs a listener for ${listener} and valid key files. ` +
      `Correct its start options, or use \`ovn-${key}ctl set-connection\` and \`ovn-${key}ctl set-ssl\``
    );
  const command = commandText([...toolPrefix, "ovs-appctl", "-t", control, "ovsdb-server/add-remote", listener]);
  return `add ${listener} to the server's --remote options or Connection table. To reopen it until the next restart, run on ${member}:\n  ${command}`;
}
