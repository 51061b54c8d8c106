/** The site file of a sandbox. Its commands go to the sandbox's control socket, where those of a real site go to systemd. */
import { dirname, join } from "node:path";
import { DATABASE_KEYS, DATABASE_NAMES } from "@ovnha/cluster/internal/core";
import type { ClusterMember } from "@ovnha/server";
import { stringify } from "yaml";

export type SitePlaces = { readonly folder: string; readonly control: string; readonly database: string };

/** It sets every path and command of a server. The defaults would be those of an OVN that is installed on this machine. */
export function siteText(members: readonly ClusterMember[], { folder, control, database }: SitePlaces): string {
  const key = DATABASE_KEYS.find((each) => DATABASE_NAMES[each] === database);
  const entryOf = ({ name, remote, address, paths }: ClusterMember): object => {
    const entry = { name, nb: false, sb: false };
    if (key === undefined) return { ...entry, databases: { [database]: { remote, ...paths } } };
    const home = dirname(paths?.file ?? "");
    const service = (...verbs: readonly string[]): string[][] =>
      verbs.map((verb) => ["ovs-appctl", "-t", control, verb, name]);
    return {
      ...entry,
      [key]: {
        ...{ remote, address, ...paths },
        ...{ socket: join(home, "db.sock"), pidFile: join(home, "db.pid"), schema: join(home, "db.ovsschema") },
        ...{ stop: service("stop"), start: service("start"), restart: service("stop", "start") },
      },
    };
  };
  return stringify({
    members: members.map(entryOf),
    layout: { owner: { user: `${process.getuid?.() ?? 0}`, group: `${process.getgid?.() ?? 0}` }, clients: [] },
    backups: join(folder, "backups"),
    identity: join(folder, "identity"),
  });
}
