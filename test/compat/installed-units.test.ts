/** The systemd units that `protect` of earlier releases installed work with today's program, and `protect` still manages them. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { shipped } from "../../packages/cli/src/protect/shipped.ts";
import { run, runWith } from "../../packages/cli/test/support/terminal.ts";
import { assess } from "../../packages/cluster/src/index.ts";
import { parseSite } from "../../packages/cluster/src/site/parse.ts";
import {
  PUT_PROGRAM,
  PUT_UNIT,
  readHostState,
  SURVEY_SCRIPT,
} from "../../packages/operations/src/protect/host-scripts.ts";
import { type InstallFacts, planInstall } from "../../packages/operations/src/protect/plan.ts";
import { planUndo } from "../../packages/operations/src/protect/undo.ts";
import { PROGRAM, UNIT_FOLDER } from "../../packages/operations/src/protect/units.ts";
import { SampleCluster } from "../../packages/testkit/src/sample-cluster.ts";
import { FIXTURES } from "./baseline.ts";
import { commandsOf } from "./command-lines.ts";
import { copyOfStored } from "./folders.ts";

const unitDirectory = (release: string, profile: string): string => join(FIXTURES, release, "stored/units", profile);

/** Returns the program's arguments in every `ExecStartPre=` and `ExecStart=` line of the units whose names begin with `prefix`. */
function commandLines(directory: string, prefix: string): string[][] {
  return readdirSync(directory)
    .filter((name) => name.startsWith(prefix))
    .map((name) => readFileSync(join(directory, name), "utf8").replaceAll("\\\n", ""))
    .flatMap((text) => text.match(/^ExecStart(Pre)?=.*/gm) ?? [])
    .map((line) => {
      const [wrapper = "", args = ""] = line.replaceAll("%i", "nb").split(`${PROGRAM} `);
      // A shell script around the disk guard appends arguments of its own.
      const appended = /"\$\$@"([^;]*);/.exec(wrapper)?.[1] ?? "";
      return `${args}${appended}`.split(" ");
    });
}

/** Runs the real survey script on the stored units. Only the Debian host also has the keeper, timers and exporter. */
function factsOf(directory: string, profile: string): InstallFacts {
  const survey = SURVEY_SCRIPT.replaceAll(UNIT_FOLDER, ".").replace("/run/systemd/system", ".");
  const output = execFileSync("sh", ["-c", survey, "sh", "/dev/null"], { cwd: directory, encoding: "utf8" });
  const members = [{ name: "node1", address: "10.0.0.1", ssh: "node1", nb: false }];
  const site = parseSite(JSON.stringify({ profile, members, backups: "/var/backups/ovn" }), "site.yaml");
  const enabled = readdirSync(directory).map((name) => name.replace("@", "@sb"));
  const servers = ["ovn-ovsdb-server-sb", "ovn-db@sb", "ovn-northd", "kolla-ovn_sb_db-container"];
  const active = [...enabled, ...servers.map((name) => `${name}.service`)];
  const state = { ...readHostState(output), node: "v26.15.0", program: "earlier", enabled, active };
  const observation = new SampleCluster().observation();
  return {
    site: { ...site, path: "/etc/ovnha/site.yaml" },
    hosts: [{ ...state, name: "node1", member: site.members[0], isHere: profile === "debian" }],
    decisionFile: "/root/keeper.json",
    shipped: { ...shipped(), sha256: "today" },
    observation,
    verdict: assess(observation),
  };
}

test.each([
  ["dda4f55", ["take", "rotate", "check-dirs", "keep", "metrics", "rehearse"]],
  ["974982f", ["take", "rotate", "check-dirs", "take", "keep", "metrics", "rehearse"]],
  ["0abdb71", ["take", "rotate", "check-dirs", "take", "keep", "metrics", "rehearse"]],
  ["3bcfa19", ["take", "rotate", "check-dirs", "take", "keep", "metrics", "rehearse"]],
  ["87d4015", ["take", "rotate", "check-dirs", "take", "keep", "metrics", "rehearse"]],
])("every command line of %s is accepted", async (release, commands) => {
  expect(await commandsOf(commandLines(unitDirectory(release, "debian"), "ovnha-"))).toEqual(commands);
});

