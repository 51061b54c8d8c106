/** Every command and flag of commit abe56ec is translated or refused, and a translation keeps its meaning. */
import { describe, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { type OldName, translate } from "../../src/deprecated/run.ts";
import { createProgram } from "../../src/program.ts";
import { UsageError } from "../../src/terminal/errors.ts";
import { type FakeOptions, fakeTerminal } from "../support/terminal.ts";
import { shipped } from "./support.ts";

const COMMANDS: Readonly<Record<string, readonly string[]>> = JSON.parse(shipped("commands.json"));

function translated(line: string, options: FakeOptions = {}): string {
  const [name, ...args] = line.split(" ");
  try {
    return translate(name as OldName, args, fakeTerminal(options)).args.join(" ");
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return `refused: ${error.message}`;
  }
}

/** What the parser of ovnha says about a command line. No action runs. */
async function complaint(line: string): Promise<string | undefined> {
  const args = line.split(" ");
  const program = await createProgram({ terminal: fakeTerminal() }, args);
  let command = program;
  for (const word of args) command = command.commands.find((each) => each.name() === word) ?? command;
  if (command.commands.length === 0) command.action(() => {});
  return program.parseAsync(args, { from: "user" }).then(
    () => undefined,
    (error: Error & { exitCode?: number }) => (error.exitCode === 0 ? undefined : error.message),
  );
}

/** What each command needs to be complete. */
const NEEDS: Readonly<Record<string, string>> = {
  "ovn-backup history": "f.db T u",
  "ovn-backup inspect": "f.db",
  "ovn-backup list": "b",
  "ovn-backup rank": "f.db",
  "ovn-backup rehearse": "b",
  "ovn-backup restore": "--cluster c.json --source f.db",
  "ovn-backup rotate": "b",
  "ovn-backup take": "--into b --nb unix:nb",
  "ovn-backup verify": "b",
  "ovn-ha plan kick": "nb m1 -m m.yaml",
  "ovn-ha plan leave": "nb m1 -m m.yaml",
  "ovn-ha plan recovery": "nb -m m.yaml",
  "ovn-ha plan restart": "-m m.yaml",
  "ovn-ha plan timer": "nb 2000 -m m.yaml",
  "ovsdb-types": "f.ovsschema",
  "quorum-sim diff": "s1 s1@3.1.0",
  "quorum-sim replay": "f.yaml",
  "quorum-sim run": "s1",
  "quorum-sim show": "s1",
  "quorum-sim shrink": "s1",
};

/** Values that the old commands accepted: by the whole declaration, or by the name of its value. Default: 3. */
const VALUES: Readonly<Record<string, string>> = {
  "--accept <code...>": "SOURCE_OLD",
  "--accept <what>": "any",
  "--db <database...>": "nb sb",
  "--downs <list>": "2s,4s",
  "--format <format>": "json",
  "--format <name>": "json",
  "--html <file>": "f.html",
  "--layout <name>": "kube-ovn",
  "--mermaid <file>": "f.mmd",
  "--runner <kind>": "kubectl",
  "--svg <file>": "f.svg",
  "--trace <file>": "f.ndjson",
  "--waits <list>": "2s,healthy",
  "<duration>": "2s",
  "<duration|healthy|joined>": "joined",
  "<from=to>": "/a=/b",
  "<share>": "99%",
  "<span>": "30d",
  "<version>": "3.1.0",
};

/** The command with one flag, for each spelling of each flag. */
function usesOf(command: string): string[] {
  return (COMMANDS[command] ?? []).flatMap((declaration) => {
    const [, spellings = "", placeholder] = /^(.*?)(?: ([<[].*))?$/.exec(declaration) ?? [];
    const value = placeholder === undefined ? [] : [VALUES[declaration] ?? VALUES[placeholder] ?? "3"];
    return spellings.split(", ").map((flag) => [command, NEEDS[command] ?? [], flag, value].flat().join(" "));
  });
}

describe("all that abe56ec offered", () => {
  test.each(Object.keys(COMMANDS))("%s: each flag is translated, or refused with a replacement", async (command) => {
    const isGroup = Object.keys(COMMANDS).some((other) => other.startsWith(`${command} `));
    if (!isGroup) expect(await complaint(translated(`${command} ${NEEDS[command] ?? ""}`.trim()))).toBeUndefined();
    for (const line of usesOf(command)) {
      const now = translated(line);
      if (now.startsWith("refused: ")) expect(now, line).toMatch(/ is not supported; \S+ \S/);
      else expect(await complaint(now), `${line} => ${now}`).toBeUndefined();
    }
  });

  test("the checks find what is wrong", async () => {
    expect(await complaint("backup rotate b --keep-daily 7")).toMatch(/unknown option/);
    expect(await complaint(translated("ovn-backup rotate b --dry-run"))).toBeDefined();
    expect(translated("ovn-backup rotate b --dry-run")).not.toContain("is not supported");
  });

  test("without --execute, no flag makes a command act", () => {
    const changing = Object.keys(COMMANDS).filter((command) => COMMANDS[command]?.includes("--execute"));
    expect(changing).toHaveLength(7);
    for (const line of changing.flatMap(usesOf).filter((each) => !each.includes("--execute"))) {
      const now = translated(line, { answer: () => true });
      expect(now, line).toMatch(/^refused: | --(dry-run|help)\b/);
      expect(now, line).not.toMatch(/^(?!refused).* --yes/);
    }
  });

  test("the CronJob and the init container", async () => {
    const job = parseAllDocuments(shipped("cronjob.yaml"))[1]?.toJS().spec.jobTemplate.spec.template.spec;
    const [check] = parse(shipped("kube-ovn-check-dirs.yaml")).spec.template.spec.initContainers;
    for (const { command, args } of [...job.initContainers, ...job.containers, check]) {
      const now = translated([...command, ...args].join(" "), { environment: { OVN_NB_DB: "unix:nb" } });
      expect(await complaint(now), now).toBeUndefined();
    }
  });
});

describe("the meaning stays", () => {
  test.each([
    ["ovn-backup rotate b --keep-daily 7 --max-size 1G", "backup rotate b --keep daily=7,size=1G --dry-run"],
    ["ovn-backup rotate --execute --keep-last=2 b", "backup rotate b --keep last=2 --yes"],
    ["ovn-backup restore --cluster c --source a b --execute", "restore a b --site c --yes"],
    ["ovn-backup restore --cluster c --member m2 --db nb", "replace m2 --db nb --site c --dry-run"],
    ["ovn-backup restore --undo w", "restore --status w"],
    ["ovn-backup restore --resume w", "restore --status w"],
    ["ovn-backup restore --resume w --execute", "restore --resume w --yes"],
    ["ovn-backup restore --status w --execute", "restore --status w"],
    ["ovn-backup restore --cluster c --source a --work --yes", "restore a --site c --dry-run --work=--yes"],
    ["ovn-backup take --into b --nb unix:a --nb-file f", "backup take --nb unix:a --file f --into b"],
    ["ovn-backup check-dirs --db nb", "backup check-dirs --db nb --profile debian"],
    ["ovn-backup check-dirs --replace", "backup check-dirs --profile debian --accept new-identity"],
    ["ovn-ha plan restart --db nb m1 -m f --settle 4", "restart m1 --dry-run --db nb --site f --settle 4s"],
    ["ovn-ha plan kick nb ab12 -m f --execute --yes", "kick nb ab12 --yes --site f"],
    ["ovn-ha plan timer sb 2000 -m f", "timer sb 2000ms --dry-run --site f"],
    ["ovn-ha plan recovery sb -m f", "recover --db sb --dry-run --site f"],
    ["ovn-ha watch -n 0.5", "watch --interval 0.5s"],
    ["ovn-ha status --layout kube-ovn --runner kubectl", "status --namespace kube-system"],
    ["ovn-ha metrics --listen :9476", "metrics --listen 0.0.0.0:9476"],
    ["ovn-ha help gate", "gate --help"],
    ["quorum-sim what-if", "sim plan m1 m2 m3 --wait 10s --seeds 100"],
    ["quorum-sim run s1 --profile 3.1.0 --until 30", "sim run s1@3.1.0 --until 30s"],
    ["quorum-sim diff s1@3.1.0 s1@3.7.1,members=5", "sim run s1@3.1.0 --compare 3.7.1,members=5"],
    ["quorum-sim explore --wipes 1 --profile 3.1.0", "sim sweep --every-state wipes=1,ovs=3.1.0"],
    ["quorum-sim avail --members 3,5", "sim odds --members 3,5"],
  ])("%s", (old, now) => expect(translated(old)).toBe(now));

  test.each([
    ["ovn-backup rotate --keep-last 1 -- --yes", "write ./--yes"],
    ["ovn-backup rotate b --keep-last 1 --yes", "there is no option --yes"],
    ["ovn-backup rotate --keep-last 1 --execute", "ovn-backup rotate [options] <directory>"],
    ["ovn-backup restore --cluster c --execute", "either --source or --member"],
    ["ovn-backup restore --cluster c --source . --execute", "specify files"],
    ["ovn-backup take --into b --nb-file f", "ovnha backup take --file"],
    ["ovn-ha gate m1 -- reboot", "ovn-ha gate [options] [member]"],
    ["ovn-ha plan restart --execute --yes", "without --members"],
    ["ovn-ha plan restart --runner kubectl --execute --yes", "without --members"],
    ["ovn-ha plan restart -m f --yes", "--yes without --execute"],
    ["ovn-ha plan restart -m f --execute", "without a terminal"],
    ["ovn-ha plan kick all m1 -m f --execute --yes", "nb or sb"],
    ["ovn-ha plan recovery nb -m f --execute --yes", "ovnha recover"],
    ["quorum-sim diff s1@timer=5s s1@3.1.0", "--compare"],
  ])("%s is refused", (old, reason) => {
    expect(translated(old)).toMatch(/^refused: /);
    expect(translated(old)).toContain(reason);
  });

  test("--execute without --yes leaves the question to the operator", () => {
    expect(translated("ovn-ha plan restart -m f --execute", { answer: () => true })).toBe("restart --site f");
  });

  test("the variables come before a site file, and after the flags", () => {
    const environment = { OVN_NB_DB: "unix:nb", OVN_SB_DB: "unix:sb" };
    expect(translated("ovn-ha status --sb unix:b", { environment })).toBe("status --nb unix:nb --sb unix:b");
    expect(translated("ovn-ha status -m f", { environment })).toBe("status --site f");
  });
});
