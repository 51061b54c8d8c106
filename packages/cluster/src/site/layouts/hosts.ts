/** The profiles of servers that a host starts. */
import { databaseDirectory, nodeDatabase, ROOT, runDirectory, tlsDirectory } from "../directories.ts";
import {
  baseName,
  type ClientReset,
  type Command,
  DATABASE_KEYS,
  type DatabaseKey,
  type LayoutProfile,
} from "../profile.ts";
import { databases, ON_EVERY_CHASSIS, reset } from "./parts.ts";

const OPENVSWITCH = { user: "openvswitch", group: "openvswitch" } as const;

const CONTROLLER: ClientReset = {
  who: "ovn-controller",
  command: reset([], "ovn-controller", "sb"),
  note: ON_EVERY_CHASSIS,
};

const RESUME_NORTHD: Command = ["ovn-appctl", "--timeout=20", "-t", "ovn-northd", "resume"];
/**
 * Whenever ovn-northd ends, systemd runs `ovn-ctl stop_northd`, which stops both databases too. So it is paused instead.
 * The command also succeeds if no ovn-northd runs.
 */
const PAUSE_NORTHD: Command = [
  "sh",
  "-c",
  'ovn-appctl --timeout=20 -t ovn-northd pause || [ ! -e "$0" ] || { pid=$(cat "$0") && [ ! -e "/proc/$pid" ]; }',
  "/var/run/ovn/ovn-northd.pid",
];

/**
 * Returns a command that clears a unit's start limit and then starts the unit. After a crash loop, systemd would otherwise refuse the
 * start. The reset fails harmlessly for a unit that is not loaded. `name` is not quoted, so it must not come from user input.
 */
function startUnit(verb: "start" | "restart", name: string): Command {
  return ["sh", "-c", `systemctl reset-failed ${name} 2>/dev/null; systemctl ${verb} ${name}`];
}

export const DEBIAN: LayoutProfile = {
  name: "debian",
  title: "Debian and Ubuntu packages",
  marks: ["/lib/systemd/system/ovn-ovsdb-server-nb.service"],
  databases: databases({
    database: (key) => `/var/lib/ovn/ovn${key}_db.db`,
    run: "/var/run/ovn",
    log: (key) => `/var/log/ovn/ovsdb-server-${key}.log`,
    stop: (key) => [["systemctl", "stop", `ovn-ovsdb-server-${key}.service`]],
    start: (key) => [startUnit("start", `ovn-ovsdb-server-${key}.service`)],
    service: (key) => ({ unit: `ovn-ovsdb-server-${key}.service` }),
    restart: (key) => [startUnit("restart", `ovn-ovsdb-server-${key}.service`)],
  }),
  owner: ROOT,
  fileMode: 0o640,
  control: "each",
  commandsAt: "member",
  form: "cluster",
  stopAll: [],
  startAll: [],
  freeze: [],
  thaw: [],
  northd: true,
  northdCommands: { start: [startUnit("start", "ovn-northd.service"), RESUME_NORTHD], stop: [PAUSE_NORTHD] },
  clients: [
    ...DATABASE_KEYS.map(
      (key): ClientReset => ({
        who: "ovn-northd",
        command: reset([], "ovn-northd", key),
        note: "for every instance on the members",
        at: "members",
      }),
    ),
    CONTROLLER,
  ],
  directories: [
    databaseDirectory("/var/lib/ovn", ROOT),
    nodeDatabase("/var/lib/openvswitch"),
    tlsDirectory("/etc/ovn"),
    runDirectory("/var/run/ovn"),
    runDirectory("/var/run/openvswitch"),
  ],
  values: {},
};

const OVN_CTL = "/usr/share/ovn/scripts/ovn-ctl";

/** The unit stays active after its server has died, and `systemctl start` then does nothing. */
const startOrRevive = (key: DatabaseKey): Command => [
  "sh",
  "-c",
  'if grep -qsx ovsdb-server "/proc/$(cat "$1" 2>/dev/null)/comm"; then systemctl start "$0"; else systemctl restart "$0"; fi',
  `ovn-db@${key}.service`,
  `/var/run/ovn/ovn${key}_db.pid`,
];

/**
 * `ovn-northd.service` can start and stop only ovn-northd and both databases together. This starts one of them, in a unit of its
 * own, with the options of that service. systemd fills in the variables.
 */
