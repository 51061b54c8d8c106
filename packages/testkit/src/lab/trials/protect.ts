/** Trials of `ovnha protect`: systemd runs the keeper and the disk guards. */
import assert from "node:assert/strict";
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { waitFor } from "../../wait-for.ts";
import { type JsonReport, mustBeRefused, names, reportOf } from "../json-report.ts";
import { reinstall } from "../damage.ts";
import type { Host } from "../host.ts";
import { finished, type Ran } from "../hub.ts";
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
/** For a keeper on a busy machine. */
const PATIENCE_MS = 360_000;
/** When the last member of a lab has booted. */
const boots = new WeakMap<Lab, number>();

function healing(...wiped: readonly string[]): Trial {
  return {
    about: `after a bare protect, a power cut wipes ${wiped.join(" and ")}, clients write, and no command is typed`,
    losesNoPacket: true,
    async damage(lab) {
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
        // The continuous backup may have received a write that had not reached the surviving file.
        const isIdle = async (): Promise<boolean> => /done: \((rebuild|restore)\).* idle/s.test(await keeperLog());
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

/** Returns the codes of what doctor finds unprotected. That of the disk guards comes first, with its members. */
async function unprotected(lab: Lab): Promise<string[]> {
  const { unprotected = [], lostProtection = [] } = reportOf(await lab.operator.ovnha(["doctor", "--json"]));
  const guards = [
    ...unprotected.filter(({ code }) => code === "no-guard"),
    ...lostProtection.filter(({ name, state }) => name === "disk-guards" && state === "failing"),
  ];
  const members = lab.members.map(({ name }) => name).filter((name) => names(guards, name));
  const codes = unprotected
    .map(({ code }) => code)
    .filter((code) => /^(no-backups|no-keeper|keeper-rights)$/.test(code));
  return [...(guards.length === 0 ? [] : [["no-guard", ...members].join(" ")]), ...codes];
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

/** Runs a command with `--json`, which must exit with this code, and name these members, paths or commands. */
async function ends(lab: Lab, args: readonly string[], code: number, ...values: string[]): Promise<JsonReport> {
  const ran = await lab.operator.ovnha([...args, "--json"]);
  assert.equal(ran.code, code, `ovnha ${args.join(" ")} ended with ${ran.code}`);
  const report = reportOf(ran);
  assert(names(report.error ?? report, ...values), `ovnha ${args.join(" ")} did not name ${values.join(", ")}`);
  return report;
}

async function mustBeIdle(lab: Lab, args: readonly string[]): Promise<JsonReport> {
  const report = await ends(lab, args, 0);
  assert.deepEqual(report.plan?.steps, []);
  return report;
}

async function mustRefuse(lab: Lab, ...values: readonly string[]): Promise<void> {
  mustBeRefused(await lab.operator.ovnha([...PROTECT, "--json"]), ...values);
}

/** With a drop-in, a unit fails only when systemd runs it, which no plan can foresee. */
async function breaking(host: Host, unit: string, work: () => Promise<unknown>): Promise<void> {
  const folder = `/etc/systemd/system/${unit}.d`;
  await host.run("sh", "-c", 'mkdir "$0"; printf "[Service]\\nExecStartPre=/bin/false\\n" >"$0/fail.conf"', folder);
  await work();
  await host.run("rm", "-r", folder);
}

async function refusals(lab: Lab): Promise<void> {
  const m3 = lab.member("m3");
  writeFileSync(m3.path(GUARD), "[Service]\nExecStart=/bin/true\n");
  await mustRefuse(lab, "m3", GUARD);
  rmSync(m3.path(GUARD));

  const sudoers = readFileSync(m3.path("etc/sudoers"));
  writeFileSync(m3.path("etc/sudoers"), "");
  await mustRefuse(lab, "m3", "sudo");
  writeFileSync(m3.path("etc/sudoers"), sudoers);

  // The guard would refuse a file whose member is remembered with another cluster.
  const remember = "ovnha backup check-dirs --profile debian --remember --identity /var/lib/ovnha/identity.json";
  await m3.run(
    "sh",
    "-c",
    `${remember}; sed -i -E 's/("cid": ")[0-9a-f]{8}/\\100000000/' /var/lib/ovnha/identity.json`,
  );
  await mustRefuse(lab, "m3", "00000000");
  await m3.run("rm", "-r", "/var/lib/ovnha");

  const shell = (script: string): Promise<Ran> => finished(lab.operator.host.start(["sh", "-c", script], LIMIT_S));
  const onlyInAgent = "ssh-add .ssh/id_ed25519; mv .ssh/id_ed25519 key; ovnha protect --yes --json";
  mustBeRefused(await shell(`ssh-agent sh -c '${onlyInAgent}'`), "agent");
  await lab.operator.host.run("mv", "key", ".ssh/id_ed25519");
  const asUser = "setpriv --reuid 1500 --regid 1500 --clear-groups ovnha protect --yes --json --site /tmp/site.yaml";
  mustBeRefused(await shell(`install -m 644 ${SITE_FILE} /tmp; cd /tmp; ${asUser}`), "sudo ovnha protect");
  await ends(lab, ["protect", "--dry-run"], 0, "ovnha-keep.service");
  await expectNothingInstalled(lab);
}

/** The first attempt fails, and must leave no unit. Once the unit is installed, protect looks after it. */
async function addContinuousBackup(lab: Lab): Promise<void> {
  const { host } = lab.operator;
  const unit = "ovnha-continuous-backup.service";
  await breaking(host, unit, () => ends(lab, PROTECT, 3, "TOOL_FAILED", unit));
  assert(!existsSync(host.path(`etc/systemd/system/${unit}`)), "a continuous backup that cannot run was left");
  await ends(lab, ["doctor"], 0, "ovnha protect --continuous");
  await ends(lab, PROTECT, 0, unit);
  await host.run("systemctl", "stop", unit);
  await ends(lab, PROTECT, 0, unit);
  const scrape = 'fetch("http://127.0.0.1:9476/metrics").then((reply) => reply.text()).then(console.log)';
  const hasLags = async (): Promise<boolean> =>
    (await host.run("node", "-e", scrape)).match(/^ovn_backup_continuous_lag_seconds\S+ \d/gm)?.length === KEYS.length;
  await waitFor(hasLags, { what: "the exporter to report both lags", deadlineMs: PATIENCE_MS, pauseMs: () => 2_000 });
}

async function lifeCycle(lab: Lab): Promise<void> {
  const { operator } = lab;
  operator.siteText = operator.siteText.replace(/^backups: .*\n/m, "");
  const [site, before] = [operator.siteText, await processes(lab)];
  assert.equal((await unprotected(lab)).length, 3);
  await refusals(lab);

  const m2 = lab.member("m2");
  await breaking(m2, "ovnha-check-dirs@sb.service", () =>
    ends(lab, PROTECT, 3, "TOOL_FAILED", "m2", "ovnha-check-dirs@sb"),
  );
  assert.equal(await m2.run("find", "/etc/systemd/system", "-name", "ovnha*"), "", "a guard that cannot run was left");
  // The plan follows the site file, in which init lists the members in the order of their random ids.
  const unarmed = site.indexOf("name: m2") < site.indexOf("name: m3") ? "m2 m3" : "m2";
  assert.equal((await unprotected(lab))[0], `no-guard ${unarmed}`);
  const killed = await operator.ovnha(PROTECT, { at: ({ number }) => number === 2, make: () => operator.kill() });
  assert(killed.isInterrupted);
  await addContinuousBackup(lab);
  await mustBeIdle(lab, PROTECT);
  assert.deepEqual(await unprotected(lab), []);
  await operator.host.run("systemctl", "start", "ovnha-rehearse.service");

  await withOldNode(m2, async () => {
    await m2.run("systemctl", "start", "ovn-ovsdb-server-nb");
    assert.equal((await unprotected(lab))[0], "no-guard m2");
  });
  await ends(lab, ["protect", "--check"], 1, "m2 crashed");
  await ends(lab, PROTECT, 0, "m2");

  const written = readFileSync(m2.path(GUARD));
  appendFileSync(m2.path(GUARD), "# mine\n");
  assert(names((await mustBeIdle(lab, PROTECT)).plan?.warnings, "m2", GUARD), "protect ignores the edited guard");
  assert(names((await ends(lab, UNDO, 0)).plan?.warnings, "m2", GUARD), "the undo ignores the edited guard");
  await m2.run("systemctl", "start", "ovnha-check-dirs@nb");
  assert.match(await m2.run("systemctl", "show", "-P", "ConditionResult", "ovnha-check-dirs@nb"), /yes/);
  writeFileSync(m2.path(GUARD), written);
  const mine = m2.path("etc/systemd/system/mine.service");
  writeFileSync(mine, "[Unit]\nRequires=ovnha-check-dirs@nb.service\n");
  await ends(lab, UNDO, 3, "TOOL_FAILED", "mine.service:Requires=");
  assert(existsSync(m2.path(GUARD)), "a guard that a unit of the operator requires was removed");
  rmSync(mine);
  await m2.service("stop", "ssh");
  const { result, plan } = await ends(lab, UNDO, 3);
  assert(result?.outcome === "partial" && names(plan?.warnings, "m2"), "the undo does not report the skipped m2");
  await m2.service("start", "ssh");
  await ends(lab, UNDO, 0, "ovnha-check-dirs");
  await mustBeIdle(lab, UNDO);
  await expectNothingInstalled(lab);
  assert.equal(operator.siteText, site);
  await operator.host.run("test", "-e", "/var/backups/ovn/continuous/stopped");
  assert.deepEqual(await processes(lab), before, "a process of OVN was replaced");
  await ends(lab, ["backup", "list", "/var/backups/ovn"], 0, "OVN_Northbound");
  assert.equal((await ends(lab, ["doctor"], 0)).health, "ok");
  await lab.member("m3").service("restart", "ovn-central");
}

/** A member is also the machine that runs the keeper, and gets a newer program. */
async function onMember(lab: Lab): Promise<void> {
  const [m1, before] = [lab.member("m1"), await processes(lab)];
  const run = async (...command: readonly string[]): Promise<Ran> => {
    lab.note(`m1$ ${command.join(" ")}`);
    const ran = await followSteps(m1.start(command, LIMIT_S), (line) => lab.note(line));
    assert.equal(ran.code, 0, `${command.join(" ")} ended with ${ran.code ?? "a signal"}`);
    return ran;
  };
  await run("ovnha", "init", "/etc/ovnha/site.yaml", "--ssh", `root@${m1.address}`);
  await ends(lab, ["protect", "--check"], 1);
  await run("ovnha", ...PROTECT);
  await loseProtection(lab);
  const keeper = (): Promise<string> => m1.run("systemctl", "show", "-P", "MainPID", "ovnha-keep");
  const first = await keeper();
  await m1.run("sh", "-c", "{ cat /usr/local/lib/ovnha/ovnha.mjs; echo // newer; } >newer.mjs");
  const { steps = [] } = reportOf(await run("node", "newer.mjs", ...PROTECT, "--json")).plan ?? {};
  assert.equal(steps.filter(({ input }) => input?.endsWith("newer.mjs")).length, 3, "a member lacks the newer program");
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
      lab.operator.siteText += "keeper: { may: [] }\n";
      await lab.operator.must(...PROTECT);
      await lab.server("m2", "sb").service("stop");
      rmSync(lab.member("m2").path("var/lib/ovn/ovnsb_db.db"));
      await lab.member("m1").wipe();
      await lab.member("m1").boot();
    },
    async act(lab) {
      await lab.operator.must("recover", "--yes");
      assert.deepEqual(await unprotected(lab), ["keeper-rights"], "the guards have not learned the new servers");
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
      await mustRefuse(lab, "ovnha doctor");
      await expectNothingInstalled(lab);
      await lab.operator.must("recover", "--yes");
    },
  },
};
