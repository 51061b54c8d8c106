/** A site file for the clusters of a test. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { OvnClusters } from "@ovnha/testkit/ovn-clusters";
import type { ServiceCommands } from "@ovnha/testkit/service-commands";

type Key = "nb" | "sb";

type Options = {
  /** Lets the servers be started, stopped and restarted. */
  readonly hands?: ServiceCommands;
  /** The databases whose files ovnha examines, which takes a dozen processes for each server and look. Default: both. */
  readonly files?: readonly Key[];
};

/**
 * Returns the defaults of a site whose servers name no file. ovnha does not examine a file that all members have in common.
 * It still puts its claims beside it, and they must not end up in the folder of an installed OVN.
 */
export function withoutFiles(folder: string): object {
  return { nb: { file: join(folder, "no-nb.db") }, sb: { file: join(folder, "no-sb.db") } };
}

/** Returns its path. */
export function writeSite(both: OvnClusters, { hands, files = ["nb", "sb"] }: Options = {}): string {
  const members = both.members.map((member) => {
    const server = (key: Key, database: string): object => {
      const { remote, control, file, logFile } = member[key] ?? {};
      const command = (action: string): string[][] =>
        hands === undefined ? [] : [[hands.program, action, member.name, database]];
      const commands = { start: command("start"), stop: command("stop"), restart: command("restart") };
      return {
        remote,
        control,
        ...(files.includes(key) ? { file } : {}),
        ...(logFile === undefined ? {} : { log: logFile }),
        ...(hands === undefined ? {} : commands),
      };
    };
    return { name: member.name, nb: server("nb", "OVN_Northbound"), sb: server("sb", "OVN_Southbound") };
  });
  const path = join(both.nb.dir, `${["site", ...files].join("-")}.json`);
  writeFileSync(path, JSON.stringify({ ...withoutFiles(both.nb.dir), members, expected: { members: 3 } }), {
    mode: 0o600,
  });
  return path;
}
