/** Trials of `ovnha protect`: systemd runs the keeper and the disk guards. */
import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { waitFor } from "../../wait-for.ts";
import { reinstall } from "../damage.ts";
import type { Host } from "../host.ts";
import { type Lab, pauseMs } from "../lab.ts";
import { followSteps, LIMIT_S, SITE_FILE } from "../operator.ts";
import { mustMeetOutageGoal } from "../outage-goal.ts";
import { KEYS } from "../server.ts";
import { loseProtection } from "./protect-check.ts";
import { withOldNode } from "./protect-failures.ts";
import type { Trial } from "./trial.ts";

const PROTECT = ["protect", "--yes"];
const UNDO = ["protect", "--undo", "--yes"];
const GUARD = "etc/systemd/system/ovnha-check-dirs@.service";
/** For a keeper that collects a minute of evidence on a busy machine. */
const PATIENCE_MS = 360_000;
/** When the last member of a lab has booted. */
const boots = new WeakMap<Lab, number>();

function healing(...wiped: readonly string[]): Trial {
  return {
    about: `after protect, a power cut wipes ${wiped.join(" and ")}, clients write, and no command is typed`,
    losesNoPacket: true,
    async damage(lab) {
      lab.operator.siteText += "keeper: { may: [contain, rebuild], evidenceSeconds: 60 }\n";
      await lab.operator.must(...PROTECT);
      lab.note(`the power is cut; without their files: ${wiped.join(", ")}`);
      await Promise.all([lab.operator.host, ...lab.members].map((host) => host.powerOff()));
      await Promise.all(wiped.map((name) => lab.member(name).wipe()));
      await Promise.all([lab.operator.host.powerOn(), ...lab.members.map((host) => host.boot())]);
      boots.set(lab, performance.now());
      for (const name of wiped)
        for (const key of KEYS)
          assert(!existsSync(lab.member(name).path(`var/lib/ovn/ovn${key}_db.db`)), `${key} has started on ${name}`);
    },
    async act(lab) {
      const keeperLog = (): Promise<string> =>
        lab.operator.host.run("journalctl", "-b", "-o", "cat", "-u", "ovnha-keep");
      const before = lab.acknowledged().length;
      let seconds: number;
      try {
        await waitFor(() => lab.acknowledged().length > before, { what: "a write", deadlineMs: PATIENCE_MS, pauseMs });
        seconds = Math.ceil((performance.now() - (boots.get(lab) ?? 0)) / 1_000);
        lab.note(`writes are back ${seconds} s after the last boot`);
        const isIdle = async (): Promise<boolean> => /done: .*rebuild.* idle/s.test(await keeperLog());
        await waitFor(isIdle, { what: "the keeper to be idle", deadlineMs: PATIENCE_MS, pauseMs: () => 2_000 });
      } finally {
        lab.note(await keeperLog());
      }
      assert.deepEqual(lab.acknowledged("other"), [], "an accidental cluster has taken writes");
      assert.deepEqual(await unprotected(lab), [], "the guards have not learned the new servers");
      mustMeetOutageGoal(seconds);
    },
  };
}

async function unprotected(lab: Lab): Promise<string[]> {
  const { output } = await lab.operator.ovnha(["doctor"]);
  return [/guard is not active on [\w, ]+/, /No backup directory/, /No keeper/, /contain and rebuild/].flatMap(
    (pattern) => pattern.exec(output)?.[0] ?? [],
  );
}

/** The processes of OVN, which no run of protect may replace. */
async function processes(lab: Lab): Promise<string[]> {
  return Promise.all(lab.members.map((host) => host.run("sh", "-c", "grep . /run/ovn/*.pid")));
}

