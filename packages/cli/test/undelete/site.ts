/** A site with a folder of backups, and what tests of `undelete` ask about it. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { rawCall, runCommand } from "@ovnha/testkit";
import { expect } from "vitest";
import type { Notice } from "../../src/report/notices.ts";
import { OvnSite } from "../monitor/ovn-site.ts";

const NB = "OVN_Northbound";

export async function startSite(members: number): Promise<OvnSite> {
  const site = await OvnSite.start(members);
  const backups = site.at("m1", "backups");
  mkdirSync(backups);
  writeFileSync(site.path, JSON.stringify({ ...JSON.parse(readFileSync(site.path, "utf8")), backups }));
  return site;
}

/** Runs commands of ovn-nbctl in one transaction. An underscore in a word that begins with `=` stands for a space. */
export function write(site: OvnSite, ...commands: readonly string[]): Promise<string> {
  const word = (text: string) => (text.startsWith("=") ? text.slice(1).replaceAll("_", " ") : text);
  return site.nbctl("--wait=sb", ...commands.flatMap((command) => ["--", ...command.split(" ").map(word)]));
}

/** Waits until the members have applied all that the leader has. */
export async function compact(site: OvnSite, names = site.names): Promise<void> {
  await write(site, "sync");
  for (const name of names) {
    await rawCall(`unix:${site.at(name, "nb.sock")}`, "transact", [NB, { op: "comment", comment: "" }]);
    await runCommand("ovs-appctl", ["-t", site.at(name, "nb.ctl"), "ovsdb-server/compact", NB]);
  }
}

/** Returns every row of Northbound but the global one, by its uuid, as a text in which references are resolved. */
export async function rowsOf(site: OvnSite): Promise<Map<string, string>> {
  const schema = JSON.parse(await runCommand("ovsdb-client", ["get-schema", `unix:${site.at("m1", "nb.sock")}`, NB]));
  const tables = Object.keys(schema.tables).filter((table) => table !== "NB_Global");
  const lists = await site.nbctl("--format=json", ...tables.flatMap((table) => ["--", "list", table]));
  const rows = new Map<string, { table: string; cells: [string, unknown][] }>();
  for (const [index, line] of lists.trim().split("\n").entries()) {
    const { headings, data } = JSON.parse(line) as { headings: string[]; data: [string[], ...unknown[]][] };
    for (const [[, uuid], ...cells] of data)
      rows.set(uuid!, { table: tables[index]!, cells: cells.map((cell, at) => [headings[at + 1]!, cell]) });
  }
  const text = (value: unknown): string => {
    if (!Array.isArray(value)) return JSON.stringify(value);
    if (value[0] === "uuid") return rowText(value[1]);
    return value[0] === "set" || value[0] === "map" ? `[${value[1].map(text).sort()}]` : `${value.map(text)}`;
  };
  const rowText = (uuid: string): string => {
    const { table, cells } = rows.get(uuid)!;
    return `${table}{${cells.map(([name, cell]) => `${name}=${text(cell)}`).filter((cell) => !cell.endsWith("=[]"))}}`;
  };
  return new Map([...rows.keys()].map((uuid) => [uuid, rowText(uuid)]));
}

export const flat = (text: string): string => text.replace(/\s+/g, " ");

export async function refused(site: OvnSite, words: string, expected: string): Promise<string> {
  const before = await rowsOf(site);
  const { code, out, err } = await site.ovnha("undelete", ...words.split(" "), "--yes");
  expect([code, flat(out + err)]).toEqual([1, expect.stringContaining(expected)]);
  expect([...(await rowsOf(site)).keys()].sort()).toEqual([...before.keys()].sort());
  return flat(out);
}

export async function undeleted(site: OvnSite, words: string): Promise<string> {
  const { code, out, err } = await site.ovnha("undelete", ...words.split(" "), "--yes");
  expect(code, out + err).toBe(0);
  return flat(out);
}

/** Runs the command that a refusal has printed. */
export const follow = (site: OvnSite, text: string): Promise<string> =>
  undeleted(site, /`ovnha undelete (\S+ \S+)/.exec(text)![1]!);

/** Returns the commands that create a port group with a port and two rules. */
export function groupCommands(name: string): string[] {
  const rule = (priority: number, action: string) => `acl-add ${name} to-lport ${priority} outport==@${name} ${action}`;
  return [`lsp-add first ${name}-port`, `pg-add ${name} ${name}-port`, rule(1, "drop"), rule(2, "allow")];
}

export async function massDeletionOf(site: OvnSite): Promise<Notice | undefined> {
  return (await site.judge("doctor")).notices.find(({ code }) => code === "mass-deletion");
}
