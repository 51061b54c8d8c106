/** What `protect` and its undo decide. The trials `protect*` of the lab carry such plans out, with a real systemd. */
import { changeRow, noAnswer, SampleCluster } from "@ovnha/testkit/sample-cluster";
import { describe, expect, test } from "vitest";
import { keyFileStatus } from "../../src/protect/check/key-file.ts";
import {
  CHECK_UPLOADED,
  MARK_STOPPED,
  readHostState,
  removeUnits,
  RESTART_UNITS,
  RESTORE_PREVIOUS,
  script,
} from "../../src/protect/host-scripts.ts";
import { planInstall } from "../../src/protect/plan.ts";
import { planUndo } from "../../src/protect/undo.ts";
import { PROGRAM, UNIT_FOLDER } from "../../src/protect/units.ts";
import { changing, commandsAt, factsOf, gist, GUARD, installed, withoutContinuousBackup, written } from "./facts.ts";

describe("the units", () => {
  test("get the site file, its folder of backups, and the installed program", () => {
    const texts = written(planInstall(factsOf()), "here");
    expect(Object.keys(texts)).toHaveLength(7);
    for (const [, text] of Object.entries(texts).filter(([name]) => name.endsWith(".service"))) {
      expect(text).toContain("\nEnvironment=OVNHA_SITE=/etc/ovnha/other.yaml\n");
      // Under SELinux, a program outside a bin directory would stay in systemd's own domain.
      expect(new Set(text.match(/(?<=^ExecStart=)\S+/gm))).toEqual(new Set(["/usr/bin/env"]));
      expect(text).toContain(` ${PROGRAM} `);
      expect(text).toContain("\nSyslogIdentifier=ovnha.mjs\n");
      expect(text).not.toMatch(/\/usr\/local\/bin|\/var\/backups/);
    }
    expect(texts["ovnha-backup.service"]).toContain("\nReadWritePaths=/srv/ovn\n");
  });

  test("get the key file if they use the bucket, and are restarted and tested when it changes", () => {
    const local = { ...factsOf(), continuous: true };
    expect(JSON.stringify(planInstall(local))).not.toContain("offsite");
    const offsite = { address: "s3://ovn/site", keysModifiedMs: 1, statusFile: "/srv/status" };
    const copying = installed({ ...local, offsite });
    expect(planInstall(copying).steps).toEqual([]);
    for (const before of [installed(local), copying]) {
      const plan = planInstall({ ...before, offsite: { ...offsite, keysModifiedMs: 2 } });
      const services = Object.entries(written(plan, "here")).filter(([name]) => name.endsWith(".service"));
      expect(services.map(([name]) => name)).toEqual([
        "ovnha-keep.service",
        "ovnha-backup.service",
        "ovnha-continuous-backup.service",
      ]);
      for (const [, text] of services) expect(text).toContain("\nEnvironmentFile=-/etc/ovnha/offsite.env\n");
      expect(commandsAt(plan, "here")).toContainEqual(script(CHECK_UPLOADED, "ovnha-backup.service", "/srv/status"));
    }
  });

  test("get a new backup directory and a backup if the directory was deleted", () => {
    const plan = planInstall({ ...installed({ ...factsOf(), continuous: true }), lacksBackupDirectory: true });
    const commands = commandsAt(plan, "here");
    expect(plan.warnings).toEqual([expect.stringContaining("/srv/ovn is missing")]);
    expect(commands).toContainEqual(["mkdir", "-p", "-m", "750", "/srv/ovn"]);
    expect(commands.filter(([, verb]) => verb === "restart").map(([, , unit]) => unit)).toEqual([
      "ovnha-backup.timer",
      "ovnha-continuous-backup.service",
    ]);
  });

  test("follow a new retention policy", () => {
    const facts = installed({ ...factsOf(), continuous: true });
    const plan = planInstall({ ...facts, site: { ...facts.site, retention: { days: 7 } } });
    expect(Object.keys(written(plan, "here"))).toEqual(["ovnha-continuous-backup.service"]);
  });

  test("read a site file that the plan names, because a machine can have two", () => {
    const titles = planInstall(factsOf()).steps.map(({ title }) => title);
    expect(titles).toContain("Start the keeper (automatic recovery) with /etc/ovnha/other.yaml");
  });

  test.each([
    ["debian", GUARD, "ovn-ovsdb-server-%i.service", "--profile debian --db %i"],
    ["rpm", GUARD, "ovn-db@%i.service", "--profile rpm --db %i"],
    ["rpm-northd", "ovnha-check-dirs.service", "ovn-northd.service", "--profile rpm-northd --together --db sb"],
  ])("guard the servers of the profile %s", (profile, file, server, flags) => {
    const text = written(planInstall(factsOf(`profile: ${profile}\n`)), "node2")[file];
    for (const part of [`\nBefore=${server}\n`, `\nRequiredBy=${server}\n`, `check-dirs ${flags} --identity`])
      expect(text).toContain(part);
    expect(text).toContain(`\nConditionFileIsExecutable=${PROGRAM}\n`);
  });

  test("follow the site's own folders", () => {
    const text = written(planInstall(factsOf("sb: { file: /data/ovnsb_db.db }\nidentity: /id/it.json\n")), "node1");
    expect(text[GUARD]).toContain("\nRequiresMountsFor=/data\n");
    expect(text[GUARD]).toContain("\nAfter=id.mount\n");
    expect(text[GUARD]).toContain('grep -qs "/data/ovn%i_db.db" /id/it.json');
    expect(text[GUARD]).toContain("--moved /var/lib/ovn=/data --db %i --identity /id/it.json --remember\n");
  });

  test.each([
    ["another platform", factsOf("profile: upstream\n")],
    ["another file name", factsOf("sb: { file: /data/south.db }\n")],
    ["another unit", changing(factsOf(), "node1", { active: [] })],
  ])("include no guard that would check nothing: %s", (_, facts) => {
    const plan = planInstall(facts);
    expect(commandsAt(plan, "node1")).toEqual([]);
    expect(plan.warnings[0]).toContain("Cannot install the disk guard on node1");
    expect(gist(plan)).toContain("here Start");
  });
});

