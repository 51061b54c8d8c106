/** The refusal for a server that could not be started. Every planner asks here before it moves that server's file. */
import { ovnha, type Sentences } from "@ovnha/cluster/internal";
import type { Target } from "../steps/context.ts";
import { hostFacts, type RestoreFacts } from "../survey/facts.ts";

const CHECK_KOLLA: Sentences = [
  "if kolla-ansible is running, wait for it to finish.",
  { text: "Otherwise, first check that the disk with the container volumes is mounted.", protects: "data" },
];
const CONTAINERS_ONLY =
  "`kolla-ansible genconfig` and then `kolla-ansible deploy-containers`, both with `--tags ovn-db --limit HOSTS` for only the affected hosts";

/**
 * The first two commands create the containers, but no listener. `deploy` would open one, also on an empty Southbound.
 * Without `--limit`, Kolla would restart all surviving containers whose image or settings differ.
 */
const REDEPLOY_KOLLA: Sentences = [
  CHECK_KOLLA,
  `If it is, run ${CONTAINERS_ONLY}.`,
  { text: "Then run {command}.", command: ovnha("recover"), needs: "earlier-steps" },
  {
    text: "Run `kolla-ansible deploy` only after the recovery, because it could serve an empty Southbound to the chassis",
    protects: "traffic",
  },
];

/** Kolla finds a working cluster, and replaces the lost member in it. */
const REPLACE_WITH_KOLLA: Sentences = [
  CHECK_KOLLA,
  "If it is, run `kolla-ansible deploy`, which replaces the member while both databases have a quorum.",
  `If a quorum is lost before then, run only ${CONTAINERS_ONLY}`,
];

const INSTALL: Sentences = [
  "install OVN on that host, but do not let its servers start, because they could bootstrap an empty cluster.",
  { text: 'If OVN is installed, correct "profile" or "start" in the site file', needs: "site-file" },
];

/** Returns why the start command of a server would fail, or undefined if the survey has found no obstacle. */
export function whyCannotStart(
  hosts: Pick<RestoreFacts, "members"> | undefined,
  { member, key }: Target,
  isSiteServing = false,
): { readonly reason: string; readonly remedy: Sentences } | undefined {
  const obstacle = hostFacts(hosts, member.name, key)?.startObstacle;
  if (obstacle === undefined) return undefined;
  const { kind, name } = obstacle;
  const because = (cause: string): string => `the server cannot be started, because ${cause}`;
  if (kind === "masked-unit")
    return { reason: because(`${name} is masked`), remedy: "unmask that unit, but do not start it" };
  if (kind === "invalid-unit")
    return { reason: because(`${name} is invalid`), remedy: "correct that unit, but do not start it" };
  if (kind === "no-label")
    return {
      reason: because("its node lacks the label that the ovn-central pod requires"),
      remedy:
        'put the master label back. If the node is being retired, follow "Replace a Kube-OVN master" in docs/operate/maintenance.md',
    };
  if (kind === "no-replica")
    return {
      reason: because("ovn-central has fewer replicas than masters"),
      remedy: "scale ovn-central to one replica for each master",
    };
  if (member.databases[key].service?.container !== undefined)
    return {
      reason: because(
        `${kind === "no-unit" ? "its Kolla unit" : `the container ${name}`} does not exist, which is normal only while Kolla recreates it`,
      ),
      remedy: isSiteServing ? REPLACE_WITH_KOLLA : REDEPLOY_KOLLA,
    };
  return {
    reason: because(`${name} ${kind === "no-unit" ? "does not exist" : "is not an executable"}`),
    remedy: INSTALL,
  };
}
