/** What `undelete` refuses, on a real server with ovn-northd. A refusal writes nothing. */
import { readFileSync, writeFileSync } from "node:fs";
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import type { OvnSite } from "../monitor/ovn-site.ts";
import { runWith } from "../support/terminal.ts";
import { compact, rowsOf, startSite, write } from "./site.ts";

const flat = (text: string) => text.replace(/\s+/g, " ");

async function refused(site: OvnSite, words: string, expected: string): Promise<string> {
  const before = await rowsOf(site);
  const { code, out, err } = await site.ovnha("undelete", ...words.split(" "), "--yes");
  expect([code, flat(out + err)]).toEqual([1, expect.stringContaining(expected)]);
  expect([...(await rowsOf(site)).keys()].sort()).toEqual([...before.keys()].sort());
  return flat(out);
}

async function undeleted(site: OvnSite, words: string): Promise<string> {
  const { code, out, err } = await site.ovnha("undelete", ...words.split(" "), "--yes");
  expect(code, out + err).toBe(0);
  return flat(out);
}

/** Runs the command that a refusal has printed. */
const follow = (site: OvnSite, text: string) => undeleted(site, /`ovnha undelete (\S+ \S+)/.exec(text)![1]!);

describe.skipIf(realOvs() === "skip")("undelete", { timeout: 60_000 }, () => {
  test("says when and by what a row was deleted, and refuses a name that is taken or ambiguous", async () => {
    const site = await startSite(1);
    await write(site, "lr-add edge", "lrp-add edge uplink 02:00:00:00:00:01 10.0.0.1/24");
    const uuid = (await site.nbctl("get", "Logical_Router", "edge", "_uuid")).trim();
    await refused(site, "Logical_Router edge", "EXISTS");
    await write(site, "lr-del edge");
    await write(site, "lr-add edge");
    expect(await refused(site, "Logical_Router edge", "NAME_TAKEN")).toMatch(
      /deleted at 20.* by ovn-nbctl.*lr-del edge/,
    );
    await write(site, "lr-del edge", "lsp-add first uplink");
    await refused(site, "Logical_Router edge", `AMBIGUOUS: 2 deleted rows`);
    await refused(site, `Logical_Router ${uuid.slice(0, 8)}`, "Logical_Switch_Port uplink");
    await write(site, "lsp-del uplink");
    expect(await site.ovnha("undelete", "Logical_Router", uuid, "--dry-run")).toMatchObject({ code: 0 });
    expect(await undeleted(site, `Logical_Router ${uuid}`)).toContain("2 rows written");
    expect((await site.nbctl("get", "Logical_Router", "edge", "_uuid")).trim()).toBe(uuid);
    await refused(
      site,
      "Logical_Router egde",
      "NOT_FOUND: no deleted Logical_Router egde is in the log of m1 (from 20",
    );
    const misspelled = await site.ovnha("undelete", "Logical_Ruter", "edge");
    expect([misspelled.code, misspelled.err]).toEqual([64, expect.stringContaining("did you mean Logical_Router?")]);
  });

  test("names a missing target or parent, and its command works", async () => {
    const site = await startSite(1);
    await write(
      site,
      "lb-add lb 10.0.0.1:80 10.0.1.1:80",
      "ls-add sw",
      "ls-lb-add sw lb",
      "lsp-add sw vm",
      "pg-add pg vm",
    );
    for (const command of ["lsp-del vm", "ls-del sw", "lb-del lb", "pg-del pg"]) await write(site, command);
    await refused(site, "Logical_Switch_Port vm --accept missing-target", "cannot exist without Logical_Switch sw");
    await follow(site, await refused(site, "Logical_Switch sw", "Load_Balancer lb in load_balancer, which is gone"));
    await undeleted(site, "Logical_Switch sw");
    expect(await undeleted(site, "Logical_Switch_Port vm")).toContain(
      "Port_Group pg referred to Logical_Switch_Port vm",
    );
    expect(await site.nbctl("ls-lb-list", "sw", "--", "lsp-get-ls", "vm")).toMatch(/10.0.0.1:80.*\(sw\)/s);
    for (const command of ["ls-del sw", "lb-del lb"]) await write(site, command);
    await undeleted(site, "Logical_Switch sw --accept missing-target");
    expect(await site.nbctl("ls-lb-list", "sw")).toBe("");
  });

  test("takes no address, child or reference from a later write", async () => {
    const site = await startSite(1);
    const port = (on: string, name: string, mac: number) => [
      `lsp-add ${on} ${name}`,
      `lsp-set-addresses ${name} =02:00:00:00:00:0${mac}_10.0.0.5`,
    ];
    await write(site, "ls-add sw", ...port("sw", "old", 1), "lsp-add sw mover");
    await write(site, "lsp-del old");
    await write(site, ...port("sw", "new", 2), ...port("first", "tenant", 3));
    const text = await refused(
      site,
      "Logical_Switch_Port old",
      "ADDRESS_TAKEN: Logical_Switch_Port new now has 10.0.0.5",
    );
    expect(text).not.toContain("tenant");
    await undeleted(site, "Logical_Switch_Port old --accept address-taken");

    const mover = (await site.nbctl("get", "Logical_Switch_Port", "mover", "_uuid")).trim();
    await write(site, `add Logical_Switch first ports ${mover}`, "ls-del sw");
    expect(await undeleted(site, "Logical_Switch sw")).toContain("mover has moved");
    expect(await site.nbctl("lsp-list", "sw")).not.toContain("mover");

    const options = async (cidr: string) => (await site.nbctl("create", "DHCP_Options", `cidr=${cidr}`)).trim();
    const [earlier, later] = [await options("10.0.0.0/24"), await options("10.0.1.0/24")];
    await write(site, `lsp-set-dhcpv4-options old ${earlier}`, `lsp-set-dhcpv4-options new ${earlier}`);
    await write(site, `dhcp-options-del ${earlier}`);
    await write(site, `lsp-set-dhcpv4-options new ${later}`);
    expect(await undeleted(site, `DHCP_Options ${earlier}`)).toContain("new keeps its newer dhcpv4_options");
    const now = await site.nbctl("lsp-get-dhcpv4-options", "old", "--", "lsp-get-dhcpv4-options", "new");
    expect(now).toMatch(new RegExp(`${earlier}.*\\n${later}`));
  });

  test.each([["ls-add sw"], ["lb-del lb"], ["pg-del pg"]])(
    "writes nothing after %s during its question",
    async (command) => {
      const site = await startSite(1);
      await write(
        site,
        "lb-add lb 10.0.0.1:80 10.0.1.1:80",
        "ls-add sw",
        "ls-lb-add sw lb",
        "lsp-add sw vm",
        "pg-add pg vm",
      );
      await write(site, "ls-del sw");
      const answer = () => write(site, command).then(() => true);
      const { code, err } = await runWith({ answer }, "undelete", "Logical_Switch", "sw", "--site", site.path);
      expect([code, flat(err)]).toEqual([1, expect.stringContaining("nothing was written: a row has changed")]);
      expect(await site.nbctl("list", "Logical_Switch_Port")).toBe("");
    },
  );

  test("names a damaged backup that it passes over, and searches the files that are given", async () => {
    const site = await startSite(1);
    const take = async () =>
      JSON.parse((await site.ovnha("backup", "take", "--db", "nb", "--json")).out).backups[0].path;
    await write(site, "lr-add edge");
    const [older, newer] = [await take(), await take()];
    writeFileSync(newer, readFileSync(newer, "utf8").replace('"edge"', '"edgy"'));
    await write(site, "lr-del edge");
    await compact(site);
    await refused(site, `Logical_Router edge --from ${newer}`, "was not searched: it is damaged");
    const text = await undeleted(site, "Logical_Router edge");
    for (const part of [`${newer} was not searched`, `Its last state is in ${older}`]) expect(text).toContain(part);
  });
});
