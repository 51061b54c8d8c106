/** Converts the schemas on the running clusters, under the operation lock and after a verified backup. */
import { setTimeout as pause } from "node:timers/promises";
import { takeBackup, verifyBackup } from "@ovnha/backup";
import { DATABASE_NAMES, type Site } from "@ovnha/cluster/internal/core";
import { protect } from "../../execute/lock/edge/protect.ts";
import { PlanError } from "../../plan/error.ts";
import { checkOptions } from "../../safety.ts";
import { placesOf } from "../../survey/edge/places.ts";
import { storesDatabase } from "../../survey/relays.ts";
import { type ConversionOptions, type ConversionPlan, look, planNow } from "./plan.ts";
import { askClient, CONVERSION_MS, type ServerAt } from "./servers.ts";

const POLL_MS = 250;
const AGAIN = "run `ovnha doctor`, then run `ovnha convert` again to convert the remaining databases";

/**
 * Carries out a plan of `planConversion`, and returns the paths of the backups once every member serves the new schemas. It is
 * safe to plan and call again after any error.
 *
 * @throws PlanError `REFUSED` for a plan with blockers, or if the site has changed under it; nothing is converted then.
 */
export async function convertSchemas(
  site: Site,
  plan: ConversionPlan,
  options: ConversionOptions & { readonly onProgress?: ((text: string) => void) | undefined } = {},
): Promise<readonly string[]> {
  checkOptions("convertSchemas", options);
  const { signal, onProgress = () => {} } = options;
  refuseBlockers(plan);
  if (plan.conversions.length === 0) return [];
  await using lock = await protect(
    site,
    { kind: "convert" },
    { isRescue: false, voters: {}, signal, onNote: onProgress },
  );
  const previous = await look(site, options);
  const paths = (await takeBackup({ site, signal })).backups.map(({ path }) => path);
  for (const path of paths) {
    const { ok, problems } = await verifyBackup(path, { record: true, signal });
    const text = `nothing was converted, because the backup ${path} failed verification: ${problems[0]?.message}`;
    if (!ok) throw new PlanError("REFUSED", text, { remedy: "run `ovnha backup verify`" });
    onProgress(`Backup verified: ${path}`);
  }
  // The question and the backup can take long, so everything is checked again.
  const now = await planNow(site, await look(site, options), options, previous);
  refuseBlockers(now);
  const targets = ({ conversions }: ConversionPlan): string =>
    conversions.map(({ database, to }) => database + to).join();
  if (targets(now) !== targets(plan) || !(await lock.isHeld()))
    throw new PlanError(
      "REFUSED",
      "nothing was converted, because the schemas changed in the meantime or the operation lock was lost",
      {
        remedy: AGAIN,
      },
    );
  const places = placesOf(site, undefined, signal);
  for (const { database: key, leader, to } of now.conversions) {
    const servers = site.members
      .filter((member) => storesDatabase(member, key))
      .map((member) => ({ places, member, key }));
    for (const at of servers.filter(({ member }) => member.name === leader))
      await askClient(at, "convert", at.member.databases[key].schema, CONVERSION_MS).catch((error: Error) => {
        signal?.throwIfAborted();
        const text = `the server did not confirm the ${DATABASE_NAMES[key]} schema conversion: ${error.message}`;
        throw new PlanError("TOOL_FAILED", text, { remedy: AGAIN });
      });
    for (const at of servers) await waitForSchema(at, to, signal);
    onProgress(`${DATABASE_NAMES[key]} now has schema version ${to} on all members.`);
  }
  return paths;
}

function refuseBlockers({ blockers: [first] }: ConversionPlan): void {
  if (first !== undefined)
    throw new PlanError("REFUSED", `nothing was converted: ${first.text}`, { remedy: first.remedy });
}

async function waitForSchema(at: ServerAt, version: string, signal: AbortSignal | undefined): Promise<void> {
  const database = DATABASE_NAMES[at.key];
  const endMs = performance.now() + CONVERSION_MS;
  while ((await askClient(at, "get-schema-version", database, CONVERSION_MS)).trim() !== version) {
    if (performance.now() >= endMs)
      throw new PlanError("INCONSISTENT", `${at.member.name} is still serving the old ${database} schema`, {
        remedy: AGAIN,
      });
    await pause(POLL_MS, undefined, { signal }).catch(() => {});
  }
}
