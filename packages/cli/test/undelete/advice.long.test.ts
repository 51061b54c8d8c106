/** If a mass deletion explains the missing rows, the advice leads to `undelete`, and from there to a healthy site. */
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import type { OvnSite } from "../monitor/ovn-site.ts";
import { numbers } from "./mass.ts";
import { flat, rowsOf, startSite, write } from "./site.ts";

const GROUPS = numbers(20).map((number) => `g${number}`);
const doctor = (site: OvnSite, ...more: string[]) => site.ovnha("doctor", "--samples", "1", ...more);

/** Returns a site with a good backup, of which a client has then deleted the port groups and `more`. */
async function afterDeletion(members: number, ...more: string[]) {
  const site = await startSite(members);
  const ports = numbers(100).map((number) => `lsp-add pods p${number}`);
  await write(site, "ls-add pods", ...ports, ...GROUPS.map((name) => `pg-add ${name}`));
  expect((await site.ovnha("backup", "take")).code).toBe(0);
  const before = await rowsOf(site);
  await write(site, ...GROUPS.map((name) => `pg-del ${name}`), ...more);
  await write(site, "ls-add later");
  return { site, before };
}

async function followLastLines(site: OvnSite, before: ReadonlyMap<string, string>): Promise<void> {
  const { out } = await doctor(site);
  const end = out.slice(out.indexOf("\nCause"));
  expect(flat(end)).toMatch(/^ Cause Many Northbound rows were deleted.*What to do: .*first stop the client/);
  expect(out).not.toContain("--keep");
  const command = end.trimEnd().split("\n").at(-1)!.trim();
  expect(command).toMatch(/^ovnha undelete --since /);
  const { nextStep } = JSON.parse((await doctor(site, "--json")).out);
  expect(nextStep.undelete.command).toBe(command);
  await site.follow(nextStep.undelete);
  const after = await rowsOf(site);
  expect([[...before.keys()].filter((uuid) => !after.has(uuid)), after.size]).toEqual([[], before.size + 1]);
}

describe.skipIf(realOvs() === "skip")("the advice after a mass deletion", { timeout: 240_000 }, () => {
  test("most rows are gone, and a Southbound server is down", async () => {
    const { site, before } = await afterDeletion(3, "ls-del pods");
    await site.stop("m2 sb");
    const question = flat((await site.ovnha("recover", "--dry-run")).out);
    expect(question).toMatch(/`ovnha undelete`.*keeps all later writes.*ovnha doctor.*1\. Keep A/);
    expect(question).toMatch(/such as: Logical_Switch pods, .*Port_Group g0/);
    await followLastLines(site, before);
    expect((await doctor(site)).out).toMatch(/start m2\n {2}ovnha recover/);
  });

  test("some rows are gone, and a backup has failed for that reason", async () => {
    const { site, before } = await afterDeletion(1);
    expect((await site.ovnha("backup", "take")).code).not.toBe(0);
    await followLastLines(site, before);
    expect(flat((await doctor(site)).out)).toContain("If the rows are back, run `ovnha backup take");
    expect((await site.ovnha("backup", "take")).code).toBe(0);
    expect((await site.judge("doctor")).notices.filter(({ severity }) => severity !== "info")).toEqual([]);
  });

  test("a backup has recorded the loss, which outlasts the return of the rows", async () => {
    const { site, before } = await afterDeletion(1, "ls-del pods");
    expect((await site.ovnha("backup", "take")).code).not.toBe(0);
    await followLastLines(site, before);
    expect(flat((await doctor(site)).out)).toContain("the rows are back, run `ovnha accept");
    expect((await site.ovnha("recover", "--dry-run")).out).not.toContain("ovnha doctor");
    expect((await site.ovnha("accept", "--yes")).code).toBe(0);
    expect((await site.judge("doctor")).notices.filter(({ severity }) => severity !== "info")).toEqual([]);
  });

  test("the saved state shows the loss, and there is no backup", async () => {
    const site = await startSite(3);
    await write(site, "ls-add pods", ...numbers(400).map((number) => `lsp-add pods p${number}`));
    await doctor(site);
    const before = await rowsOf(site);
    await write(site, "ls-del pods");
    await write(site, "ls-add later");
    expect((await doctor(site)).out).toContain("content-lost");
    await followLastLines(site, before);
    expect((await doctor(site)).out).not.toContain("content-lost");
  });

  test("Southbound is down", async () => {
    const { site, before } = await afterDeletion(1, "ls-del pods");
    await site.stop("m1 sb");
    await followLastLines(site, before);
  });
});