describe("a plan is refused", () => {
  test.each([
    [/node3: \S+ was created or edited/, changing(factsOf(), "node3", { foreign: [`${UNIT_FOLDER}/${GUARD}`] })],
    [/Cannot use "\/my backups"/, factsOf("backups: /my backups\n")],
    [/no backup directory/, factsOf("keeper: { may: [] }\n...\n")],
    [/Cannot add keeper.may/, factsOf("backups: /b\n...\n")],
    [/node3 is not connected/, factsOf(undefined, new SampleCluster().kill(3))],
  ])("with %s", (reason, facts) => {
    expect(planInstall(facts).blockers).toEqual([expect.stringMatching(reason)]);
  });

  test("if this machine lacks a certificate, and names the file instead of a member", () => {
    const cluster = new SampleCluster();
    const error = { ...noAnswer.error, message: "/pki/cert.pem", connectError: "unreadable" };
    cluster.at(3).server = { ...noAnswer, via: "ssl:10.0.0.3:6642", error };
    const { blockers } = planInstall(factsOf(undefined, cluster));
    expect(blockers).toEqual([expect.stringContaining("/pki/cert.pem")]);
    expect(blockers.join()).not.toContain("node3");
  });

  test("if a member belongs to another cluster", () => {
    const cluster = new SampleCluster();
    const cid = "22222222-aaaa-4bbb-8ccc-000000000000";
    changeRow(cluster, 3, { cid });
    cluster.at(3).change(() => ({ clusterId: cid }));
    expect(planInstall(factsOf(undefined, cluster)).blockers).toEqual([expect.stringMatching(/different clusters/)]);
  });
});

