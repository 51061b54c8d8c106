/** The members as kolla-ansible lays them out: real units of systemd around an imitation of Docker. */
import assert from "node:assert/strict";
import { mkdirSync, writeFileSync } from "node:fs";
import { waitFor } from "../../wait-for.ts";
import { settle } from "../damage.ts";
import type { Host } from "../host.ts";
import { RECOVER } from "../interruptions.ts";
import { type Lab, pauseMs, remotesOf } from "../lab.ts";
import { DATABASES, KEYS } from "../server.ts";
import { recoverAndUndo } from "./misled-standby.ts";
import type { Trial } from "./trial.ts";

/** The volumes are on the disk that a host can lose. That is not Docker's usual place, so only the engine can name them. */
const VOLUMES = "/var/lib/ovn/volumes";
const ENGINE = "/usr/local/lib/engine";
const CONTAINERS = ["ovn_nb_db", "ovn_sb_db", "ovn_northd"] as const;

const unitOf = (container: string): string => `kolla-${container}-container.service`;
const UNITS = CONTAINERS.map(unitOf);

/** A container has its own mounts, and shares all else with its host. Without a file, every server creates a cluster of its own. */
const docker = (lab: Lab, host: Host): string => `#!/bin/sh
case "$1 $3" in
"volume "*) echo "${VOLUMES}/$4/_data" ;;
"start ovn_northd")
  exec ovn-northd --pidfile=/run/ovn/ovn-northd.pid --log-file=/var/log/kolla/openvswitch/ovn-northd.log \\
    --ovnnb-db=${remotesOf(lab.members, "nb")} --ovnsb-db=${remotesOf(lab.members, "sb")} ;;
"start "*)
  key=$(echo "$3" | cut -d_ -f2)
  volume=${VOLUMES}/$3/_data inside=/var/lib/openvswitch/ovn-$key
  mkdir -p "$volume" "$inside"
  exec unshare --mount sh -c 'mount --bind "$1" "$2" && shift 2 && exec "$@"' sh "$volume" "$inside" \\
    /usr/share/ovn/scripts/ovn-ctl "run_$key"_ovsdb "--db-$key-cluster-local-addr=${host.address}" \\
    "--db-$key-file=$inside/ovn$key.db" "--ovn-$key-logfile=/var/log/kolla/openvswitch/ovn-$key-db.log" ;;
"exec "*)
  pid=$(systemctl show --value -p MainPID "${unitOf("$3")}")
  [ "$pid" != 0 ] || { echo "Error response from daemon: container $3 is not running" >&2; exit 1; }
  shift 3
  exec nsenter --target "$pid" --mount "$@" ;;
*) echo "docker $*: not imitated" >&2; exit 1 ;;
esac
`;

const unit = (container: string): string => `[Unit]
DefaultDependencies=no
StartLimitIntervalSec=120
StartLimitBurst=10

[Service]
ExecStart=${ENGINE}/docker start -a ${container}
Restart=always
RestartSec=11

[Install]
WantedBy=multi-user.target
`;

/** Moves a member from Debian's units to those of kolla, with its files. */
async function convert(lab: Lab, host: Host): Promise<void> {
  const install = `mkdir -p ${ENGINE} && printf %s "$1" >${ENGINE}/docker && chmod 755 ${ENGINE}/docker`;
  await host.run("sh", "-c", install, "sh", docker(lab, host));
  writeFileSync(host.path("root/.bashrc"), `PATH=${ENGINE}:$PATH\n`);
  mkdirSync(host.path("log/kolla/openvswitch"), { recursive: true });
  for (const name of CONTAINERS) writeFileSync(host.path(`etc/systemd/system/${unitOf(name)}`), unit(name));
  await host.run("systemctl", "enable", ...UNITS);
  await host.service("stop", "ovn-central");
  for (const key of KEYS) {
    const file = `${VOLUMES}/ovn_${key}_db/_data/ovn${key}.db`;
    await host.run("sh", "-c", 'mkdir -p "$(dirname "$2")" && mv "$1" "$2"', "sh", host.databaseFiles[key], file);
    host.databaseFiles[key] = file;
  }
  await host.run("systemctl", "start", ...UNITS);
}

async function convertAll(lab: Lab): Promise<void> {
  // These rows are the only listeners.
  for (const key of KEYS)
    await lab
      .member("m1")
      .run(`ovn-${key}ctl`, "--no-leader-only", "set-connection", `ptcp:${DATABASES[key].clientPort}`);
  await Promise.all(lab.members.map((host) => convert(lab, host)));
  await lab.connected();
  await lab.moreWrites();
}

/** Starts the unit until systemd refuses that, as after a crash loop. */
async function useUpStarts(host: Host, name: string): Promise<void> {
  const restarts =
    'for _ in $(seq 11); do systemctl restart "$1" 2>/dev/null; done; ! systemctl start "$1" 2>/dev/null';
  await host.run("sh", "-c", restarts, "sh", name);
}

/** With the usual paths in the site file, no file is found. That must not count as their loss, whatever is accepted. */
async function recoverWithWrongPaths({ operator }: Lab): Promise<void> {
  const { siteText } = operator;
  operator.siteText = siteText.replaceAll(VOLUMES, "/var/tmp/volumes");
  const { code, output } = await operator.ovnha([...RECOVER, "--accept", "second-cluster", "--accept", "newer-file"]);
  assert.match(`${code} ${output}`, /^1 .*Nothing was changed.*m1, m[23], m[23]: [^\n]*file \/var\/tmp\/volumes\//s);
  operator.siteText = siteText;
}

export const KOLLA_TRIALS: Readonly<Record<string, Trial>> = {
  "kolla-founding": {
    about:
      "the founding story on kolla's layout; each empty member creates clusters of its own, and a unit has no starts left",
    setUp: convertAll,
    async damage(lab) {
      assert.match(lab.operator.siteText, /^profile: kolla$/m);
      for (const host of [lab.member("m3"), lab.member("m2")]) {
        await host.wipe();
        await host.powerOn();
        await settle(lab, [host]);
      }
      await useUpStarts(lab.member("m2"), unitOf("ovn_northd"));
      await lab.member("m1").run("systemctl", "restart", ...UNITS);
      for (const key of KEYS) await waitFor(() => lab.server("m1", key).row(), { what: "m1 to answer", pauseMs });
      await recoverWithWrongPaths(lab);
      const ofWiped = await lab.operator.must("init", "--print", "--ssh", `root@${lab.member("m3").address}`);
      assert.match(ofWiped, /m3 lists only itself/);
    },
  },
  "kolla-rollback": {
    about: "the recovery of the wiped m3 is undone and repeated, and never stops the ovn-northd containers",
    setUp: convertAll,
    async damage(lab) {
      const m3 = lab.member("m3");
      await m3.wipe();
      await m3.powerOn();
      await settle(lab, [m3]);
    },
    async act(lab) {
      const northdPid = (): Promise<string> =>
        lab.member("m1").run("systemctl", "show", "--value", "-p", "MainPID", unitOf("ovn_northd"));
      const before = await northdPid();
      await recoverAndUndo(lab, "m3");
      await lab.operator.must(...RECOVER);
      assert.equal(await northdPid(), before, "ovn-northd was stopped or restarted");
    },
  },
};
