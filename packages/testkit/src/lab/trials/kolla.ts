/** Trials on Kolla's layout, with real Docker, and with chassis that connect through relays. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { waitFor } from "../../wait-for.ts";
import { hasCode, mustBeRefused, mustHaveCode, reportOf } from "../json-report.ts";
import { settle } from "../damage.ts";
import type { Host } from "../host.ts";
import type { Ran } from "../hub.ts";
import { RECOVER } from "../interruptions.ts";
import {
  convertToKolla,
  deployContainers,
  RELAY,
  recreateDatabase,
  reinstallController,
  UNITS,
  unitOf,
  VOLUMES,
  wipeVolumes,
} from "../kolla.ts";
import { type Lab, pauseMs } from "../lab.ts";
import { KEYS } from "../server.ts";
import { expectHealing } from "./keeper-restore.ts";
import { recoverAndUndo } from "./misled-standby.ts";
import { mustBeGuarded } from "./protect-check.ts";
import type { Trial } from "./trial.ts";

const ON_KOLLA = { needsDocker: true, losesNoPacket: true, setUp: convertToKolla } as const;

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
  const ran = await operator.ovnha([...RECOVER, "--json", "--accept", "second-cluster", "--accept", "newer-file"]);
  mustBeRefused(ran, "m1", "m2", "m3", "/var/tmp/volumes/");
  operator.siteText = siteText;
}

/** Runs `doctor`, and then only what it prints. */
async function followAdvice(lab: Lab): Promise<void> {
  const { output } = await lab.operator.ovnha(["doctor"]);
  assert.match(output, /ovnha recover/, "doctor does not name the recovery");
  if (/genconfig.*deploy-containers/s.test(output)) {
    mustBeRefused(await lab.operator.ovnha([...RECOVER, "--json"]));
    await settle(lab, await deployContainers(lab));
  }
  assert.match(await lab.operator.must(...RECOVER), /relays: /, "recover does not report the relays");
}

function losing(count: number, how: "wiped" | "reinstalled"): [string, Trial] {
  const trial: Trial = {
    about: `${count} of the Kolla controllers ${count === 1 ? "is" : "are"} ${how}, and the operator follows the printed advice`,
    ...ON_KOLLA,
    async damage(lab) {
      await lab.operator.must("backup", "take");
      const hosts = lab.members.slice(0, count);
      await Promise.all(hosts.map(how === "wiped" ? wipeVolumes : reinstallController));
      if (how === "wiped") await settle(lab, hosts);
    },
    act: followAdvice,
  };
  return [`kolla-${count}-${how}`, trial];
}

/** The guards must let Kolla replace a member, and recreate its containers. */
async function replaceLikeKolla(lab: Lab, host: Host): Promise<void> {
  for (const key of KEYS) {
    const [old, other] = [lab.server(host.name, key), lab.server("m1", key)];
    const id = (await old.control("cluster/sid", old.database)).trim();
    await recreateDatabase(host, key, other.host);
    await lab.connected([host], [key]);
    await other.control("cluster/kick", other.database, id);
    await recreateDatabase(host, key);
    await lab.connected();
  }
}

async function stopRelays(lab: Lab): Promise<void> {
  for (const host of lab.members) await host.run("systemctl", "stop", unitOf(RELAY));
  const ran = await lab.operator.ovnha(["doctor", "--json"]);
  assert.equal(ran.code, 1, "doctor misses the stopped relays");
  mustHaveCode(ran, "relay-disconnected", "m3-relay1");
  for (const host of lab.members) await host.run("systemctl", "start", unitOf(RELAY));
}

/** Stops these units on all members, as `kolla-ansible stop` does. */
async function stopEverywhere({ members }: Lab, ...units: readonly string[]): Promise<void> {
  await Promise.all(members.map((host) => host.run("systemctl", "stop", ...units)));
}

async function expectNorthdEverywhere({ members }: Lab): Promise<void> {
  for (const host of members) await host.run("systemctl", "is-active", unitOf("ovn_northd"));
}

