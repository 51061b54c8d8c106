/** Detects a key file that `protect` has not tested. Running services keep their old keys, so their uploads say nothing about it. */
import { KEY_FILE } from "@ovnha/backup/internal";
import type { ProtectedHost } from "../plan.ts";
import { failing, type Status, unknown } from "./facts.ts";
import { placeOf } from "./systemd.ts";

/** Returns a status if the units use a key file that is missing or has changed since they were written. It needs root's survey. */
export function keyFileStatus(host: ProtectedHost): Status | undefined {
  const units = Object.values(host.own).filter((text) => text.includes(KEY_FILE));
  if (units.length === 0) return undefined;
  const file = `${KEY_FILE} on ${placeOf(host)}`;
  if (host.keysModifiedMs === undefined)
    return failing(`${file} is missing. Create it again, and run \`ovnha protect\` there.`);
  // The units record the file's time with milliseconds, which the survey lacks.
  const time = new Date(host.keysModifiedMs).toISOString().replace(".000Z", "");
  if (units.every((text) => text.includes(time))) return undefined;
  return unknown(`${file} has changed since its keys were tested. To test and use them, run \`ovnha protect\` there.`);
}
