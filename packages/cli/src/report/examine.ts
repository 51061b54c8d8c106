/** Examines the site that the flags name. */
import type { Site } from "@ovnha/cluster";
import { type Examination, examine, type ExamineOptions } from "@ovnha/operations";
import { memoryOf } from "../site/memory.ts";
import type { SiteFlags } from "../site/options.ts";
import { resolveSite } from "../site/site.ts";
import type { Terminal } from "../terminal/terminal.ts";

/** Returns the options of an examination that follow from the flags and the terminal. */
export function examineOptions(site: Site, { db }: SiteFlags, terminal: Terminal): ExamineOptions {
  return { memory: memoryOf(site, terminal), databases: db, env: terminal.environment, signal: terminal.signal };
}

/** Examines a site, and shows the progress. */
export function examineShown(
  site: Site,
  flags: SiteFlags,
  terminal: Terminal,
  options: ExamineOptions,
): Promise<Examination> {
  const { show, clear } = terminal.progress;
  return examine(site, { ...examineOptions(site, flags, terminal), onProgress: show, ...options }).finally(clear);
}

/** Returns what a planner needs. `check` throws if the arguments do not fit the site, before a member is asked. */
export async function survey(
  flags: SiteFlags,
  terminal: Terminal,
  check: (site: Site) => unknown,
): Promise<Pick<Examination, "observation" | "verdict" | "history"> & { readonly site: Site }> {
  const site = await resolveSite(flags, terminal);
  check(site);
  const { observation, verdict, before } = await examineShown(site, flags, terminal, { depth: "databases" });
  return { site, observation, verdict, history: before };
}
