/** The systemd units that `protect` of dda4f55 installed work with today's program, and `protect` still manages them. */
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { createProgram } from "../../packages/cli/src/program.ts";
import { shipped } from "../../packages/cli/src/protect/shipped.ts";
import { fakeTerminal, run } from "../../packages/cli/test/support/terminal.ts";
import { assess, parseSite } from "../../packages/cluster/src/index.ts";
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
import { copyOfStored } from "./folders.ts";

type Command = Awaited<ReturnType<typeof createProgram>>;

const unitDirectory = (profile: string): string => join(FIXTURES, "dda4f55/stored/units", profile);

/** Returns the arguments of every `ExecStart=` line of the units whose names begin with `prefix`. */
function commandLines(profile: string, prefix: string): string[][] {
  return readdirSync(unitDirectory(profile))
    .filter((name) => name.startsWith(prefix))
    .flatMap((name) => readFileSync(join(unitDirectory(profile), name), "utf8").match(/^ExecStart=.*/gm) ?? [])
    .map((line) => {
      const [program, ...args] = line.replaceAll("%i", "nb").split(" ");
      expect(program).toBe(`ExecStart=${PROGRAM}`);
      return args;
    });
}

/** Runs the real survey script on the stored units. Only the Debian host also has the keeper, timers and exporter. */
function factsOf(profile: string): InstallFacts {
  const directory = unitDirectory(profile);
  const survey = SURVEY_SCRIPT.replaceAll(UNIT_FOLDER, ".").replace("/run/systemd/system", ".");
  const output = execFileSync("sh", ["-c", survey, "sh", "/dev/null"], { cwd: directory, encoding: "utf8" });
  const members = [{ name: "node1", address: "10.0.0.1", ssh: "node1", nb: false }];
  const site = parseSite(JSON.stringify({ profile, members, backups: "/var/backups/ovn" }), "site.yaml");
  const enabled = readdirSync(directory).map((name) => name.replace("@", "@sb"));
  const active = [...enabled, "ovn-ovsdb-server-sb.service", "ovn-db@sb.service", "ovn-northd.service"];
  const state = { ...readHostState(output), node: "v20.19.0", program: "earlier", enabled, active };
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

test("every command line is accepted", async () => {
  const reached: string[] = [];
  const replaceActions = (command: Command): void => {
    if (command.commands.length === 0) command.action(() => void reached.push(command.name()));
    command.commands.forEach(replaceActions);
  };
  for (const args of commandLines("debian", "ovnha-")) {
    const program = await createProgram({ terminal: fakeTerminal() });
    replaceActions(program);
    await program.parseAsync(args, { from: "user" });
  }
  expect(reached).toEqual(["take", "rotate", "check-dirs", "keep", "metrics", "rehearse"]);
});

describe.each(["debian", "rpm", "rpm-northd"])("the units for %s", (profile) => {
  const files = readdirSync(unitDirectory(profile));

  test("the disk guard exits with 0 for intact files, and with 1 after a wipe", async () => {
    const directory = copyOfStored("dda4f55");
    const data = join(directory, "data");
    mkdirSync(data);
    for (const key of ["nb", "sb"]) {
      const file = execFileSync("tar", ["xzOf", "members.tar.gz", `lab/m1/${key}.db`], { cwd: directory });
      writeFileSync(join(data, `ovn${key}_db.db`), file);
    }
    const [line = []] = commandLines(profile, "ovnha-check-dirs");
    const args = [...line.map((word) => word.replace("/var/lib/ovnha", directory)), `--moved=/var/lib/ovn=${data}`];
    expect(await run(...args)).toMatchObject({ code: 0 });
    for (const name of readdirSync(data)) rmSync(join(data, name));
    expect(await run(...args)).toMatchObject({ code: 1, out: expect.stringContaining("REFUSED WIPED") });
  });

  test("protect updates all of them, and the program", () => {
    const { warnings, steps } = planInstall(factsOf(profile));
    expect(warnings).toEqual([]);
    const paths = [PROGRAM, ...files.map((name) => `${UNIT_FOLDER}/${name}`)];
    const writes = steps
      .flatMap(({ commands }) => commands)
      .filter(([, , text]) => text?.endsWith(PUT_UNIT) || text?.endsWith(PUT_PROGRAM));
    expect(writes.map((command) => command[4]).sort()).toEqual(paths.sort());
  });

  test("protect --undo removes all of them, and the program", () => {
    const { warnings, steps } = planUndo(factsOf(profile));
    expect(warnings).toEqual([]);
    const scripts = steps.flatMap(({ commands }) => commands.filter(([program]) => program === "sh"));
    const removed = scripts.flatMap((command) => command.at(-1)?.split(" "));
    expect(removed).toEqual(expect.arrayContaining([PROGRAM, ...files]));
  });
});