/** A short stop, as in Kolla's upgrade, is no fault. A longer one is, and the printed advice ends it. */
async function loseNorthd(lab: Lab): Promise<void> {
  const { operator } = lab;
  await operator.must("backup", "take");
  const doctor = (): Promise<Ran> => operator.ovnha(["doctor", "--json"]);
  await lab.member("m1").run("systemctl", "stop", unitOf("ovn_northd"));
  const idle = await operator.ovnha([...RECOVER, "--json"]);
  assert.deepEqual([idle.code, reportOf(idle).plan?.steps], [0, []], "recover starts a standby");
  await stopEverywhere(lab, unitOf("ovn_northd"));
  assert(!hasCode(await doctor(), "northd-down"), "doctor reports a short stop");
  const isReported = async (): Promise<boolean> => {
    const ran = await doctor();
    return ran.code === 2 && hasCode(ran, "northd-down", "critical", "ovnha recover");
  };
  await waitFor(isReported, { what: "doctor to report northd-down", deadlineMs: 180_000, pauseMs: () => 10_000 });
  await operator.must(...RECOVER);
  await expectNorthdEverywhere(lab);
  await operator.must("doctor");
}

async function protectWithoutRepairs({ operator }: Lab): Promise<void> {
  operator.siteText += "keeper: { may: [] }\n";
  await operator.must("protect", "--yes");
}

function allow({ operator }: Lab, settings: string): void {
  operator.siteText = operator.siteText.replace("may: []", settings);
}

export const KOLLA_TRIALS: Readonly<Record<string, Trial>> = {
  ...Object.fromEntries([1, 2, 3].flatMap((count) => [losing(count, "wiped"), losing(count, "reinstalled")])),
  "kolla-protected": {
    about:
      "doctor sees stopped relays; the guards admit Kolla's replacement of m3 and block two wiped members; the keeper repairs",
    ...ON_KOLLA,
    async damage(lab) {
      await stopRelays(lab);
      await protectWithoutRepairs(lab);
      await replaceLikeKolla(lab, lab.member("m3"));
      await mustBeGuarded(lab);
      const wiped = lab.members.slice(1);
      await Promise.all(wiped.map(wipeVolumes));
      for (const host of wiped) {
        await assert.rejects(host.run("systemctl", "start", unitOf("ovn_nb_db")), "a wiped server has started");
        assert(!KEYS.some((key) => existsSync(host.path(host.databaseFiles[key]))), "a wiped server has a new file");
      }
    },
    async act(lab) {
      allow(lab, "may: [start, contain, rebuild], evidenceSeconds: 10");
      await expectHealing(lab, lab.operator, /done: \(rebuild\).* idle/s);
      await lab.operator.must("doctor");
    },
  },
  "kolla-northd": {
    about: "doctor reports that no ovn-northd runs; after Kolla's stop, the keeper starts it with the databases",
    ...ON_KOLLA,
    async damage(lab) {
      await loseNorthd(lab);
      await protectWithoutRepairs(lab);
      await stopEverywhere(lab, ...UNITS.filter((name) => name !== unitOf(RELAY)));
    },
    async act(lab) {
      allow(lab, "may: [start], evidenceSeconds: 5");
      await expectHealing(lab, lab.operator, /done: \(start\).* idle/s);
      await expectNorthdEverywhere(lab);
    },
  },
  "kolla-routine": {
    about: "routine commands do not take the relays for members",
    ...ON_KOLLA,
    damage: async () => {},
    async act({ operator }) {
      await operator.must("gate", "m1", "--wait");
      await operator.must("convert", "--dry-run");
      await operator.must("drill", "--db", "sb", "--yes");
      await operator.must("restart", "--yes");
    },
  },
  "kolla-founding": {
    about:
      "the founding story on kolla's layout; each empty member creates clusters of its own, and a unit has no starts left",
    ...ON_KOLLA,
    async damage(lab) {
      assert.match(lab.operator.siteText, /^profile: kolla$/m);
      for (const host of [lab.member("m3"), lab.member("m2")]) {
        await wipeVolumes(host);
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
    ...ON_KOLLA,
    async damage(lab) {
      const m3 = lab.member("m3");
      await wipeVolumes(m3);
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
