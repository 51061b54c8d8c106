/** `doctor` reports a mass deletion, and its command restores the rows, on a real server with ovn-northd. */
import { realOvs } from "@ovnha/testkit";
import { describe, expect, test } from "vitest";
import { groupCommands, massDeletionOf, rowsOf, startSite, write } from "./site.ts";

describe.skipIf(realOvs() === "skip")("a mass deletion", { timeout: 120_000 }, () => {
  test("is undone by the command of doctor, which keeps later writes", async () => {
    const site = await startSite(1);
    const names = Array.from({ length: 12 }, (_, number) => `g${number}`);
    await write(site, ...names.flatMap(groupCommands), "lr-add edge", "lr-route-add edge 0.0.0.0/0 192.0.2.1");
    const before = await rowsOf(site);
    await write(site, ...names.slice(0, 6).map((name) => `clear Port_Group ${name} acls`));
    for (const name of names.slice(3)) await site.nbctl("pg-del", name);
    await write(site, "lr-del edge");
    await write(site, "ls-add later");

    const notice = await massDeletionOf(site);
    expect(notice?.text).toMatch(/ACL 24 of 24, Port_Group 9 of 12, .*Logical_Router 1.*clear Port_Group g0 acls/);
    await site.follow(notice);
    const after = await rowsOf(site);
    expect([...after].filter(([uuid]) => !before.has(uuid)).map(([, row]) => row)).toEqual([
      expect.stringContaining("later"),
    ]);
    expect(new Map([...after].filter(([uuid]) => before.has(uuid)))).toEqual(before);
    expect(await massDeletionOf(site)).toBeUndefined();
  });
});