test.each(["3bcfa19", "87d4015"])("both command lines of the Kolla guard of %s are accepted", async (release) => {
  const lines = commandLines(unitDirectory(release, "kolla"), "ovnha-");
  expect(await commandsOf(lines)).toEqual(["check-dirs", "check-dirs"]);
});

test.each([
  ["974982f", "20261231T072032.533Z"],
  ["0abdb71", "20270102T051709.603Z"],
  ["3bcfa19", "20270104T123152.976Z"],
  ["87d4015", "20270108T123707.081Z"],
])("the backup unit of %s finds the site file through its environment", async (release, backupTime) => {
  const [units, directory] = [unitDirectory(release, "debian"), copyOfStored(release)];
  const path = join(directory, "site.yaml");
  writeFileSync(
    path,
    readFileSync(path, "utf8")
      .replaceAll("/var/tmp/x", directory)
      .replace(/^offsite: .*/m, ""),
  );
  const [, name = ""] = /^Environment=(\w+)=/m.exec(readFileSync(join(units, "ovnha-backup.service"), "utf8")) ?? [];
  const [, rotate = []] = commandLines(units, "ovnha-backup");
  const { code, out } = await runWith({ environment: { [name]: path } }, ...rotate, "--json");
  expect({ code, out }).toEqual({ code: 0, out: expect.stringContaining(backupTime) });
});

describe.each([
  ...["debian", "rpm", "rpm-northd"].flatMap((profile) => [
    { release: "dda4f55", profile, refusalCode: 1 },
    { release: "974982f", profile, refusalCode: 78 },
    { release: "0abdb71", profile, refusalCode: 78 },
    { release: "3bcfa19", profile, refusalCode: 78 },
    { release: "87d4015", profile, refusalCode: 78 },
  ]),
  { release: "3bcfa19", profile: "kolla", refusalCode: 78 },
  { release: "87d4015", profile: "kolla", refusalCode: 78 },
])("the units of $release for $profile", ({ release, profile, refusalCode }) => {
  const units = unitDirectory(release, profile);
  const files = readdirSync(units);

  test("the disk guard exits with 0 for intact files, and refuses after a wipe", async () => {
    const directory = copyOfStored(release);
    const data = join(directory, "data");
    const usual = profile === "kolla" ? "/var/lib/docker/volumes" : "/var/lib/ovn";
    const pathOf = (key: string): string =>
      join(data, profile === "kolla" ? `ovn_${key}_db/_data/ovn${key}.db` : `ovn${key}_db.db`);
    for (const key of ["nb", "sb"]) {
      const file = execFileSync("tar", ["xzOf", "members.tar.gz", `lab/m1/${key}.db`], { cwd: directory });
      mkdirSync(dirname(pathOf(key)), { recursive: true });
      writeFileSync(pathOf(key), file);
    }
    const line = commandLines(units, "ovnha-check-dirs").at(-1) ?? [];
    const args = [...line.map((word) => word.replace("/var/lib/ovnha", directory)), `--moved=${usual}=${data}`];
    expect(await run(...args)).toMatchObject({ code: 0 });
    for (const key of ["nb", "sb"]) rmSync(pathOf(key));
    expect(await run(...args)).toMatchObject({ code: refusalCode, out: expect.stringContaining("REFUSED WIPED") });
  });

  test("protect updates all of them, and the program, and allows no repair", () => {
    const { warnings, steps, may = [] } = planInstall(factsOf(units, profile));
    expect([may, warnings]).toEqual([[], [expect.stringContaining("add heal to keeper.may")]]);
    const paths = [PROGRAM, ...files.map((name) => `${UNIT_FOLDER}/${name}`)];
    const writes = steps
      .flatMap(({ commands }) => commands)
      .filter(([, , text]) => text?.endsWith(PUT_UNIT) || text?.endsWith(PUT_PROGRAM));
    expect(writes.map((command) => command[4]).sort()).toEqual(paths.sort());
  });

  test("protect --undo removes all of them, and the program", () => {
    const { warnings, steps } = planUndo(factsOf(units, profile));
    expect(warnings).toEqual([]);
    const scripts = steps.flatMap(({ commands }) => commands.filter(([program]) => program === "sh"));
    const removed = scripts.flatMap((command) => command.at(-1)?.split(" "));
    expect(removed).toEqual(expect.arrayContaining([PROGRAM, ...files]));
  });
});
