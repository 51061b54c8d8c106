/** Several samples of a cluster, one after another, with a verdict that knows what was seen before. */
import { setTimeout as pause } from "node:timers/promises";
import { observe, type ObserveOptions, type Site } from "@ovnha/cluster";
import { emptyHistory, type History, type Observation, type Verdict } from "@ovnha/cluster/core";
import type { Command } from "commander";
import type { SiteFlags } from "../site/options.ts";
import { resolveSite } from "../site/site.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { keepHistory, readHistory } from "./history.ts";
import { memoryOf } from "../site/memory.ts";

export type SurveyFlags = SiteFlags & { readonly history?: string };

/** Adds the options that make a verdict more certain. */
export function addEvidenceOptions(command: Command): Command {
  return command.option("--history <file>", "what earlier runs observed; read and replaced");
}

export type Survey = {
  readonly site: Site;
  /** The last sample. */
  readonly observation: Observation;
  readonly first: Observation;
  readonly verdict: Verdict;
  /** What was known before the last sample, so that it does not count twice. */
  readonly history: History;
  /** Stores the history, and returns the exit code, which is worse if that fails. */
  readonly remember: (code: number) => Promise<number>;
};

export type SurveyOptions = {
  readonly samples: number;
  /** Between two samples. */
  readonly intervalMs: number;
  /** In addition to those of {@link GLANCE}. */
  readonly extras?: ObserveOptions["extras"];
  /** While this is true, the survey takes some more samples. */
  readonly isUndecided?: (verdict: Verdict) => boolean;
  /** Runs at the same moment as each sample that may be the last one, so that its questions share their commands. */
  readonly alongside?: (site: Site) => Promise<void>;
};

const MORE_SAMPLES_MAX = 10;

/** What every command asks. Those that only report leave the content of large files to a survey, which reads all of it. */
export const GLANCE = { extras: ["storage", "memory", "disk"], fileBytesMax: 33_554_432 } as const;

/** Findings need up to three samples to be certain. */
export const SAMPLES: SurveyOptions = { samples: 3, intervalMs: 1_000, extras: ["log", "version"] };

/** `check` throws if the arguments do not fit the site. It is called before a member is asked. */
export async function survey(
  flags: SurveyFlags,
  terminal: Terminal,
  options: SurveyOptions,
  check?: (site: Site) => unknown,
): Promise<Survey> {
  const site = await resolveSite(flags, terminal);
  check?.(site);
  return surveySite(site, flags, terminal, options);
}

export async function surveySite(
  site: Site,
  flags: SurveyFlags,
  terminal: Terminal,
  { samples, intervalMs, extras: more = [], isUndecided, alongside }: SurveyOptions,
): Promise<Survey> {
  const { signal } = terminal;
  const extras = [...GLANCE.extras, ...more];
  let history = (await readHistory(flags.history)) ?? emptyHistory();
  let first: Observation | undefined;
  let previous: Observation | undefined;
  for (let number = 1; ; number++) {
    terminal.progress.show(`asking the members … ${number} of ${Math.max(number, samples)}`);
    const [observation] = await Promise.all([
      observe(site, { databases: flags.db, extras, previous, signal }),
      number >= samples ? alongside?.(site) : undefined,
    ]);
    const tracked = await memoryOf(site, terminal).track(history, observation);
    first ??= observation;
    previous = observation;
    if (number >= samples && (number >= samples + MORE_SAMPLES_MAX || isUndecided?.(tracked.verdict) !== true)) {
      terminal.progress.clear();
      const remember = (code: number): Promise<number> => keepHistory(flags.history, tracked.history, terminal, code);
      return { site, observation, first, verdict: tracked.verdict, history: tracked.before, remember };
    }
    history = tracked.history;
    await pause(intervalMs, undefined, { signal }).catch(() => {});
  }
}
