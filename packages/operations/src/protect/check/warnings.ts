/** Finds the weaknesses of a protection that works as it was set up, and alerts that are not delivered. */
import { VERSION } from "@ovnha/backup/internal";
import { formatDuration } from "@ovnha/client/util/quantities";
import type { Installation } from "./facts.ts";
import type { ProtectionCheck } from "./types.ts";

type Warnings = NonNullable<ProtectionCheck["warnings"]>;

/** Warns if wiping the members' disks would destroy every backup. `holders` are the installations that have backups. */
export function locationWarnings(holders: readonly Installation[]): Warnings {
  const isSafe = ({ isOnMember, files }: Installation): boolean =>
    !isOnMember || (!(files instanceof Error) && files.site.offsite !== undefined);
  if (holders.length === 0 || holders.some(isSafe)) return [];
  const text = 'Losing the members would lose the backups too. Set "offsite" to copy them to a bucket.';
  return [{ code: "backups-on-member", text }];
}

/** Warns of a keeper that has no receiver for its alerts, cannot reach one, or has an older version than this check. */
export function keeperWarnings({ host, files }: Installation): Warnings {
  if (files instanceof Error || files.decision === undefined) return [];
  const { webhook, alertmanager } = files.site.keeper ?? {};
  const { version, hasExited, failedDeliveries = [] } = files.decision;
  const warnings: Warnings[number][] = [];
  if (webhook === undefined && alertmanager === undefined)
    warnings.push({
      code: "no-alerts",
      text: `The keeper on ${host} sends no alerts. Set keeper.webhook or keeper.alertmanager, unless Prometheus alerts on the exporter's metrics.`,
    });
  for (const { receiver, sinceMs, text } of failedDeliveries) {
    if (files.site.keeper?.[receiver] === undefined) continue;
    const age = formatDuration(Math.max(0, files.nowMs - sinceMs));
    warnings.push({
      code: "alerts-undelivered",
      text: `Deliveries on ${host} began to fail ${age} ago: the keeper ${text}.`,
    });
  }
  if (hasExited !== true && (version === undefined || version.localeCompare(VERSION, "en", { numeric: true }) < 0))
    warnings.push({
      code: "older-version",
      text: `The services on ${host} run ovnha ${version ?? "0.4 or older"}, and lack the fixes of ${VERSION}. Upgrade ovnha there and run \`ovnha protect\`, or upgrade the chart and its image.`,
    });
  return warnings;
}
