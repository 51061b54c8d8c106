/** Whether the real servers of this machine can carry out a scenario. */
import type { Scenario } from "../../scenario/scenario.ts";
import { DATABASE_BYTES } from "../../scenario/types.ts";
import { effectsOf, needsNetworks } from "../needs.ts";
import { ovsVersion } from "./commands.ts";
import { canNetns } from "./networks.ts";

/** Returns why a scenario cannot run on real servers here; undefined if it can. */
export function whyNot(scenario: Scenario): string | undefined {
  if (scenario.cluster.watchdog !== "none") return "it has a simulated watchdog";
  if (isSlowSnapshot(scenario)) return "its snapshots take longer than those of a small database";
  if (scenario.models.databaseBytes > DATABASE_BYTES) return "it needs a large database";
  if (scenario.groups.length > 0 && needsNetworks(scenario))
    return "it has database groups, but network faults are supported for only one database";
  if (needsNetworks(scenario) && !canNetns())
    return "it cuts links or moves addresses, which needs network namespaces; run it as root on Linux with iproute2";
  const version = ovsVersion();
  for (const effect of effectsOf(scenario)) {
    if (effect.type === "impossible") return effect.why;
    if (effect.type !== "members" || version === undefined) continue;
    for (const each of effect.effects)
      if (each.do === "appctl" && each.since !== undefined && isOlder(version, each.since))
        return `"${each.command.join(" ")}" needs Open vSwitch ${each.since} or later, but ${version} is installed`;
  }
  return undefined;
}

function isOlder(version: string, than: string): boolean {
  const [a, b] = [version, than].map((each) => each.split(".").map(Number));
  const [major = 0, minor = 0] = a ?? [];
  const [sinceMajor = 0, sinceMinor = 0] = b ?? [];
  return major < sinceMajor || (major === sinceMajor && minor < sinceMinor);
}

/** From this time on, servers compact their files automatically. */
const COMPACTS_MS = 600_000;

/** Whether a snapshot is taken, and takes longer than that of the twin's small database. */
function isSlowSnapshot({ models, groups, steps, forMs }: Scenario): boolean {
  if (models.snapshotMs > 0) return true;
  const isTaken = steps.some(
    ({ action }) =>
      action.do === "compact" || action.do === "join" || action.do === "wipe" || ("wipe" in action && action.wipe),
  );
  return groups.some(({ snapshotMs = 0 }) => snapshotMs > 0) && (isTaken || forMs >= COMPACTS_MS);
}
