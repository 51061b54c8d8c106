/** The commands with which an operator restarts ovn-northd on every member without losing a database server. */
import type { Site, SiteMember } from "@ovnha/cluster/internal/core";

type Command = readonly string[];

/**
 * When `ovn-northd.service` stops, it stops both databases of its host. A restart of these units starts them again.
 * The profile `rpm` has no such unit: what happens to its databases depends on the operator's options.
 */
const UNITS: Readonly<Record<string, string>> = { debian: "ovn-central", "rpm-northd": "ovn-northd" };

/** Returns the command lines, in order. The list is empty unless the units of every member are known. */
export function northdRestartCommands(site: Site): Command[] {
  const commands = site.members.filter(({ serves }) => serves.length > 0).map((member) => restartOn(site, member));
  return commands.every((command) => command !== undefined) ? commands : [];
}

function restartOn({ profile }: Site, member: SiteMember): Command | undefined {
  const unit = UNITS[profile.name];
  const prefix = commandPrefix(member);
  const hasPackagedUnits = JSON.stringify(member.northd?.start) === JSON.stringify(profile.northdCommands?.start);
  // The units would also start a database that this member does not serve, possibly as a new, empty cluster.
  const servesBoth = member.serves.length === 2;
  if (unit === undefined || prefix === undefined || !hasPackagedUnits || !servesBoth) return undefined;
  return ["ovnha", "gate", member.name, "--wait", "--no-reboot", "--", ...prefix, "systemctl", "restart", unit];
}

/** Returns the words that run a command as root on the member's host. */
function commandPrefix({ host }: SiteMember): Command | undefined {
  if (host.kind !== "local" && host.kind !== "ssh") return undefined;
  const sudo = host.sudo === true ? ["sudo"] : [];
  if (host.kind === "local") return sudo;
  return [
    "ssh",
    ...Object.entries(host.options ?? {}).flatMap(([name, value]) => ["-o", `${name}=${value}`]),
    ...(host.port === undefined ? [] : ["-p", String(host.port)]),
    ...(host.identityFile === undefined ? [] : ["-i", host.identityFile]),
    host.user === undefined ? host.host : `${host.user}@${host.host}`,
    ...sudo,
  ];
}
