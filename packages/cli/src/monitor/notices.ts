/** Collects what the notices of `status`, `doctor` and `recover` are made from, and prints them. */
import type { Site } from "@ovnha/cluster";
import { databaseName, type FoundNotice, type NoticeFacts, noticesOf, type ServiceReading } from "@ovnha/cluster/core";
import { completeCommands } from "../cluster/advice.ts";
import { lastDrill } from "@ovnha/operations/site";
import { memoryOf } from "../site/memory.ts";
import type { SiteFlags } from "../site/options.ts";
import { quoted, siteArguments } from "../site/site.ts";
import { visibleLine } from "../terminal/output.ts";
import { colours, type Terminal } from "../terminal/terminal.ts";
import { duration, print } from "../terminal/text.ts";
import { readBackups } from "./backups.ts";
import { readCertificates } from "./certificates.ts";
import { askChassis } from "./chassis.ts";
import { readContested } from "./claims.ts";
import { askLimits } from "./limits.ts";
import { askReading, confirmReadings } from "./northd.ts";
import { type Reach, reachOf } from "./reach.ts";
import { within } from "./source.ts";

/** A notice whose command can be typed. It is empty if there is nothing to type. */
export type Notice = Omit<FoundNotice, "command"> & { readonly command: string };

/** What the caller knows already. `readings` are earlier ones. */
export type Known = Pick<NoticeFacts, "observation" | "verdict" | "readings" | "probes" | "differing"> & {
  /** An earlier observation, which shows whether Southbound is changing. */
  readonly earlier?: NoticeFacts["observation"];
};

export type NoticeQuestions = {
  /**
   * Returns the notices, and the readings that a later call can continue. `isChanging`: an operation is under way, which
   * stops ovn-northd and more on purpose, so only what the caller knows is judged.
   */
  readonly read: (
    known: Known,
    isChanging?: boolean,
  ) => Promise<{ notices: Notice[]; readings: readonly ServiceReading[] }>;
  /** Gives up the questions that are still open. */
  readonly close: () => void;
};

/** For a folder or a host that hangs, and for all readings of ovn-northd together. In ms. */
const PATIENCE_MS = { source: 8_000, readings: 30_000 };

/** Returns the ways to the databases that the flags select. */
export function selectedReach(site: Site, flags: SiteFlags, signal: AbortSignal): Reach {
  const reach = reachOf(site, signal);
  const isSelected = (name: string): boolean => flags.db?.map(databaseName).includes(name) !== false;
  return { ...reach, targets: new Map([...reach.targets].filter(([name]) => isSelected(name))) };
}

/** Returns what the checks need to know about a site. */
export function siteFacts(site: Site): Pick<NoticeFacts, "isInPods" | "backupFolder" | "duration"> {
  return { isInPods: site.profile.pods !== undefined, backupFolder: site.backups, duration };
}

/**
 * Begins the questions. Call this together with `observe`, so that each host gets one command for both. `isThorough`, for
 * `doctor`: it also reads what does not stop changes now, and reports what it cannot read.
 */
export function askForNotices(
  site: Site,
  flags: SiteFlags,
  { signal, environment }: Pick<Terminal, "signal" | "environment">,
  isThorough: boolean,
): NoticeQuestions {
  const stop = new AbortController();
  const reach = selectedReach(site, flags, AbortSignal.any([signal, stop.signal]));
  const [reading, chassisRows] = [askReading(reach), askChassis(reach)];
  const limitRows = isThorough ? askLimits(reach) : undefined;
  const read: NoticeQuestions["read"] = async (known, isChanging = false) => {
    const ofSite = { ...siteFacts(site), isForDoctor: isThorough };
    if (isChanging) {
      stop.abort();
      return { notices: typed(noticesOf({ ...known, ...ofSite, readings: [] }), flags), readings: [] };
    }
    const { observation } = known;
    const sources: Record<string, boolean> = {};
    const attempt = async <T>(name: string, work: Promise<T> | undefined, limitMs = PATIENCE_MS.source) => {
      const result =
        work &&
        (await within(
          limitMs,
          work.then((value) => ({ value })),
        ).catch(() => undefined));
      if (work !== undefined && isThorough) sources[name] = result !== undefined;
      return result?.value;
    };
    const first = reading(observation);
    const all = first.then((one) => confirmReadings(reach, known, [...(known.readings ?? []), one]));
    const translatedMs = first.then(({ north }) => north?.sbCfgMs || undefined).catch(() => undefined);
    const [readings = [], chassis, backups, limits, contested, certificates, drill, keeper] = await Promise.all([
      attempt("northd", all, PATIENCE_MS.readings),
      attempt(
        "chassis",
        translatedMs.then((atMs) => chassisRows(observation, atMs)),
      ),
      attempt("backups", readBackups(site, observation, reach.signal)),
      attempt("limits", limitRows?.(observation)),
      attempt("claims", known.earlier && readContested(reach, known.earlier, observation)),
      attempt("certificates", isThorough && site.tls !== undefined ? readCertificates(reach) : undefined),
      isThorough ? memoryOf(site, { environment }).drills().then(lastDrill) : undefined,
      isThorough ? memoryOf(site, { environment }).lastDecision() : undefined,
    ]).finally(() => stop.abort());
    const facts = { readings, chassis, backups, limits, contested, certificates, drill, keeper, sources };
    const found = noticesOf({ ...known, ...facts, ...ofSite });
    return { notices: typed(isThorough ? found : found.map(asGlance), flags), readings };
  };
  return { read, close: () => stop.abort() };
}

/** Scripts take the exit code of `status` for the state of the service, and a new site has no backup yet. */
function asGlance(notice: FoundNotice): FoundNotice {
  return notice.code.startsWith("backup-") ? { ...notice, severity: "info" } : notice;
}

/** Turns the commands into lines for a shell. */
function typed(notices: readonly FoundNotice[], flags: SiteFlags): Notice[] {
  return notices.map(({ command, ...notice }) => ({
    ...notice,
    remedy: completeCommands(notice.remedy, flags),
    command: `${command.map(quoted).join(" ")}${command[0] === "ovnha" ? siteArguments(flags) : ""}`,
  }));
}

export function printNotices(terminal: Terminal, notices: readonly Notice[]): void {
  const { bold } = colours(terminal);
  for (const { code, severity, text, remedy, command } of notices) {
    print(terminal, `\n${severity} ${bold(code)}: ${visibleLine(text)} ${remedy}\n`);
    if (command !== "") terminal.out(`Command:\n  ${command}\n`);
  }
}
