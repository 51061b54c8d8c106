/** The examples for cron, systemd and Kubernetes: they parse, and every command in them exists. */
import { spawnSync } from "node:child_process";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { removeFolder, temporaryFolder } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { createProgram } from "../src/program.ts";
import { commandLines, DEPLOY, linesOf, MANIFESTS, PATCH, podsOf, SERVICES, text } from "./deploy/files.ts";
import { fakeTerminal } from "./support/terminal.ts";

const nothing = (): void => {};

/** What is wrong with a command line, without running it. */
async function complaint(args: readonly string[]): Promise<string | undefined> {
  const program = await createProgram({ terminal: fakeTerminal() }, args);
  let command = program;
  for (const word of args) command = command.commands.find((each) => each.name() === word) ?? command;
  if (command.commands.length > 0) return `${args.join(" ")} names no command`;
  command.action(nothing);
  try {
    await program.parseAsync([...args], { from: "user" });
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

async function check(lines: readonly (readonly string[])[]): Promise<void> {
  for (const args of lines) expect({ args, complaint: await complaint(args) }).toEqual({ args, complaint: undefined });
}

describe("examples of deployment", () => {
  test("the check finds what is wrong", async () => {
    expect(await complaint(["backup", "rotate", "/backup", "--keep", "daily=7"])).toBeUndefined();
    expect(await complaint(["backup", "rotate", "/backup", "--keep-daily", "7"])).toMatch(/unknown option/);
    expect(await complaint(["backup", "rotate", "--keep", "daily=seven"])).toMatch(/whole number/);
    expect(await complaint(["file", "inspect"])).toMatch(/missing required argument/);
    expect(await complaint(["back-up"])).toMatch(/names no command/);
  });

  test.each(["site-debian.yaml", "site-kube-ovn.yaml"])("%s is a site file", (name) => {
    const { members } = parseSite(text(name), name);
    expect(members.map(({ addresses }) => Object.keys(addresses))).toEqual([
      ["nb", "sb"],
      ["nb", "sb"],
      ["nb", "sb"],
    ]);
  });

  test("cron: one line with five fields, a user and commands that exist", async () => {
    const lines = text("ovnha-backup.cron")
      .split("\n")
      .filter((line) => line !== "" && !line.startsWith("#") && !/^\w+=/.test(line));
    expect(lines).toHaveLength(1);
    const [, minute, hour, user, command = ""] = /^(\d+) (\d+) \* \* \* (\w+) (.*)$/.exec(lines[0] ?? "") ?? [];
    expect([Number(minute) < 60, Number(hour) < 24, user]).toEqual([true, true, "root"]);
    // A % ends the command of a cron job.
    expect(command).not.toContain("%");
    expect(commandLines(command).map(([, name]) => name)).toEqual(["take", "rotate"]);
    await check(commandLines(command));
  });

  test("cron: a weekly drill that does not ask", async () => {
    const [, command = ""] = /^\d+ \d+ \* \* \d root ([^>%]*)>>[^%]*$/m.exec(text("ovnha-drill.cron")) ?? [];
    expect(commandLines(command)).toEqual([["drill", "--yes"]]);
    await check(commandLines(command));
  });

  test.each(SERVICES)("%s: commands that exist", async (name) => {
    const lines = text(name)
      // The shell script around a disk guard is tested in deploy/guard-unit.test.ts.
      .replace(/\/bin\/sh -c (.*\\\n)+ +/, "")
      .split("\n");
    const starts = lines.filter((line) => line.startsWith("ExecStart=")).map((line) => line.slice("ExecStart=".length));
    expect(starts.length).toBeGreaterThan(0);
    for (const start of starts) expect(start).toMatch(/^\/usr\/local\/bin\/ovnha /);
    await check(starts.flatMap(commandLines));
    for (const line of lines.filter((each) => each !== "" && !each.startsWith("#")))
      expect(line).toMatch(/^(\[\w+\]|\w+=.*)$/);
  });

  test("a unit that the servers require cannot stop them, and does not keep them off when the program is gone", () => {
    const required = SERVICES.map(text).filter((unit) => /^RequiredBy=/m.test(unit));
    expect(required).toHaveLength(2);
    for (const line of [
      "RefuseManualStop=true",
      "StartLimitIntervalSec=0",
      "ConditionFileIsExecutable=/usr/local/bin/ovnha",
      "OOMPolicy=continue",
    ])
      for (const unit of required) expect(unit.split("\n")).toContain(line);
  });

  test.each(readdirSync(DEPLOY).filter((name) => name.endsWith(".timer")))("%s belongs to a service", (name) => {
    expect(text(name)).toMatch(/^OnCalendar=\S/m);
    expect(SERVICES).toContain(name.replace(".timer", ".service"));
  });

  test("systemd accepts the units", ({ skip, onTestFinished }) => {
    if (spawnSync("systemd-analyze", ["--version"]).status !== 0) skip("systemd-analyze is not installed");
    const copies = temporaryFolder();
    onTestFinished(() => removeFolder(copies));
    // It looks for the program, which is not installed here.
    for (const name of readdirSync(DEPLOY).filter((each) => /\.(service|timer)$/.test(each)))
      writeFileSync(join(copies, name), text(name).replaceAll("/usr/local/bin/ovnha", "/bin/true"));
    const units = readdirSync(copies).map((name) => join(copies, name));
    const { stderr } = spawnSync("systemd-analyze", ["verify", "--man=no", ...units], { encoding: "utf8" });
    expect(stderr.split("\n").filter((line) => line.includes("ovnha-"))).toEqual([]);
  });

  test("Kubernetes: commands that exist, and a rotation only after a backup", async () => {
    await check([...MANIFESTS, PATCH].flatMap(linesOf));
    const [{ initContainers = [], containers = [] } = {}] = podsOf("backup.yaml");
    expect([initContainers, containers].map((list) => list.map(({ args }) => args?.[1]))).toEqual([
      ["take"],
      ["rotate"],
    ]);
  });

  test("the installation guide and the deployment reference name commands, files and units that exist", async () => {
    const guide = text("../../../docs/operate/install.md") + text("README.md");
    const lines = [...guide.matchAll(/^ *```sh\n(.*?)^ *```/gms)].flatMap(([, block = ""]) => block.split("\n"));
    expect(lines.flatMap(commandLines).map(([name]) => name)).toEqual([
      "init",
      "protect",
      "protect",
      "protect",
      "recover",
      "accept",
      "protect",
      "backup",
      "backup",
      "init",
    ]);
    await check(lines.flatMap(commandLines));
    const files = [...guide.matchAll(/deploy\/([\w/.@-]+\w)/g)].map(([, name = ""]) => name);
    const units = lines
      .filter((line) => line.startsWith("systemctl"))
      .flatMap((line) => line.match(/ovnha-[^\s@]+@?/g) ?? []);
    const named = [...files, ...units.map((unit) => (unit.includes(".") ? unit : `${unit}.service`))];
    expect(new Set(named.filter((name) => !existsSync(join(DEPLOY, name))))).toEqual(new Set(["kubernetes/site.yaml"]));
  });
});
