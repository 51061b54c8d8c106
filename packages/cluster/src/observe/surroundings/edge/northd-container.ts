/** Detects a stopped ovn-northd on a platform that keeps its control socket inside a container, as Kolla does. */
import type { Runner } from "@ovnha/runner";
import { z } from "zod";
import type { Site, SiteMember } from "../../../site/site.ts";
import { linesIn } from "./questions.ts";

/** Arguments: the unit, the container engine and the container. On a healthy member, only systemd is asked. */
const SCRIPT = `
case $(systemctl is-active "$1") in inactive | failed) ;; *) exit 0 ;; esac
date +'now %s'
echo "state $("$2" container inspect --format '{{json .State}}' "$3")"`;

const exited = z.object({ Status: z.enum(["exited", "stopped"]), FinishedAt: z.string() });

export interface StoppedContainer {
  /** When it exited, by its host's clock (Unix time, ms). */
  readonly sinceMs: number;
  readonly forMs: number;
}

/**
 * Returns since when a member's ovn-northd container is stopped. Returns undefined if it may be running, or cannot be inspected.
 *
 * A plan does not pause an instance that counts as stopped, so both the unit and the container must be down. For example, the
 * container has exited after `docker stop`, but its unit starts it again 11 s later. After `docker start`, it runs without its unit.
 */
export async function readStoppedNorthd(
  { profile }: Site,
  member: SiteMember,
  runner: Runner | undefined,
  signal: AbortSignal | undefined,
): Promise<StoppedContainer | undefined> {
  const { northdContainer, northdCommands, values } = profile;
  // Other commands in the site file mean that ovn-northd has another unit, or runs elsewhere.
  const isUsual = member.serves.includes("nb") && JSON.stringify(member.northd) === JSON.stringify(northdCommands);
  if (northdContainer === undefined || runner === undefined || !isUsual) return undefined;
  const args = ["-c", SCRIPT, "ovnha", northdContainer.unit, values["engine"] ?? "docker", northdContainer.name];
  const options = { timeoutMs: 10_000, signal: signal && AbortSignal.any([signal]), readsOnly: true, printsText: true };
  const result = await runner.run("sh", args, options).catch(() => undefined);
  signal?.throwIfAborted();
  const lines = linesIn(result?.stdout ?? "");
  const sinceMs = exitTimeIn(lines("state")[0]);
  const forMs = 1_000 * Number(lines("now")[0]) - sinceMs;
  return Number.isNaN(forMs) ? undefined : { sinceMs, forMs };
}

function exitTimeIn(json = ""): number {
  try {
    return Date.parse(exited.parse(JSON.parse(json)).FinishedAt);
  } catch {
    return Number.NaN;
  }
}
