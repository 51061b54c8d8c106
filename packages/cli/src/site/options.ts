/** The options that name the cluster. They are the same for every command that observes one. */
import type { Command } from "commander";
import type { KubernetesFlags } from "./kubernetes.ts";

export type SiteFlags = KubernetesFlags & {
  readonly site?: string;
  readonly nb?: string;
  readonly sb?: string;
  /** Short names or schema names of the databases to look at; all by default. */
  readonly db?: readonly string[];
};

/** Adds the options of {@link SiteFlags}. Client addresses are enough to observe a cluster, but not to change it. */
export function addSiteOptions(command: Command, purpose: "observe" | "change" = "observe"): Command {
  command.option("--site <file>", "the site file, which describes the cluster");
  if (purpose === "observe")
    command
      .option("--nb <remotes>", "Northbound addresses, instead of a site file")
      .option("--sb <remotes>", "Southbound addresses, instead of a site file");
  return command.option("--db <names...>", "only these databases: nb, sb or a schema name");
}
