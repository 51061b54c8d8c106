/** The memory of a site, in the state folder of the user who runs the command. */
import type { Site } from "@ovnha/cluster";
import { SiteMemory, stateFolder } from "@ovnha/operations";
import type { Terminal } from "../terminal/terminal.ts";

export function memoryOf(site: Site, { environment }: Pick<Terminal, "environment">): SiteMemory {
  return new SiteMemory(site, stateFolder(site, environment));
}
