/** In an outage, the last screen of `doctor` has the cause, the risk, the keeper's forecast and one command. */
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readSite } from "@ovnha/cluster";
import type { OutageSummary } from "@ovnha/operations";
import { realOvs, waitFor } from "@ovnha/testkit";
import { fault, startLoopback } from "@ovnha/testkit/loopback";
import { describe, expect, test } from "vitest";
import { memoryOf } from "../../../src/site/memory.ts";
import { parsed, runWith } from "../../support/terminal.ts";
import { startKeeper } from "../support.ts";

const ALL = ["m1", "m2", "m3"];

describe.skipIf(realOvs() === "skip")("the last 24 lines", { timeout: 120_000 }, () => {
  // Without a continuous backup, the keeper may not restore a site that was wiped completely.
  test.each([
    ["all wiped", "wiped", ALL, "content-lost", "will-not"],
    ["two wiped", "wiped", ["m2", "m3"], "file-missing", "will-repair"],
    ["no quorum", "dead", ["m2", "m3"], "peer-down", "will-repair"],
    ["all stopped", "dead", ALL, "no-answer", "will-repair"],
  ] as const)("%s", async (_name, how, members, cause, forecast) => {
    await using lab = await startLoopback();
    const backups = join(lab.folder, "outage-backups");
    mkdirSync(backups);
    const keeper = { may: ["start", "contain", "rebuild", "restore"] };
    writeFileSync(lab.path, JSON.stringify({ ...JSON.parse(readFileSync(lab.path, "utf8")), backups, keeper }));
    const ovnha = (environment: Record<string, string>, ...args: string[]) =>
      runWith(
        { environment: { ...environment, NO_COLOR: "1" }, isTerminal: true, variationsMax: 2 },
        ...args,
        "--site",
        lab.path,
      );
    const [withKeeper, without] = [
      { ...lab.environment },
      { ...lab.environment, XDG_STATE_HOME: join(lab.folder, "other") },
    ];
    for (const environment of [withKeeper, without]) await ovnha(environment, "doctor");
    expect((await ovnha(withKeeper, "backup", "take")).code).toBe(0);
    await using running = startKeeper(lab.path, withKeeper);
    await running.until("idle");
    await Promise.all(members.map((member) => fault(lab, how, member)));

    for (const [environment, state] of [
      [without, "none"],
      [withKeeper, forecast],
    ] as const) {
      const summary = async () =>
        parsed((await ovnha(environment, "doctor", "--json")).out)["outage"] as OutageSummary | undefined;
      const isSettled = (outage?: OutageSummary) =>
        outage?.keeper.state === state && outage.risks[0]?.code === "no-writes";
      const outage = await waitFor(() => summary().then((found) => (isSettled(found) ? found : undefined)), {
        what: state,
        deadlineMs: 45_000,
      });
      expect(outage.causes.map(({ code }) => code)).toEqual([cause]);
      expect(outage.keeper.dueMs !== undefined).toBe(state === "will-repair");
      const screen = (await ovnha(environment, "doctor")).out.trimEnd().split("\n").slice(-24).join("\n");
      expect(screen).toMatch(/^Cause .*^Risk .*^Keeper .*^What to do: /ms);
      expect(screen.match(/\bovnha \w+/g), screen).toEqual(["ovnha recover"]);
    }
  });

  test("a repair that the keeper has begun is awaited, but not if the keeper has died", async () => {
    await using lab = await startLoopback();
    const { environment } = lab;
    const doctor = async () =>
      (await runWith({ environment, variationsMax: 2 }, "doctor", "--site", lab.path)).out.trimEnd();
    await doctor();
    // Without a backup, the plan is refused, and would add its own tasks and commands.
    await Promise.all(ALL.map((member) => fault(lab, "wiped", member)));
    const memory = memoryOf(await readSite(lab.path), { environment });
    const acting = { state: "acting", text: "restore", actionsToday: 1, actionsPerDay: 6 } as const;

    await memory.recordDecision({ ...acting, atMs: Date.now() });
    const awaited = await doctor();
    expect(awaited).toMatch(/wait until the keeper has finished its repair, and then run doctor\s+again\.$/);
    expect(awaited).not.toContain("Needs manual action");

    await memory.recordDecision({ ...acting, atMs: Date.now() - 600_000 });
    const abandoned = await doctor();
    expect(abandoned).toContain("Needs manual action");
    expect(abandoned).not.toContain("wait until the keeper");
  });
});
