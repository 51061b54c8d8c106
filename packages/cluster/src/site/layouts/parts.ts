/** What the profiles share: the names and ports that OVN's `ovn-ctl` uses, and the commands that reset its clients. */
import type { Command, DatabaseKey, DatabaseLayout } from "../profile.ts";

const PORTS: Readonly<Record<DatabaseKey, { readonly client: number; readonly raft: number }>> = {
  nb: { client: 6641, raft: 6643 },
  sb: { client: 6642, raft: 6644 },
};

type DatabasePlaces = {
  readonly database: (key: DatabaseKey) => string;
  readonly run: string;
  readonly log: (key: DatabaseKey) => string;
  readonly schemas?: string;
  readonly companions?: (key: DatabaseKey) => readonly string[];
  readonly tools?: (key: DatabaseKey) => readonly string[];
  readonly toolFile?: (key: DatabaseKey) => string;
  readonly stop?: (key: DatabaseKey) => readonly Command[];
  readonly start?: (key: DatabaseKey) => readonly Command[];
  readonly service?: (key: DatabaseKey) => DatabaseLayout["service"];
  readonly restart?: (key: DatabaseKey) => readonly Command[];
};

/** Returns the layouts of both databases. */
export function databases(places: DatabasePlaces): Readonly<Record<DatabaseKey, DatabaseLayout>> {
  const one = (key: DatabaseKey): DatabaseLayout => ({
    file: places.database(key),
    companions: places.companions?.(key) ?? [],
    controlSocket: `${places.run}/ovn${key}_db.ctl`,
    clientSocket: `${places.run}/ovn${key}_db.sock`,
    pidFile: `${places.run}/ovn${key}_db.pid`,
    logFile: places.log(key),
    schema: `${places.schemas ?? "/usr/share/ovn"}/ovn-${key}.ovsschema`,
    clientPort: PORTS[key].client,
    raftPort: PORTS[key].raft,
    toolPrefix: places.tools?.(key) ?? [],
    ...(places.toolFile === undefined ? {} : { toolFile: places.toolFile(key) }),
    stop: places.stop?.(key) ?? [],
    start: places.start?.(key) ?? [],
    ...(places.service === undefined ? {} : { service: places.service(key) }),
    ...(places.restart === undefined ? {} : { restart: places.restart(key) }),
  });
  return { nb: one("nb"), sb: one("sb") };
}

/** Returns the command that makes a client forget the cluster of a database. `before` leads to the client's container. */
export function reset(before: readonly string[], client: "ovn-northd" | "ovn-controller", key: DatabaseKey): Command {
  const [program = "", ...args] = [...before, "ovn-appctl", "-t", client, `${key}-cluster-state-reset`];
  return [program, ...args];
}

export const ON_EVERY_CHASSIS =
  "on every chassis, in batches, because each one downloads the whole Southbound database again";
