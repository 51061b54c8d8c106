/** Finds the Southbound relays that Kolla runs on its controllers. No Raft member knows of them. */
import { RunnerError } from "@ovnha/runner";
import { hostInAddress, hostOf } from "../../address.ts";
import { resolveSite } from "../../site/resolve.ts";
import { runnerAt, type Site, type SiteMember } from "../../site/site.ts";
import type { MemberFile, SiteFile } from "../../site/site-file.ts";
import { MEMBERS_MAX } from "../../site/targets.ts";
import { hostRunners } from "./runners.ts";

const ASK_MS = 10_000;
/** By default, relay N listens on this port plus N. */
const PORT_BASE = 16_640;

/** Prints `relay N` for each relay's unit, followed by the listener in its configuration if that is readable. */
const SCRIPT = `
for unit in /etc/systemd/system/kolla-ovn_sb_db_relay_*-container.service; do
  number=\${unit##*_} number=\${number%%-*}
  echo "relay $number $(grep -soE -m 1 'p(tcp|ssl):[0-9]+' "/etc/kolla/ovn-sb-db-relay-$number/ovsdb-relay.json")"
done`;

/** Adds an entry for each relay on the members' hosts. What cannot be added goes to `missing`. */
export async function withKollaRelays(
  file: SiteFile,
  missing: string[],
  signal: AbortSignal | undefined,
): Promise<SiteFile> {
  const site = resolveSite(file, "the new site file");
  const relays = (await Promise.all(site.members.map((member) => relaysOn(site, member, signal)))).flat();
  const members = [...file.members, ...relays];
  if (members.length > MEMBERS_MAX)
    missing.push(`Monitor the other relays yourself, because a site file has at most ${MEMBERS_MAX} entries`);
  return { ...file, members: members.slice(0, MEMBERS_MAX) };
}

async function relaysOn(
  site: Site,
  { name, addresses }: SiteMember,
  signal: AbortSignal | undefined,
): Promise<MemberFile[]> {
  const host = hostOf(addresses.sb ?? "");
  if (host === undefined) return [];
  try {
    const { stdout } = await runnerAt(hostRunners(site), name).run("sh", ["-c", SCRIPT], { timeoutMs: ASK_MS, signal });
    return [...stdout.matchAll(/^relay (\d+) (?:p(tcp|ssl):(\d+))?/gm)].map(([, number, scheme = "tcp", port]) => ({
      name: `${name}-relay${number}`,
      nb: false,
      sb: { relay: true, remote: `${scheme}:${hostInAddress(host)}:${port ?? PORT_BASE + Number(number)}` },
    }));
  } catch (error) {
    // The discovery has already reported an unreachable host.
    if (error instanceof RunnerError && error.code !== "CANCELED") return [];
    throw error;
  }
}
