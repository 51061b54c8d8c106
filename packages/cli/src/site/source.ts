/** The live source of members, for the commands that keep running. */
import type { Site } from "@ovnha/cluster";
import { type SiteProblem, SiteSource } from "@ovnha/cluster/internal";
import type { Terminal } from "../terminal/terminal.ts";
import { print } from "../terminal/text.ts";
import { type KubernetesFlags, placeIn } from "./kubernetes.ts";

/** By default, a problem is printed as a warning. The chart sets `OVNHA_GENERATED_SITE` to the file that follows Kubernetes. */
export function siteSourceOf(
  site: Site,
  flags: KubernetesFlags,
  terminal: Terminal,
  onProblem = ({ text }: SiteProblem): void => print({ ...terminal, out: terminal.err }, `warning: ${text}\n`),
): SiteSource {
  const updatesFile = terminal.environment["OVNHA_GENERATED_SITE"] === site.path;
  return new SiteSource(site, { at: placeIn(flags), updatesFile, onProblem, signal: terminal.signal });
}
