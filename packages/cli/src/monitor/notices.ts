/** What `status` and `doctor` report besides the findings: a backup that is too old, and an ovn-northd that does not run. */
import { type Observation, serverRowOf, type Site } from "@ovnha/cluster";
import type { SiteFlags } from "../site/options.ts";
import { quoted, siteArguments } from "../site/site.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { duration, print } from "../terminal/text.ts";
import { readBackups } from "./backups.ts";
import { isAnyRunning, type NorthdStates, readNorthd } from "./northd.ts";
import { reachOf } from "./reach.ts";
import { within } from "./source.ts";

export type Notice = {
  readonly code: "backup-stale" | "northd-down";
  readonly text: string;
  readonly remedy: string;
  readonly command: string;
};

/** For a folder or a host that hangs. */
const PATIENCE_MS = 8_000;

/** A source that cannot be read gives no notice: the backups may be on another machine. */
export async function readNotices(
  site: Site,
  observation: Observation,
  flags: SiteFlags,
  states: NorthdStates,
): Promise<Notice[]> {
  const stop = new AbortController();
  const attempt = <T>(work: Promise<T>): Promise<T | undefined> => within(PATIENCE_MS, work).catch(() => undefined);
  const mayBeDown = Object.keys(states).length > 0 && !isAnyRunning(states);
  const [backups = [], northd] = await Promise.all([
    attempt(readBackups(site, observation, stop.signal)),
    mayBeDown ? attempt(readNorthd(reachOf(site, stop.signal), observation, states)) : undefined,
  ]);
  stop.abort();
  const notices: Notice[] = [];
  if (northd?.isUp === false) notices.push(northdNotice(site, observation, northd.states, flags));
  const stale = backups.flatMap(({ database, ageMaxMs, last }) => {
    if (last === undefined) return [`${database} has no good backup in ${site.backups}.`];
    const ageMs = observation.endedMs - last.atMs;
    return ageMs > ageMaxMs ? [`The last good backup of ${database} is ${duration(ageMs)} old.`] : [];
  });
  if (stale.length > 0)
    notices.push({
      code: "backup-stale",
      text: stale.join(" "),
      remedy: "Take a backup, and check the job that should take them.",
      command: `ovnha backup take${siteArguments(flags)}`,
    });
  return notices;
}

/** Returns the notice about an ovn-northd that works on no member. `states` has its state by member. */
export function northdNotice(
  site: Site,
  { databases }: Observation,
  states: Readonly<Record<string, string>>,
  flags: SiteFlags,
): Notice {
  const list = Object.entries(states).map(([member, state]) => `${member}: ${state}`);
  const notice = (advice: string, command: string): Notice => ({
    code: "northd-down",
    text: `ovn-northd works on no member (${list.join(", ")}), so changes do not reach Southbound.`,
    remedy: `${advice} If it runs on other hosts, write "layout: { northd: false }" into the site file.`,
    command,
  });
  // Only a survey of the files shows whether ovn-northd would meet an accidental Northbound, and erase Southbound from it.
  const recover = notice("A recovery starts or resumes it once that is safe.", `ovnha recover${siteArguments(flags)}`);
  const isAllUp = databases.every(({ members }) => members.every((seen) => serverRowOf(seen) !== undefined));
  const [first] = Object.keys(states);
  // In a pod, only the start script of the servers knows the options of ovn-northd.
  return site.profile.pods !== undefined && isAllUp && first !== undefined && !Object.values(states).includes("paused")
    ? notice("Restart a member.", `ovnha restart ${quoted(first)}${siteArguments(flags)}`)
    : recover;
}

export function printNotices(terminal: Terminal, notices: readonly Notice[]): void {
  const { bold } = colours(terminal);
  for (const { code, text, remedy, command } of notices) {
    print(terminal, `\n${bold(code)}: ${text} ${remedy}\n`);
    terminal.out(`  ${command}\n`);
  }
}
