/** What `recover` and `runbook` plan from. */
import type { Site } from "@ovnha/cluster";
import { DATABASE_NAMES, databasesOf } from "@ovnha/cluster/core";
import { surveyRecovery } from "@ovnha/operations";
import type { Command } from "commander";
import { recall, trackSite } from "../cluster/memory.ts";
import { databaseNamed, memberNamed } from "../site/members.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { collect } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { newWorkFolder } from "./recover-journal.ts";

export type RecoveryFlags = SiteFlags & { readonly stopped?: readonly string[] };

export function addRecoveryOptions(command: Command): Command {
  return addSiteOptions(command).option("--stopped <member>", "it cannot be reached, is off, and stays off", collect);
}

export async function recoveryFacts(
  site: Site,
  flags: RecoveryFlags,
  terminal: Terminal,
): ReturnType<typeof surveyRecovery> {
  for (const name of flags.stopped ?? []) if (!name.includes(":")) memberNamed(name, site);
  const { environment, progress, signal } = terminal;
  const wanted = flags.db?.map((name) => databaseNamed(name, site));
  const databases = databasesOf(site).filter((key) => wanted?.includes(DATABASE_NAMES[key]) !== false);
  if (databases.length === 0) throw new UsageError("recover works on OVN's two databases; give --db nb or --db sb");
  progress.show("asking the members and reading their files …");
  const known = await recall(
    site,
    environment,
    databases.map((key) => DATABASE_NAMES[key]),
  );
  const workFolder = await newWorkFolder(site, terminal);
  const facts = await surveyRecovery(site, { databases, history: known, workFolder, signal });
  const { observation, history } = facts;
  await trackSite(site, environment, history, observation);
  progress.clear();
  return facts;
}