describe("a later run", () => {
  const done = installed(factsOf());

  test("changes nothing", () => {
    expect(planInstall(done)).toEqual({ blockers: [], warnings: [], may: ["heal"], steps: [] });
  });

  test.each([
    [["node2 Enable"], "node2", { identity: "" }],
    [["node2 Enable"], "node2", { enabled: [] }],
    [["node2 Install"], "node2", { program: undefined }],
    [["here Start"], "here", { active: done.hosts[3]!.active.filter((unit) => unit !== "ovnha-keep.service") }],
    [["node2 Enable"], "node2", { hasGuardCrashed: true }],
  ])("does only what is missing: %s", (steps, name, change) => {
    expect(gist(planInstall(changing(done, name, change)))).toEqual(steps);
  });

  test("does not deny the guard of a member whose server is down", () => {
    expect(planInstall(changing(done, "node3", { active: [] })).warnings).toEqual([
      expect.stringMatching(/^node3: .* was not checked/),
    ]);
  });

  test("runs an enabled guard of the operator once, and neither writes nor removes it", () => {
    const plan = planInstall(changing(done, "node1", { own: {}, foreign: [`${UNIT_FOLDER}/${GUARD}`], identity: "" }));
    expect(gist(plan)).toEqual(["node1 Enable"]);
    expect(written(plan, "node1")).toEqual({});
    expect(plan.steps[0]?.onFailure).toBeUndefined();
  });
});

describe("a host without a recent Node.js", () => {
  test.each([
    ["node2", undefined, /node2: found no Node.*: the disk guard\. Install/],
    ["node2", "v26.9.0", /node2: found Node.js v26.9.0.*Install Node.js 26.15/],
  ])("is skipped and named, and the others are protected: %s", (name, node, warning) => {
    expect(planInstall(changing(factsOf(""), name, { node }))).toEqual({
      blockers: [],
      warnings: [expect.stringMatching(warning)],
      isPartial: true,
      may: ["heal"],
      steps: planInstall(factsOf("")).steps.filter(({ at }) => at !== name),
    });
  });

  test("leaves the members without guards if it would have run the keeper", () => {
    const { steps, warnings, isPartial } = planInstall(changing(factsOf(), "here", { node: "v25.9.0" }));
    expect([steps, isPartial]).toEqual([[], true]);
    expect(warnings).toEqual([
      expect.stringMatching(/here: found Node.js v25.9.0.*the keeper.*no member gets a disk guard/),
    ]);
  });
});

describe("a failed step", () => {
  const done = installed(factsOf());
  const { steps } = planInstall({ ...done, shipped: { ...done.shipped, sha256: "newer" } });

  test("of a first installation removes its units", () => {
    const removal = removeUnits({ files: [GUARD], units: ["ovnha-check-dirs@sb.service"] });
    expect(planInstall(factsOf()).steps[2]?.onFailure).toContainEqual(removal);
  });

  test("of an update restores the guard and the program, before any other host is changed", () => {
    expect(steps.slice(0, 3).map(({ at }) => at)).toEqual(["node1", "node1", "node2"]);
    expect(steps[1]?.onFailure).toEqual([
      script(RESTORE_PREVIOUS, PROGRAM, `${UNIT_FOLDER}/${GUARD}`),
      ["systemctl", "daemon-reload"],
    ]);
  });

  test("of an update restarts the previous keeper, even if a later unit has failed", () => {
    for (const { onFailure } of steps.slice(-5))
      expect(onFailure).toContainEqual(script(RESTART_UNITS, "ovnha-keep.service"));
  });
});

describe("the continuous backup", () => {
  const UNIT = "ovnha-continuous-backup.service";
  const MARK = script(MARK_STOPPED, "/srv/ovn/continuous/stopped");
  const done = { ...installed({ ...factsOf(), continuous: true }), continuous: undefined };

  test("is added on request without touching other units, and is removed if it fails", () => {
    const plan = planInstall({ ...withoutContinuousBackup(installed(factsOf())), continuous: true });
    expect(written(plan, "here")).toEqual({ [UNIT]: expect.stringContaining("\nReadWritePaths=/srv/ovn\n") });
    expect(plan.steps[0]?.onFailure?.slice(1)).toEqual([MARK, removeUnits({ files: [UNIT], units: [UNIT] })]);
  });

  test("is updated and rolled back without the option", () => {
    expect(planInstall(done).steps).toEqual([]);
    const plan = planInstall({ ...done, shipped: { ...done.shipped, sha256: "newer" } });
    expect(written(plan, "here")[UNIT]).toContain("newer");
    expect(plan.steps.at(-1)?.onFailure).toContainEqual(script(RESTART_UNITS, UNIT));
    expect(plan.steps.flatMap(({ onFailure }) => onFailure)).not.toContainEqual(MARK);
  });

  test("keeps running after a membership change", () => {
    const plan = planInstall({ ...done, site: { ...done.site, members: done.site.members.slice(1) } });
    expect(commandsAt(plan, "here")).toEqual([]);
  });

  test("is installed for a standalone server too", () => {
    const cluster = new SampleCluster();
    changeRow(cluster, 1, { model: "standalone" });
    expect(written(planInstall(factsOf(undefined, cluster)), "here")).toHaveProperty([UNIT]);
  });

  test("is marked as stopped by the undo, so that its files raise no alert", () => {
    const step = planUndo(done).steps.find(({ title }) => title.includes(UNIT));
    expect(step?.commands.slice(0, 2)).toEqual([["systemctl", "stop", UNIT], MARK]);
  });
});

