import { existsSync, renameSync } from "node:fs";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { guardsOf, kickedBy } from "../../recovery/sample.ts";
import { renderPlan } from "../../../src/index.ts";
import { type Lab, NB, SB, startLab } from "./lab.ts";

const DATABASES = [NB, SB] as const;
const BOTH = { databases: ["nb", "sb"] } as const;

describe("a member whose folder is empty after a reboot, in both databases", () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await startLab();
  }, 120_000);
  afterEach(() => lab.forget(), 120_000);
  afterAll(() => lab?.[Symbol.asyncDispose]());

  /** The machine goes down without a word, and its folder is empty when it comes back. Gives its former ids. */
  async function wipe(index: number): Promise<Record<string, string>> {
    const former: Record<string, string> = {};
    for (const database of DATABASES) {
      const cluster = lab.cluster(database);
      former[database] = await cluster.sid(index);
      await cluster.member(index).kill("SIGKILL");
      renameSync(cluster.file(index), `${cluster.file(index)}.wiped-${former[database]}`);
    }
    return former;
  }

  async function isBack(index: number, former: Readonly<Record<string, string>>): Promise<void> {
    await lab.untilWell();
    for (const database of DATABASES) {
      expect(await lab.cluster(database).sid(index)).not.toBe(former[database]);
      expect((await lab.judge()).verdict.databases.map(({ quorum }) => quorum.configured)).toEqual([3, 3]);
    }
  }

  it("with the two others alive: its id is removed, and it joins again", async () => {
    const [index = 0] = await lab.cluster().followers();
    const name = lab.name(index);
    const former = await wipe(index);
    for (const database of DATABASES) {
      const { finding } = await lab.until("peer-down", database);
      expect(finding).toMatchObject({ members: [name], remedy: { kind: "start", isDestructive: false } });
      expect(finding.remedy.text).toContain("file is lost");
    }
    const plan = await lab.recovery([`[nb, sb] replace ${name}`], BOTH);
    expect(kickedBy(plan)).toEqual([former[NB], former[SB]]);
    await lab.recover(plan);
    await isBack(index, former);
    expect(await lab.recovery([], BOTH)).toMatchObject({ isDone: true });
  }, 120_000);

  it("with a second one down at the same time: that one is started, then the wiped one joins again", async () => {
    const survivor = await lab.cluster().waitForLeader();
    const [down = 0, wiped = 0] = await lab.cluster().followers();
    await lab.write(SB);
    await lab.write(NB);
    for (const database of DATABASES) await lab.cluster(database).waitConnected();
    const sids = await Promise.all(DATABASES.map((database) => lab.cluster(database).sid(down)));
    for (const database of DATABASES) await lab.cluster(database).member(down).kill("SIGKILL");
    const former = await wipe(wiped);
    // There is no history: the tool runs for the first time when it is too late.
    lab.history = { version: 1, databases: {} };
    for (const database of DATABASES) {
      const { verdict } = await lab.until("no-quorum", database);
      expect(verdict).toMatchObject({
        health: "critical",
        quorum: { state: "no", configured: 3, needed: 2, live: 1 },
      });
    }
    const plan = await lab.recovery([`[nb, sb] start ${lab.name(down)}; replace ${lab.name(wiped)}`], BOTH);
    expect(kickedBy(plan)).toEqual([former[NB], former[SB]]);
    expect(guardsOf(plan, "remove.sb")).toContainEqual({ type: "one-leader", database: SB });
    await lab.recover(plan);
    expect(await Promise.all(DATABASES.map((database) => lab.cluster(database).sid(down)))).toEqual(sids);
    expect(lab.cluster().member(survivor).isRunning).toBe(true);
    await isBack(wiped, former);
  }, 120_000);

  it("where no server can be started from here: the plan says what to do by hand, and nothing is done instead", async () => {
    const [index = 0] = await lab.cluster().followers();
    const name = lab.name(index);
    const former = await wipe(index);
    await lab.until("peer-down", SB);
    const plan = await lab.recovery([`[sb] replace ${name}`], { site: lab.siteWith(() => []) });
    expect(plan.blockers).toMatchObject([{ code: "NO_COMMANDS" }]);
    const text = renderPlan(plan);
    expect(text).toContain(`cluster/kick ${SB} ${former[SB]}`);
    expect(text).toContain(`manual step: on ${name}, start the server with database file ${lab.cluster().file(index)}`);
    await expect(lab.recover(plan)).rejects.toMatchObject({ code: "REFUSED" });
    expect(existsSync(lab.cluster().file(index))).toBe(false);
    await lab.recover(await lab.recovery([`[nb, sb] replace ${name}`], BOTH));
    await isBack(index, former);
  }, 120_000);
});
