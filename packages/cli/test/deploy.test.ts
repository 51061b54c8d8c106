/** The examples for cron, systemd and Kubernetes: they parse, and every command in them exists. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseSite } from "@ovnha/cluster";
import { describe, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { createProgram } from "../src/program.ts";
import { fakeTerminal } from "./support/terminal.ts";

const folder = fileURLToPath(new URL("../deploy/", import.meta.url));
const text = (name: string): string => readFileSync(join(folder, name), "utf8");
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

/** Every `ovnha …` of a line of shell. */
function commandLines(line: string): string[][] {
  return line
    .split(/&&|;|\|/)
    .map((part) => part.trim().split(/\s+/))
    .filter(([command]) => command?.endsWith("ovnha") === true)
    .map(([_command, ...args]) => args);
}

async function check(lines: readonly (readonly string[])[]): Promise<void> {
  for (const args of lines) expect({ args, complaint: await complaint(args) }).toEqual({ args, complaint: undefined });
}

type Container = {
  readonly command: string[];
  readonly args: string[];
  readonly env?: { name: string }[];
  readonly volumeMounts: { name: string }[];
};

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

  const services = readdirSync(folder).filter((name) => name.endsWith(".service"));
  test.each(services)("%s: commands that exist", async (name) => {
    const lines = text(name).split("\n");
    const starts = lines.filter((line) => line.startsWith("ExecStart=")).map((line) => line.slice("ExecStart=".length));
    expect(starts.length).toBeGreaterThan(0);
    for (const start of starts) expect(start).toMatch(/^\/usr\/local\/bin\/ovnha /);
    await check(starts.flatMap(commandLines));
    for (const line of lines.filter((each) => each !== "" && !each.startsWith("#")))
      expect(line).toMatch(/^(\[\w+\]|\w+=.*)$/);
  });

  test.each(readdirSync(folder).filter((name) => name.endsWith(".timer")))("%s belongs to a service", (name) => {
    expect(text(name)).toMatch(/^OnCalendar=\S/m);
    expect(services).toContain(name.replace(".timer", ".service"));
  });

  test("systemd accepts the units", ({ skip }) => {
    if (spawnSync("systemd-analyze", ["--version"]).status !== 0) skip("systemd-analyze is not installed");
    const copies = mkdtempSync(join(tmpdir(), "ovnha-units-"));
    // It looks for the program, which is not installed here.
    for (const name of readdirSync(folder).filter((each) => /\.(service|timer)$/.test(each)))
      writeFileSync(join(copies, name), text(name).replaceAll("/usr/local/bin/ovnha", "/bin/true"));
    for (const name of readdirSync(copies)) {
      const { stderr } = spawnSync("systemd-analyze", ["verify", "--man=no", join(copies, name)], { encoding: "utf8" });
      expect(stderr.split("\n").filter((line) => line.includes(name.replace(/\..*/, "")))).toEqual([]);
    }
  });

  test("Kubernetes: a claim, and a job that rotates only after a backup, with commands that exist", async () => {
    const documents = parseAllDocuments(text("cronjob.yaml"));
    expect(documents.flatMap((document) => ("errors" in document ? document.errors : []))).toEqual([]);
    // biome-ignore lint/suspicious/noExplicitAny: a document of Kubernetes
    const [claim, job] = documents.map((document) => (document as { toJS(): any }).toJS());
    expect([claim.kind, job.apiVersion, job.kind]).toEqual(["PersistentVolumeClaim", "batch/v1", "CronJob"]);
    expect(job.spec.schedule).toMatch(/^\d+ \d+ \* \* \*$/);
    const pod = job.spec.jobTemplate.spec.template.spec;
    const containers = [...pod.initContainers, ...pod.containers] as Container[];
    expect(containers.map(({ args }) => args[1])).toEqual(["take", "rotate"]);
    for (const { command, args, volumeMounts } of containers) {
      expect(command).toEqual(["ovnha"]);
      expect(args.every((arg) => typeof arg === "string")).toBe(true);
      const volumes = (pod.volumes as { name: string }[]).map(({ name }) => name);
      expect(volumes).toEqual(expect.arrayContaining(volumeMounts.map(({ name }) => name)));
    }
    await check(containers.map(({ args }) => args));
    expect(containers[0]?.env?.map(({ name }) => name)).toEqual(["OVN_NB_DB", "OVN_SB_DB"]);
    expect(pod.volumes[0].persistentVolumeClaim.claimName).toBe(claim.metadata.name);
    const patch = parseAllDocuments(text("kube-ovn-check-dirs.yaml"))[0] as { toJS(): typeof job };
    await check([patch.toJS().spec.template.spec.initContainers[0].args]);
  });
});