const asNorthdService = (verb: string): Command => [
  "sh",
  "-c",
  'own=$(systemctl show --value -p Environment ovn-northd.service) && exec systemd-run -p "Environment=$own" "$@"',
  "sh",
  // systemd would kill a server that needs more than 90 s to load its file. The unit of the package has no limit either.
  ...["--quiet", "--collect", "--service-type=forking", "-p", "TimeoutStartSec=infinity"],
  ...["-p", "EnvironmentFile=-/etc/sysconfig/ovn", "-p", "EnvironmentFile=-/etc/sysconfig/ovn-northd"],
  // biome-ignore lint/suspicious/noTemplateCurlyInString: This is a variable of systemd.
  ...[OVN_CTL, "--ovn-user=${OVN_USER_ID}", verb, "$OVN_NORTHD_OPTS", "--ovn-manage-ovsdb=no"],
];

const RPM_PLACES = {
  database: (key: DatabaseKey): string => `/var/lib/ovn/ovn${key}_db.db`,
  run: "/var/run/ovn",
  log: (key: DatabaseKey): string => `/var/log/ovn/ovsdb-server-${key}.log`,
};

/** Source, also of `RPM_NORTHD`: ovn-org/ovn 497ec3fd and 07da3e3a, the units in rhel/. */
export const RPM: LayoutProfile = {
  ...DEBIAN,
  name: "rpm",
  title: "Fedora, CentOS and RHEL packages",
  marks: ["/lib/systemd/system/ovn-db@.service"],
  databases: databases({
    ...RPM_PLACES,
    stop: (key) => [["systemctl", "stop", `ovn-db@${key}.service`]],
    start: (key) => [startOrRevive(key)],
    service: (key) => ({ unit: `ovn-db@${key}.service` }),
    restart: (key) => [["systemctl", "restart", `ovn-db@${key}.service`]],
  }),
  owner: OPENVSWITCH,
  northdCommands: { start: [asNorthdService("start_northd"), RESUME_NORTHD], stop: [PAUSE_NORTHD] },
  directories: [
    databaseDirectory("/var/lib/ovn", OPENVSWITCH),
    nodeDatabase("/etc/openvswitch"),
    tlsDirectory("/etc/ovn"),
    runDirectory("/var/run/ovn"),
    runDirectory("/var/run/openvswitch"),
  ],
};

export const RPM_NORTHD: LayoutProfile = {
  ...RPM,
  name: "rpm-northd",
  title: "Fedora, CentOS and RHEL packages, databases started by ovn-northd.service",
  databases: databases({
    ...RPM_PLACES,
    stop: (key) => [[OVN_CTL, `stop_${key}_ovsdb`]],
    service: () => ({ unit: "ovn-northd.service" }),
    start: (key) => [asNorthdService(`start_${key}_ovsdb`)],
  }),
};

export const UPSTREAM: LayoutProfile = {
  ...DEBIAN,
  name: "upstream",
  title: "OVN's own build and scripts",
  marks: [],
  databases: databases({
    database: (key) => `/etc/ovn/ovn${key}_db.db`,
    run: "/var/run/ovn",
    log: (key) => `/var/log/ovn/ovsdb-server-${key}.log`,
    stop: (key) => [[OVN_CTL, `stop_${key}_ovsdb`]],
    start: (key) => [[OVN_CTL, `start_${key}_ovsdb`]],
  }),
  // Only the operator knows the options with which it starts.
  northdCommands: undefined,
  directories: [
    databaseDirectory("/etc/ovn"),
    nodeDatabase("/etc/openvswitch"),
    runDirectory("/var/run/ovn"),
    runDirectory("/var/run/openvswitch"),
  ],
};

