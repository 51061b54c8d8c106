/** What `recover` and `runbook` plan from. */
import { isIPv4 } from "node:net";
import type { Site } from "@ovnha/cluster";
import type { History } from "@ovnha/cluster/core";
import { DATABASE_NAMES, type DatabaseKey, databasesOf } from "@ovnha/cluster/internal/core";
import type { Command } from "commander";
import { memoryOf } from "../site/memory.ts";
import { databaseNamed, memberNamed } from "../site/members.ts";
import { addSiteOptions, type SiteFlags } from "../site/options.ts";
import { collect } from "../terminal/arguments.ts";
import { UsageError } from "../terminal/errors.ts";
import type { Terminal } from "../terminal/terminal.ts";

export type RecoveryFlags = SiteFlags & { readonly stopped?: readonly string[] };

export function addRecoveryOptions(command: Command): Command {
  return addSiteOptions(command).option(
    "--stopped <member>",
    "confirm an unreachable member is off and will stay off",
    collect,
  );
}

export interface Known {
  readonly databases: readonly DatabaseKey[];
  readonly history: History;
  readonly accepted: readonly string[];
  readonly signal: AbortSignal;
}

/** Checks the flags, and returns the options of a survey with what this machine remembers. */
export async function knownOf(site: Site, flags: RecoveryFlags, terminal: Terminal): Promise<Known> {
  for (const name of flags.stopped ?? []) if (!name.includes(":") && !isIPv4(name)) memberNamed(name, site);
  const wanted = flags.db?.map((name) => databaseNamed(name, site));
  const databases = databasesOf(site).filter((key) => wanted?.includes(DATABASE_NAMES[key]) !== false);
  if (databases.length === 0)
    throw new UsageError(
      "only the Northbound and Southbound databases can be recovered. Use --db nb or --db sb. For the others, omit --db to get manual steps.",
    );
  return { databases, ...(await memoryOf(site, terminal).recall()), signal: terminal.signal };
}
