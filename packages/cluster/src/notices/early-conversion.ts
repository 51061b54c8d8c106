/** Whether the start of a member can convert the schema while other members cannot read the result. */
import { advised, ovnha } from "../advice/advice.ts";
import { BARE_CONVERSION, endedByConversion, isSince } from "../observe/releases.ts";
import type { SiteLimits } from "../observe/surroundings/types.ts";
import type { DatabaseObservation } from "../observe/types.ts";

/** Returns whether a schema has a higher version than another. */
export function isNewer(version: string, than: string): boolean {
  return version.localeCompare(than, "en", { numeric: true }) > 0;
}

/** Returns the danger and its remedy, if there is one at the next start of `starting`. Default: of any member. */
export function earlyConversion(
  { database, members }: DatabaseObservation,
  servers: SiteLimits["servers"],
  starting?: string,
): { readonly text: string; readonly remedy: string } | undefined {
  const own = servers.filter((server) => server.database === database);
  const upgraded = own.filter(
    ({ schema, release }) =>
      schema && release && isNewer(schema.installed, schema.served) && isSince(release, [BARE_CONVERSION.written]),
  );
  // Once the upgrade has begun, any member that goes down may come back with the new release.
  const converting = own
    .filter(({ member, keepsSchema }) => keepsSchema === false && (starting ?? member) === member)
    .map(({ member }) => member);
  const ended = endedByConversion(members).filter((name) => converting.some((other) => other !== name));
  if (upgraded[0] === undefined || ended.length === 0) return undefined;
  return {
    text: `ovn-ctl may convert the schema when it starts Open vSwitch ${upgraded[0].release}, and the older servers on ${ended.join(", ")} would crash`,
    ...advised([
      `add --db-cluster-schema-upgrade=no to the ovn-ctl options on ${converting.join(", ")}. OVN versions before 24.03 ignore this option.`,
      {
        text: "With those versions, install the new packages on all members, and run {command} before any restart",
        command: ovnha("convert"),
      },
    ]),
  };
}
