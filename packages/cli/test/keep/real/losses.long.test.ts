/** What a keeper saves and reports when members lose their disks, with real servers. */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { realOvs, waitFor } from "@ovnha/testkit";
import { fault, type Loopback, LoopbackServer, startLoopback, writesOn } from "@ovnha/testkit/loopback";
import { writeOf } from "@ovnha/testkit/loopback/content";
import { describe, expect, test } from "vitest";
import { runWith } from "../../support/terminal.ts";
import { startKeeper } from "../support.ts";

/** Lets a keeper see the healthy site. The next keeper starts from its saved state. */
async function install(lab: Loopback, may: readonly string[]): Promise<void> {
  const site = JSON.parse(readFileSync(lab.path, "utf8"));
  writeFileSync(lab.path, JSON.stringify({ ...site, keeper: { may, evidenceSeconds: 5 } }));
  await using keeper = startKeeper(lab.path, lab.environment);
  await keeper.until("idle");
}

describe.skipIf(realOvs() === "skip")("ovnha keep", { timeout: 400_000 }, () => {
  test("copies the last file before it is wiped too, and the command that it prints restores every write", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await install(lab, ["contain"]);
    await using keeper = startKeeper(lab.path, lab.environment);
    await keeper.until("idle");
    await fault(lab, "wiped", "m1");
    await keeper.until("rescued");
    const last = await lab.write();
    await waitFor(async () => (await writesOn(lab.server("m3"))).includes(last), { what: "the commit to reach m3" });
    await fault(lab, "wiped", "m2");
    await keeper.until("no-quorum");
    await keeper.until("rescued", 2);
    await fault(lab, "wiped", "m3");

    const findAdvice = () => /ovnha (restore .*)/.exec(keeper.events("needs-person").at(-1)?.text ?? "")?.[1];
    const command = (await waitFor(findAdvice, { what: "the advice to restore", deadlineMs: 120_000 })).split(" ");
    expect(readdirSync(command[1] ?? "").filter((name) => name.endsWith(".db.gz"))).toHaveLength(1);
    const restored = await runWith(
      { environment: lab.environment, variationsMax: 2 },
      ...command,
      "--work",
      `${lab.folder}/work`,
      "--yes",
    );
    expect(restored, JSON.stringify(restored)).toMatchObject({ code: 0 });
    expect(await writesOn(await lab.leader())).toEqual(expect.arrayContaining(lab.acknowledged.nb));
    await keeper.until("idle", 2);
  });

  test("saves the new path of a set-aside file even if it is stopped right after the repair", async () => {
    await using lab = await startLoopback({ databases: ["nb"], switches: 30 });
    await install(lab, ["contain", "rejoin"]);
    await fault(lab, "second-bootstrap", "m1");
    await lab.server("m1").transact(writeOf("nb", "stray"));
    {
      await using keeper = startKeeper(lab.path, lab.environment);
      await waitFor(() => keeper.events("done").some(({ text }) => text.includes("replace m1")), {
        what: "the repair",
        deadlineMs: 300_000,
      });
    }
    const doctor = await runWith({ environment: lab.environment }, "doctor", "--site", lab.path);
    const [, path = ""] = /keeper-set-aside: .* m1:(\S+)/.exec(doctor.out) ?? [];
    expect(readFileSync(path, "utf8")).toContain("stray");
  });

  test("says how many acknowledged rows it has set aside, and so does doctor", async () => {
    await using lab = await startLoopback({ databases: ["nb"], switches: 30 });
    await install(lab, ["contain", "rejoin"]);
    await fault(lab, "second-bootstrap", "m1");
    for (const name of ["stray_1", "stray_2"]) await lab.server("m1").transact(writeOf("nb", name));
    await using keeper = startKeeper(lab.path, lab.environment);
    await keeper.until("idle");

    const [, rows, path = ""] = /(\d+) rows .* m1:(\S+)/.exec(keeper.events("done").at(-1)?.text ?? "") ?? [];
    expect(rows).toBe("2");
    expect(readFileSync(path, "utf8")).toContain("stray_2");
    const doctor = await runWith({ environment: lab.environment }, "doctor", "--json", "--site", lab.path);
    expect(JSON.parse(doctor.out).notices).toContainEqual(
      expect.objectContaining({ code: "keeper-set-aside", text: expect.stringContaining(path) }),
    );
  });

  test("still recognizes the empty cluster if its emergency backup is the younger of the two", async () => {
    await using lab = await startLoopback({ databases: ["nb"], switches: 30 });
    await install(lab, []);
    await fault(lab, "second-bootstrap", "m1");
    await lab.server("m1").transact(writeOf("nb", "stray_1"));
    await using keeper = startKeeper(lab.path, lab.environment);
    await keeper.until("rescued");
    for (const member of ["m2", "m3"]) await fault(lab, "wiped", member);

    const operator = { environment: lab.environment, variationsMax: 2 };
    const recovered = await runWith(operator, "recover", "--yes", "--site", lab.path);
    expect(recovered, JSON.stringify(recovered)).toMatchObject({ code: 0 });
    expect(await writesOn(await lab.leader())).toEqual(expect.arrayContaining(lab.acknowledged.nb));
  });

  test("does not rebuild while a member that the site file lacks has newer data", async () => {
    await using lab = await startLoopback({ databases: ["nb"] });
    await install(lab, ["rebuild"]);
    await fault(lab, "dead", "m3");
    await lab.write();
    await new LoopbackServer(lab.addHost(), "nb", lab.server("m1").host).join();
    await lab.write();
    for (const member of ["m1", "m2"]) await fault(lab, "wiped", member);
    await lab.server("m3").service("start");
    const isConnected = async () => /<-(?!0000)\w{4}/.test(await lab.server("m3").status());
    await waitFor(isConnected, { what: "the new member to connect to m3" });

    await using keeper = startKeeper(lab.path, lab.environment);
    await keeper.until("needs-person");
    expect(keeper.events("needs-person")).toMatchObject([{ code: "no-unknown-server" }]);
    expect(keeper.events("acting")).toEqual([]);
    const plan = await runWith({ variationsMax: 2 }, "recover", "--dry-run", "--json", "--site", lab.path);
    expect(plan.out).toMatch(/any newer writes on server \w{4}/);
  });
});
