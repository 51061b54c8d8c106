/** `ovnha kick`: removes a dead member from its cluster. */
import type { Verdict } from "@ovnha/cluster/core";
import { hostOf, type Site } from "@ovnha/cluster/internal/core";
import { kubeOvnClusterOf, readNodeAddresses } from "@ovnha/cluster/internal";
import { planKick } from "@ovnha/operations";
import { combinePlans } from "@ovnha/operations/internal";
import type { Command } from "commander";
import { survey } from "../report/examine.ts";
import type { CommandContext } from "../command.ts";
import { databasesNamed } from "../site/members.ts";
import { addChangeOptions, type ChangeFlags, operate } from "./operate.ts";
import { findServerIds } from "./server-ids.ts";

const HELP = `
A member is removed only if it has stopped responding to all other members, and
the remaining members keep a quorum. For a running member, use "ovnha leave".`;

export function define(command: Command, { terminal, end }: CommandContext): void {
  addChangeOptions(command)
    .argument("<database>", "nb, sb, all or a schema name")
    .argument("<member>", "member name, server ID, IP address or Raft address")
    .addHelpText("after", HELP)
    .action(async (given: string, target: string, flags: ChangeFlags) => {
      const found = await survey(flags, terminal, (site) => databasesNamed(given, site, target));
      const { site, observation, history } = found;
      const server = (await addressOfNode(found, target, terminal.signal)) ?? target;
      const planOf = async (database: string) => {
        const serverIds = await findServerIds(site, database, terminal.signal);
        return planKick(site, observation, server, { database, history, serverIds });
      };
      const [first, ...others] = databasesNamed(given, site, target);
      const plan = combinePlans(observation, await Promise.all([planOf(first), ...others.map(planOf)]));
      end(await operate(plan, flags, terminal, { site, observation, history }));
    });
}

/** Returns the voter's address for a Kubernetes node that is no longer a member, because `NODE_IPS` has changed. */
async function addressOfNode(
  { site, verdict }: { readonly site: Site; readonly verdict: Verdict },
  name: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const at = kubeOvnClusterOf(site);
  if (at === undefined || site.members.some((member) => member.name === name)) return undefined;
  const hosts = verdict.databases.flatMap(({ quorum }) => quorum.voters.map(({ address }) => hostOf(address)));
  return (await readNodeAddresses(at, name, signal)).find((address) => hosts.includes(address));
}