/** Looks in the places where protect writes, and at the units that systemd knows. */
async function expectNothingInstalled(lab: Lab): Promise<void> {
  const places = "/etc/systemd /usr/local/lib /var/lib/ovnha /var/lib/systemd";
  const list = `find ${places} -path '*ovnha*' ! -path '*/lab/*' 2>/dev/null; systemctl list-units --all --no-legend 'ovnha*'`;
  const hosts = [lab.operator.host, ...lab.members];
  // systemd lists the keeper's unit until its shared ssh connections have timed out.
  for (const host of hosts) {
    let found = "";
    const isClean = async (): Promise<boolean> => {
      found = await host.run("sh", "-c", list);
      return found === "";
    };
    await waitFor(isClean, { what: "nothing", deadlineMs: 120_000, pauseMs: () => 2_000 }).catch(() =>
      assert.fail(`${host.name} has ${found.replace(/\s+/g, " ")}`),
    );
  }
}

async function ends(lab: Lab, args: readonly string[], code: number, pattern: RegExp): Promise<void> {
  const ran = await lab.operator.ovnha(args);
  assert.equal(ran.code, code, `ovnha ${args.join(" ")} ended with ${ran.code}`);
  assert.match(ran.output, pattern, `ovnha ${args.join(" ")} did not print ${pattern}`);
}

/** With a drop-in, a unit fails only when systemd runs it, which no plan can foresee. */
async function breaking(host: Host, unit: string, work: () => Promise<void>): Promise<void> {
  const folder = `/etc/systemd/system/${unit}.d`;
  await host.run("sh", "-c", 'mkdir "$0"; printf "[Service]\\nExecStartPre=/bin/false\\n" >"$0/fail.conf"', folder);
  await work();
  await host.run("rm", "-r", folder);
}

async function refusals(lab: Lab): Promise<void> {
  const m3 = lab.member("m3");
  writeFileSync(m3.path(GUARD), "[Service]\nExecStart=/bin/true\n");
  await ends(lab, PROTECT, 1, /m3: \S+ was created or edited/s);
  rmSync(m3.path(GUARD));

  const sudoers = readFileSync(m3.path("etc/sudoers"));
  writeFileSync(m3.path("etc/sudoers"), "");
  await ends(lab, PROTECT, 1, /Cannot inspect m3: .*sudo/);
  writeFileSync(m3.path("etc/sudoers"), sudoers);

  // The guard would refuse a file whose member is remembered with another cluster.
  const remember = "ovnha backup check-dirs --profile debian --remember --identity /var/lib/ovnha/identity.json";
  await m3.run(
    "sh",
    "-c",
    `${remember}; sed -i -E 's/("cid": ")[0-9a-f]{8}/\\100000000/' /var/lib/ovnha/identity.json`,
  );
  await ends(lab, PROTECT, 1, /m3: .*check failed: .*previously had 00000000/);
  await m3.run("rm", "-r", "/var/lib/ovnha");

  const shell = (script: string): Promise<string> => lab.operator.host.run("sh", "-c", `${script}; true`);
  const onlyInAgent = "ssh-add .ssh/id_ed25519; mv .ssh/id_ed25519 key; ovnha protect --yes; mv key .ssh/id_ed25519";
  assert.match(await shell(`ssh-agent sh -c '${onlyInAgent}'`), /Refused.*ssh agent/s, "an agent was trusted");
  const asUser = "setpriv --reuid 1500 --regid 1500 --clear-groups ovnha protect --yes --site /tmp/site.yaml";
  assert.match(
    await shell(`install -m 644 ${SITE_FILE} /tmp; cd /tmp; ${asUser}`),
    /Only root/,
    "root was not demanded",
  );
  await ends(lab, ["protect", "--dry-run"], 0, /Plan:/);
  await expectNothingInstalled(lab);
}

