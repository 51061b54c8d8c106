/** The RPM packages have two ways to start the databases, with the same files. Only systemd knows which one a host uses. */
import type { Runner } from "@ovnha/runner";
import { RPM, RPM_NORTHD } from "../../site/layouts/hosts.ts";
import type { DatabaseKey, LayoutProfile } from "../../site/profile.ts";

const ASK_MS = 10_000;

/** Returns the profile whose commands fit the active units. Undefined if the packages are RPM and none of their units is active. */
export async function profileOfUnits(
  runner: Runner,
  profile: LayoutProfile,
  serves: readonly DatabaseKey[],
  signal: AbortSignal | undefined,
): Promise<LayoutProfile | undefined> {
  if (profile !== RPM) return profile;
  const units = ["ovn-northd.service", ...serves.map((key) => `ovn-db@${key}.service`)];
  // Through env, a missing systemctl is an exit code on this machine too.
  const { stdout } = await runner.run("env", ["systemctl", "is-active", ...units], { timeoutMs: ASK_MS, signal });
  const [northd, ...databases] = stdout.split("\n");
  if (databases.includes("active")) return RPM;
  return northd === "active" ? RPM_NORTHD : undefined;
}