const SNAP = "/var/snap/microovn/common";
/** Source: canonical/microovn 7943959a: snap/snapcraft.yaml, snapcraft/, microovn/ovn/paths/paths.go and microovn/ovn/start.go. */
export const MICROOVN: LayoutProfile = {
  ...DEBIAN,
  name: "microovn",
  title: "MicroOVN (snap)",
  marks: [],
  databases: databases({
    database: (key) => `${SNAP}/data/central/db/ovn${key}_db.db`,
    run: `${SNAP}/run/ovn`,
    log: (key) => `${SNAP}/logs/ovsdb-server-${key}.log`,
    schemas: "/snap/microovn/current/share/ovn",
    stop: (key) => [["snap", "stop", `microovn.ovn-ovsdb-server-${key}`]],
    start: (key) => [["snap", "start", `microovn.ovn-ovsdb-server-${key}`]],
    service: (key) => ({ unit: `snap.microovn.ovn-ovsdb-server-${key}.service` }),
    restart: (key) => [["snap", "restart", `microovn.ovn-ovsdb-server-${key}`]],
  }),
  northd: false,
  northdCommands: {
    start: [["snap", "start", "microovn.ovn-northd"]],
    stop: [["snap", "stop", "microovn.ovn-northd"]],
  },
  clients: [
    {
      who: "ovn-northd",
      command: ["snap", "restart", "microovn.ovn-northd"],
      note: "on every central member",
      at: "members",
    },
    CONTROLLER,
  ],
  directories: [
    databaseDirectory(`${SNAP}/data/central/db`, ROOT),
    nodeDatabase(`${SNAP}/data/switch/db`),
    tlsDirectory(`${SNAP}/data/pki`),
    runDirectory(`${SNAP}/run/ovn`),
    runDirectory(`${SNAP}/run/switch`),
  ],
};

const container = (key: DatabaseKey): string => `ovn_${key}_db`;
export const kollaUnit = (key: DatabaseKey): string => `/etc/systemd/system/kolla-${container(key)}-container.service`;
/** Each container has a unit with `Restart=always`, which undoes `docker stop` after 11 s. */
function unit(verb: "start" | "stop" | "restart", name: string): Command {
  const service = `kolla-${name}-container.service`;
  return verb === "stop" ? ["systemctl", verb, service] : startUnit(verb, service);
}

/** Returns the command that starts the relay which `ovnha init` has named `HOST-relayN`, or none for another name. */
export function kollaRelayStart(name: string): Command[] {
  const number = /-relay(\d+)$/.exec(name)?.[1];
  return number === undefined ? [] : [["systemctl", "start", `kolla-ovn_sb_db_relay_${number}-container.service`]];
}

/** Source: openstack/kolla-ansible 1a681814: ansible/roles/ovn-db/, ansible/module_utils/kolla_systemd_worker.py. */
export const KOLLA: LayoutProfile = {
  ...DEBIAN,
  name: "kolla",
  title: "OpenStack kolla-ansible, files in volumes of Docker or Podman",
  marks: DATABASE_KEYS.map(kollaUnit),
  databases: databases({
    database: (key) => `/var/lib/docker/volumes/${container(key)}/_data/ovn${key}.db`,
    run: "/run/ovn",
    log: (key) => `/var/log/kolla/openvswitch/ovn-${key}-db.log`,
    tools: (key) => ["docker", "exec", "--interactive", container(key)],
    toolFile: (key) => `/var/lib/openvswitch/ovn-${key}/ovn${key}.db`,
    stop: (key) => [unit("stop", container(key))],
    start: (key) => [unit("start", container(key))],
    service: (key) => ({ unit: baseName(kollaUnit(key)), container: container(key) }),
    restart: (key) => [unit("restart", container(key))],
  }),
  northd: false,
  northdCommands: { start: [unit("start", "ovn_northd")], stop: [unit("stop", "ovn_northd")] },
  northdContainer: { name: "ovn_northd", unit: "kolla-ovn_northd-container.service" },
  clients: [
    { who: "ovn-northd", command: unit("restart", "ovn_northd"), note: "on every controller", at: "members" },
    {
      who: "southbound relay",
      command: unit("restart", "ovn_sb_db_relay_1"),
      note: "for each relay number on every host, and only if Southbound has all your ports, because a restarted relay also passes an empty database to the chassis",
    },
    { ...CONTROLLER, command: reset(["{engine}", "exec", "ovn_controller"], "ovn-controller", "sb") },
  ],
  directories: [
    databaseDirectory("/var/lib/docker/volumes/ovn_nb_db/_data"),
    databaseDirectory("/var/lib/docker/volumes/ovn_sb_db/_data"),
    // Only hosts with Kolla's `openvswitch` role have this volume.
    { ...nodeDatabase("/var/lib/docker/volumes/openvswitch_db/_data"), isOptional: true },
    runDirectory("/run/ovn"),
    runDirectory("/run/openvswitch"),
  ],
  values: { engine: "docker" },
};