describe("the undo", () => {
  const done = installed(factsOf());

  test("stops the keeper first, and nothing on a member", () => {
    const plan = planUndo(done);
    expect(plan.steps[0]?.commands[0]).toEqual(["systemctl", "stop", "ovnha-keep.service"]);
    expect(gist(plan).slice(6, 8)).toEqual(["node1 Remove", "node1 Remove"]);
    for (const { steps } of [plan, planInstall(factsOf())])
      expect(JSON.stringify(steps.filter(({ at }) => at !== "here"))).not.toMatch(/systemctl\W+(stop|restart)|--now/);
  });

  test("of a standby keeps the guards, on request or if a member has a keeper", () => {
    const servicesOnly = planUndo(done).steps.filter(({ at }) => at === "here");
    expect(planUndo(done, true).steps).toEqual(servicesOnly);
    const plan = planUndo(changing(done, "node2", { own: { "ovnha-keep.service": "" } }));
    expect(plan).toMatchObject({ steps: servicesOnly, warnings: [expect.stringContaining("node2 also has a keeper")] });
  });

  test("of a standby on a member keeps that member's guard, identity and program", () => {
    const facts = changing(factsOf(), "node1", { isHere: true });
    const commands = commandsAt(
      planUndo(installed({ ...facts, hosts: facts.hosts.slice(0, 3) }), true),
      "node1",
    ).join();
    expect(commands).toContain("ovnha-keep.service");
    expect(commands).not.toMatch(/check-dirs|identity\.json|ovnha\.mjs/);
  });

  test("keeps the program and the identity for a unit of the operator", () => {
    const paths = [`${UNIT_FOLDER}/${GUARD}`, `${UNIT_FOLDER}/mine.service`];
    const plan = planUndo(changing(done, "node1", { usingProgram: paths, usingIdentity: paths }));
    expect(commandsAt(plan, "node1").join()).not.toMatch(/identity\.json|ovnha\.mjs/);
    expect(commandsAt(plan, "node2").join()).toMatch(/identity\.json.*ovnha\.mjs/s);
    expect(plan.warnings).toEqual([expect.stringContaining(`node1: ${PROGRAM} will not be removed`)]);
  });

  test("warns if a guard may be keeping a server off, although ovn-northd runs", () => {
    expect(planUndo(changing(done, "node3", { active: ["ovn-northd.service"] })).warnings).toEqual([
      expect.stringMatching(/^node3: .* is not running/),
    ]);
  });
});

test("the plan of an update names the versions, and what it restarts", () => {
  const facts = installed(factsOf());
  const versions = new Map([
    ["ab", "0.4.0"],
    ["cd", "0.5.0"],
  ]);
  const { steps } = planInstall({ ...facts, versions, shipped: { ...facts.shipped, sha256: "cd" } });
  expect(
    steps
      .filter(({ at }) => at === "here")
      .map(({ title }) => title)
      .slice(0, 2),
  ).toEqual(["Update ovnha from 0.4.0 to 0.5.0", "Update and restart ovnha-keep.service"]);
});

test.each([
  ["keys 1700000000", undefined],
  ["keys 1700000001", "unknown"],
  ["", "failing"],
])("the check compares the survey's %j with the key file that was tested: %s", (output, state) => {
  const offsite = { address: "s3://ovn/site", keysModifiedMs: 1_700_000_000_900, statusFile: "/srv/status" };
  const own = written(planInstall({ ...factsOf(), offsite }), "here");
  expect(keyFileStatus({ ...readHostState(output), own, name: "here", isHere: true })?.state).toBe(state);
});