/** The first attempt fails, and must leave no unit. Once the unit is installed, protect looks after it without the flag. */
async function addContinuousBackup(lab: Lab): Promise<void> {
  const { host } = lab.operator;
  const unit = "ovnha-continuous-backup.service";
  const command = [...PROTECT, "--continuous"];
  await breaking(host, unit, () => ends(lab, command, 3, /"Back up every change.* failed/s));
  assert(!existsSync(host.path(`etc/systemd/system/${unit}`)), "a continuous backup that cannot run was left");
  await ends(lab, ["doctor"], 0, /ovnha protect --continuous/);
  await ends(lab, command, 0, /Back up every change.*Done/s);
  await host.run("systemctl", "stop", unit);
  await ends(lab, PROTECT, 0, /Back up every change.*Done/s);
  const scrape = 'fetch("http://127.0.0.1:9476/metrics").then((reply) => reply.text()).then(console.log)';
  const hasLags = async (): Promise<boolean> =>
    (await host.run("node", "-e", scrape)).match(/^ovn_backup_continuous_lag_seconds\S+ \d/gm)?.length === KEYS.length;
  await waitFor(hasLags, { what: "the exporter to report both lags", deadlineMs: PATIENCE_MS, pauseMs: () => 2_000 });
}

async function lifeCycle(lab: Lab): Promise<void> {
  const { operator } = lab;
  operator.siteText = operator.siteText.replace(/^backups: .*\n/m, "");
  const [site, before] = [operator.siteText, await processes(lab)];
  assert.equal((await unprotected(lab)).length, 4);
  await refusals(lab);

  const m2 = lab.member("m2");
  await breaking(m2, "ovnha-check-dirs@sb.service", () => ends(lab, PROTECT, 3, /m2: "Enable the disk guard.* failed/));
  assert.equal(await m2.run("find", "/etc/systemd/system", "-name", "ovnha*"), "", "a guard that cannot run was left");
  // The plan follows the site file, in which init lists the members in the order of their random ids.
  const unarmed = site.indexOf("name: m2") < site.indexOf("name: m3") ? "m2, m3" : "m2";
  assert.equal((await unprotected(lab))[0], `guard is not active on ${unarmed}`);
  const killed = await operator.ovnha(PROTECT, { at: ({ number }) => number === 2, make: () => operator.kill() });
  assert(killed.isInterrupted);
  await ends(lab, PROTECT, 0, /Done.*keeper: \{ may: .*contain, rebuild/s);
  await ends(lab, PROTECT, 0, /^Nothing to do/m);
  assert.deepEqual(await unprotected(lab), ["contain and rebuild"]);
  await operator.host.run("systemctl", "start", "ovnha-rehearse.service");
  await addContinuousBackup(lab);

  await withOldNode(m2, async () => {
    await m2.run("systemctl", "start", "ovn-ovsdb-server-nb");
    assert.equal((await unprotected(lab))[0], "guard is not active on m2");
  });

  const written = readFileSync(m2.path(GUARD));
  appendFileSync(m2.path(GUARD), "# mine\n");
  await ends(lab, PROTECT, 0, /m2: \S+ was created or edited.*Nothing to do/s);
  await ends(lab, UNDO, 0, /m2: \S+ was created or edited/);
  await m2.run("systemctl", "start", "ovnha-check-dirs@nb");
  assert.match(await m2.run("systemctl", "show", "-P", "ConditionResult", "ovnha-check-dirs@nb"), /yes/);
  writeFileSync(m2.path(GUARD), written);
  const mine = m2.path("etc/systemd/system/mine.service");
  writeFileSync(mine, "[Unit]\nRequires=ovnha-check-dirs@nb.service\n");
  await ends(lab, UNDO, 3, /mine\.service:Requires=.*Remove that line first/s);
  assert(existsSync(m2.path(GUARD)), "a guard that a unit of the operator requires was removed");
  rmSync(mine);
  await m2.service("stop", "ssh");
  await ends(lab, UNDO, 3, /Cannot inspect m2.*Not finished/s);
  await m2.service("start", "ssh");
  await ends(lab, UNDO, 0, /Done/);
  await ends(lab, UNDO, 0, /^Nothing to do/m);
  await expectNothingInstalled(lab);
  assert.equal(operator.siteText, site);
  await operator.host.run("test", "-e", "/var/backups/ovn/continuous/stopped");
  assert.deepEqual(await processes(lab), before, "a process of OVN was replaced");
  await ends(lab, ["backup", "list", "/var/backups/ovn"], 0, /OVN_Northbound/);
  await ends(lab, ["doctor"], 0, /Nothing is wrong/);
  await lab.member("m3").service("restart", "ovn-central");
}

/** A member is also the machine that runs the keeper, and gets a newer program. */
async function onMember(lab: Lab): Promise<void> {
  const [m1, before] = [lab.member("m1"), await processes(lab)];
  const run = async (...command: readonly string[]): Promise<string> => {
    lab.note(`m1$ ${command.join(" ")}`);
    const { code, output } = await followSteps(m1.start(command, LIMIT_S), (line) => lab.note(line));
    assert.equal(code, 0, `${command.join(" ")} ended with ${code ?? "a signal"}`);
    return output;
  };
  await run("ovnha", "init", "/etc/ovnha/site.yaml", "--ssh", `root@${m1.address}`);
  await ends(lab, ["protect", "--check"], 1, /^NOT PROTECTED/);
  await run("ovnha", ...PROTECT, "--continuous");
  await loseProtection(lab);
  const keeper = (): Promise<string> => m1.run("systemctl", "show", "-P", "MainPID", "ovnha-keep");
  const first = await keeper();
  await m1.run("sh", "-c", "{ cat /usr/local/lib/ovnha/ovnha.mjs; echo // newer; } >newer.mjs");
  assert.equal((await run("node", "newer.mjs", ...PROTECT)).match(/^ +\d+\. .*Update ovnha \d/gm)?.length, 3);
  assert.notEqual(await keeper(), first);
  await run("node", "newer.mjs", ...UNDO);
  await expectNothingInstalled(lab);
  assert.deepEqual(await processes(lab), before, "a process of OVN was replaced");
}

export const PROTECT_TRIALS: Readonly<Record<string, Trial>> = {
  "protected-with-first": healing("m1", "m2"),
  "protected-without-first": healing("m2", "m3"),
  "protected-tls": {
    ...healing("m1", "m2"),
    about: "protected-with-first on a site whose clients and Raft connections use TLS and host names",
    hasTls: true,
  },
  "protected-unequal": {
    about: "after protect, m1 loses both files and m2 its Southbound, so one plan gives m1 a new identity twice",
    async damage(lab) {
      await lab.operator.must(...PROTECT);
      await lab.server("m2", "sb").service("stop");
      rmSync(lab.member("m2").path("var/lib/ovn/ovnsb_db.db"));
      await lab.member("m1").wipe();
      await lab.member("m1").boot();
    },
    async act(lab) {
      await lab.operator.must("recover", "--yes");
      assert.deepEqual(await unprotected(lab), ["contain and rebuild"], "the guards have not learned the new servers");
    },
  },
  "protect-and-undo": {
    about: "protect is refused, fails, is killed, and then succeeds; its undo leaves OVN running, and nothing behind",
    user: "ops",
    losesNoPacket: true,
    damage: async () => {},
    act: lifeCycle,
  },
  "protect-on-member": {
    about: "protect runs on m1, --check finds each broken service, protect runs with a newer program, and is undone",
    losesNoPacket: true,
    damage: async () => {},
    act: onMember,
  },
  "protect-too-late": {
    about: "m1 has created a cluster of its own, and protect refuses to remember it",
    damage: (lab) => reinstall(lab, "m1"),
    async act(lab) {
      await ends(lab, PROTECT, 1, /is not healthy/);
      await expectNothingInstalled(lab);
      await lab.operator.must("recover", "--yes");
    },
  },
};
