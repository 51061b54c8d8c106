/** Deploys the members as kolla-ansible's role ovn-db does: in Docker containers, with a unit each, and with a Southbound relay. */
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { posix } from "node:path";
import { startDocker } from "./docker.ts";
import type { Host } from "./host.ts";
import { type Lab, remotesOf } from "./lab.ts";
import { DATABASES, type Key, KEYS } from "./server.ts";

/** The engine's data is on the disk that a host can lose. That is not Docker's usual place, so only the engine can name it. */
const ENGINE_DATA = "/var/lib/ovn/docker";
export const VOLUMES: string = `${ENGINE_DATA}/volumes`;
export const RELAY = "ovn_sb_db_relay_1";
const RELAY_PORT = 16_641;
const LOGS = "/var/log/kolla/openvswitch";

export const unitOf = (container: string): string => `kolla-${container}-container.service`;
export const UNITS: readonly string[] = ["ovn_nb_db", "ovn_sb_db", "ovn_northd", RELAY].map(unitOf);

/** The image is only a skeleton. Each container mounts its host's /usr, which saves copying OVN to every host. */
const IMPORT_IMAGE = `cd "$(mktemp -d)"; chmod 755 .
mkdir -p etc/ovn run tmp var/lib/ovn var/log/ovn; ln -s ../run var/run
for name in bin sbin lib lib64; do ln -s usr/$name; done
cp /etc/passwd /etc/group etc
tar -c . | docker import --change 'ENTRYPOINT ["/usr/bin/tini-static", "--"]' - ovn`;
const MOUNTS = ["/usr:/usr:ro", "/etc/alternatives:/etc/alternatives:ro", "/run/ovn:/run/ovn", `${LOGS}:${LOGS}`];

const unitText = (container: string): string => `[Unit]
After=docker.service
Wants=docker.service
StartLimitIntervalSec=120
StartLimitBurst=10

[Service]
ExecStart=/usr/bin/docker start -a ${container}
ExecStop=/usr/bin/docker stop ${container} -t 10
Restart=always
RestartSec=11
SuccessExitStatus=143

[Install]
WantedBy=multi-user.target
`;

async function createContainer(
  host: Host,
  name: string,
  command: readonly string[],
  ...volumes: string[]
): Promise<void> {
  const mounts = [...MOUNTS, ...volumes].map((mount) => `--volume=${mount}`);
  await host.run("docker", "create", `--name=${name}`, "--network=host", ...mounts, "ovn", ...command);
  writeFileSync(host.path(`etc/systemd/system/${unitOf(name)}`), unitText(name));
}

/** Without a file, the server joins `leader`, or else bootstraps a cluster that has no listener. */
function createDatabase(host: Host, key: Key, leader?: Host): Promise<void> {
  const inside = `/var/lib/openvswitch/ovn-${key}`;
  const command = [
    "/usr/share/ovn/scripts/ovn-ctl",
    `run_${key}_ovsdb`,
    `--db-${key}-cluster-local-addr=${host.address}`,
    ...(leader === undefined ? [] : [`--db-${key}-cluster-remote-addr=${leader.address}`]),
    `--db-${key}-file=${inside}/ovn${key}.db`,
    `--ovn-${key}-logfile=${LOGS}/ovn-${key}-db.log`,
  ];
  return createContainer(host, `ovn_${key}_db`, command, `ovn_${key}_db:${inside}`);
}

async function createAll({ members }: Lab, host: Host): Promise<void> {
  mkdirSync(host.path("log/kolla/openvswitch"), { recursive: true });
  await host.run("sh", "-ec", IMPORT_IMAGE);
  for (const key of KEYS) await createDatabase(host, key);
  await createContainer(host, "ovn_northd", [
    "ovn-northd",
    "--pidfile=/run/ovn/ovn-northd.pid",
    `--log-file=${LOGS}/ovn-northd.log`,
    ...KEYS.map((key) => `--ovn${key}-db=${remotesOf(members, key)}`),
  ]);
  await createContainer(host, RELAY, [
    "ovsdb-server",
    `--remote=ptcp:${RELAY_PORT}:${host.address}`,
    "--unixctl=/run/ovn/ovnsb_db_relay_1.ctl",
    `--log-file=${LOGS}/ovn-sb-relay-1.log`,
    `relay:OVN_Southbound:${remotesOf(members, "sb")}`,
  ]);
  await host.run("systemctl", "enable", ...UNITS);
}

/** Moves the members from Debian's units into containers, with their files, and connects the chassis to the relays. */
export async function convertToKolla(lab: Lab): Promise<void> {
  // These rows are the only listeners.
  for (const key of KEYS)
    await lab
      .member("m1")
      .run(`ovn-${key}ctl`, "--no-leader-only", "set-connection", `ptcp:${DATABASES[key].clientPort}`);
  const convert = async (host: Host): Promise<void> => {
    await startDocker(host, ENGINE_DATA);
    await createAll(lab, host);
    await host.service("stop", "ovn-central");
    for (const key of KEYS) {
      const file = `${VOLUMES}/ovn_${key}_db/_data/ovn${key}.db`;
      await host.run("mv", host.databaseFiles[key], file);
      host.databaseFiles[key] = file;
    }
    host.hasContainers = true;
    await host.run("systemctl", "start", ...UNITS);
  };
  await Promise.all(lab.members.map(convert));
  await lab.connected();
  const relays = lab.members.map((host) => host.remote(RELAY_PORT)).join();
  for (const host of lab.hypervisors)
    await host.run("ovs-vsctl", "set", "open", ".", `external_ids:ovn-remote="${relays}"`);
  await lab.moreWrites();
  await lab.member("m1").run("ovn-nbctl", "--no-leader-only", "--wait=sb", "sync");
}

/** Cuts the power, empties both database volumes, and boots. */
export async function wipeVolumes(host: Host): Promise<void> {
  await host.powerOff();
  for (const volume of KEYS.map((key) => host.path(posix.dirname(host.databaseFiles[key]))))
    for (const name of readdirSync(volume)) rmSync(`${volume}/${name}`, { recursive: true });
  await host.powerOn();
}

/** Cuts the power, removes the images, containers, volumes and units, and boots. A disk guard stays. */
export async function reinstallController(host: Host): Promise<void> {
  await host.wipe();
  for (const unit of UNITS)
    for (const path of [`multi-user.target.wants/${unit}`, unit]) rmSync(host.path(`etc/systemd/system/${path}`));
  await host.powerOn();
}

/** Does what `kolla-ansible deploy-containers` does: creates and starts the missing containers. Returns their hosts. */
export async function deployContainers(lab: Lab): Promise<Host[]> {
  const bare = lab.members.filter((host) => !existsSync(host.path(`etc/systemd/system/${unitOf(RELAY)}`)));
  await Promise.all(bare.map((host) => createAll(lab, host)));
  await Promise.all(bare.map((host) => host.run("systemctl", "start", ...UNITS)));
  return bare;
}

/** Replaces a database's container and unit, as an upgrade does. With `leader`, the member joins with a new volume. */
export async function recreateDatabase(host: Host, key: Key, leader?: Host): Promise<void> {
  const name = `ovn_${key}_db`;
  await host.run("systemctl", "disable", "--now", unitOf(name));
  await host.run("docker", "rm", name);
  if (leader !== undefined) await host.run("docker", "volume", "rm", name);
  await createDatabase(host, key, leader);
  await host.run("systemctl", "enable", unitOf(name));
  await host.run("systemctl", "start", unitOf(name));
}
