/** A real Southbound relay is listed in the site file, and is stopped when two members lose their disks. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { discoverSite, parseSite } from "@ovnha/cluster/internal";
import { Keeper } from "@ovnha/operations";
import { realOvs, serverRow, startStandalone, waitFor } from "@ovnha/testkit";
import { fault, type Loopback, ovnha, startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";

const SB = "OVN_Southbound";

async function succeed(lab: Loopback, ...args: readonly string[]): Promise<void> {
  const { code, output } = await ovnha(lab, args);
  expect(code, output).toBe(0);
}

async function wipeTwo(lab: Loopback): Promise<void> {
  for (const member of ["m2", "m3"]) await fault(lab, "wiped", member);
}

const REBUILDS: Record<string, (lab: Loopback) => Promise<void>> = {
  async recover(lab) {
    await wipeTwo(lab);
    await succeed(lab, "recover", "--yes");
  },
  async restore(lab) {
    const into = join(lab.folder, "backups");
    await succeed(lab, "backup", "take", "--into", into);
    await wipeTwo(lab);
    await fault(lab, "dead", "m1");
    const files = readdirSync(into).filter((name) => name.endsWith(".db"));
    await succeed(lab, "restore", ...files.map((name) => join(into, name)), "--yes");
  },
  async keeper(lab) {
    const site = { ...lab.site, keeper: { may: ["rebuild"] as const, evidenceSeconds: 2 } };
    const decisions: string[] = [];
    const keeper = new Keeper({
      workFolder: lab.folder,
      stateFolder: join(lab.folder, "state"),
      onDecision: ({ text }) => void decisions.push(text),
    });
    for (let round = 0; round < 3; round++) await keeper.round(site);
    await wipeTwo(lab);
    const result = await waitFor(() => keeper.round(site), { what: "an action", deadlineMs: 120_000 }).catch(() => {});
    expect(result, decisions.at(-1)).toMatchObject({ outcome: "done" });
  },
};

describe.skipIf(realOvs() === "skip").each([true, false])("a stopped relay, marked: %s", (isMarked) => {
  test.each(Object.entries(REBUILDS))("does not block %s", { timeout: 400_000 }, async (_, rebuild) => {
    await using lab = await startLoopback();
    const remotes = lab.servers("sb").map(({ remote }) => remote);
    await using relay = await startStandalone({ relayOf: { database: SB, remotes: remotes.join(",") } });
    const connected = () => waitFor(async () => (await serverRow(relay.unix, SB))?.connected, { what: "the relay" });
    await connected();
    const control = join(relay.dir, "ctl");
    expect(parseSite((await discoverSite({ control })).text, "init").members[0]?.relays).toEqual(["sb"]);

    const site = JSON.parse(readFileSync(lab.path, "utf8"));
    const sb = { remote: relay.remote, control, file: join(relay.dir, "sb.db"), ...(isMarked && { relay: true }) };
    site.members.push({ name: "relay", nb: false, sb, northd: false });
    writeFileSync(lab.path, JSON.stringify(site));
    await relay.kill();
    if (isMarked) expect((await ovnha(lab, ["doctor"])).output).toContain("relay-disconnected");

    await rebuild(lab);
    for (const key of lab.keys) await lab.writeToAll(key);
    await relay.start();
    await connected();
  });
});

test.skipIf(realOvs() === "skip")(
  "a recovery tells a relay that has reconnected from one that only claims so",
  { timeout: 400_000 },
  async () => {
    await using lab = await startLoopback();
    const remotes = lab.servers("sb").map(({ remote }) => remote);
    await using good = await startStandalone({ relayOf: { database: SB, remotes: remotes.join(",") } });
    await using middle = await startStandalone({ relayOf: { database: SB, remotes: remotes.join(",") } });
    await using cutOff = await startStandalone({ relayOf: { database: SB, remotes: middle.remote } });
    for (const relay of [good, cutOff])
      await waitFor(async () => (await serverRow(relay.unix, SB))?.connected, { what: "the relay" });
    const site = JSON.parse(readFileSync(lab.path, "utf8"));
    const withRelays = (addresses: Record<string, string | undefined>) => {
      const relays = Object.entries(addresses).map(([name, remote]) => ({
        name,
        nb: false,
        sb: { relay: true, remote },
      }));
      writeFileSync(lab.path, JSON.stringify({ ...site, members: [...site.members, ...relays] }));
    };

    withRelays(Object.fromEntries(remotes.map((remote, index) => [`mistaken${index}`, remote])));
    expect(await ovnha(lab, ["doctor"])).toMatchObject({ code: 1, output: expect.stringContaining("a relay's entry") });

    withRelays({ good: good.remote, "cut-off": cutOff.remote });
    await fault(lab, "dead", "m3");
    await middle.kill();
    const { code, output } = await ovnha(lab, ["recover", "--yes"]);
    expect([code, /^relays: (.*?) not/m.exec(output)?.[1]], output).toEqual([0, "cut-off"]);
    expect(await serverRow(cutOff.unix, SB)).toMatchObject({ model: "relay" });
  },
);
