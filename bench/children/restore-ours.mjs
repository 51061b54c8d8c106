// Restores a cluster from a backup with @ovnha/ovsdb/operations, as a program of its own: `SITE_FILE BACKUP WORK_FOLDER`.
import { readSite } from "@ovnha/ovsdb/cluster";
import { execute, planRestore, readSource, surveyRestore } from "@ovnha/ovsdb/operations";

const [siteFile, backup, workFolder] = process.argv.slice(2);
const site = await readSite(siteFile);
const facts = await surveyRestore(site, { sources: [await readSource(backup)], workFolder });
// The cluster still serves clients, and has a new id after each round.
const plan = planRestore(site, facts, { accept: ["STILL_ALIVE", "SOURCE_CLUSTER"] });
const result = await execute(plan, { site });
if (result.outcome !== "done") throw new Error(`${result.outcome}: ${result.reason ?? result.step}`);
console.log(JSON.stringify({ outcome: result.outcome }));
