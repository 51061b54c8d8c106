/** What start scripts do with a database file that is missing; as world/boot.ts. */
import type { BootPolicy, Target } from "../../scenario/types.ts";
import type { RealCluster } from "./cluster.ts";
import type { RealMember } from "./member.ts";

/** Starts a member, after it got a database file if it has none. `via`: the members that it asks to join. */
export async function boot(
  cluster: RealCluster,
  member: RealMember,
  policy: BootPolicy,
  via: readonly Target[] = ["all"],
): Promise<void> {
  if (member.server.isRunning) return;
  if (!member.hasFile) {
    const how = policy === "kube-ovn" ? await kubeOvnPolicy(cluster, member) : policy;
    if (how === "same-disk") {
      member.refusal = "there is no database file";
      return;
    }
    const asked = (await Promise.all(via.map((each) => cluster.targets(each)))).flat();
    const remotes = asked.filter((other) => other !== member).map(({ address }) => address);
    if (how === "bootstrap") await member.create(cluster.scenario.cluster.electionTimerMs);
    else await member.join(remotes, how === "join-same-sid" ? member.identity : undefined);
  }
  await member.start();
}

async function kubeOvnPolicy(cluster: RealCluster, member: RealMember): Promise<BootPolicy> {
  if (member.identity !== undefined) return "join-same-sid";
  const isFirst = member === cluster.members[0];
  return isFirst && (await cluster.leader()) === undefined ? "bootstrap" : "join";
}
