// The results of this entry point contain types of several other libraries.
import { examine, planRestart } from "@ovnha/ovsdb/operations";

type Site = Parameters<typeof examine>[0];
export const examination = (site: Site) => examine(site);
export const members = async (site: Site) => (await examine(site)).observation.databases[0]?.members;
export const hosts = (site: Site) => site.members.map(({ host }) => host);
export const effects = async (site: Site) => planRestart(site, (await examine(site)).observation).steps[0]?.effects;
