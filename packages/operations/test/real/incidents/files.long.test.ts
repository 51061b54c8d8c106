import { copyFileSync, renameSync } from "node:fs";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { kickedBy, takenBy } from "../../recovery/sample.ts";
import { damage } from "./damage.ts";
import { type Lab, NB, SB, startLab } from "./lab.ts";

describe("incidents of files, seen before the server is started again", () => {
  let lab: Lab;

  beforeAll(async () => {
    lab = await startLab();
  }, 120_000);
  afterEach(() => lab.forget(), 120_000);
  afterAll(() => lab?.[Symbol.asyncDispose]());

  /** A member with a new file has a new id, and the same content as the others. */
  async function healed(index: number, former: string): Promise<void> {
    const plan = await lab.recovery([`[sb] replace ${lab.name(index)}`]);
    expect(takenBy(plan)).toContain(`move.${lab.name(index)}`);
    expect(kickedBy(plan)).toEqual([former]);
    await lab.recover(plan);
    expect(await lab.cluster().sid(index)).not.toBe(former);
    await lab.cluster().waitConnected();
  }

  it("D2: a record in the middle of a file is damaged; it is not started, and the member joins again", async () => {
    const [index = 0] = await lab.cluster().followers();
    const former = await lab.cluster().sid(index);
    await lab.write();
    await lab.cluster().waitConnected();
    await lab.cluster().member(index).kill("SIGTERM");
    damage(lab.cluster().file(index));
    lab.withDisks = true;
    await lab.until("peer-down");
    const { finding, verdict } = await lab.until("file-damaged");
    expect(finding).toMatchObject({ members: [lab.name(index)], severity: "critical" });
    expect(finding.remedy).toMatchObject({ isDestructive: false });
    expect(verdict.quorum).toMatchObject({ state: "yes", live: 2 });
    await healed(index, former);
  }, 120_000);

  it("D6: an old copy of a file is restored; it is not started, and the member joins again", async () => {
    const [index = 0] = await lab.cluster().followers();
    const file = lab.cluster().file(index);
    const former = await lab.cluster().sid(index);
    await lab.cluster().member(index).kill("SIGTERM");
    copyFileSync(file, `${file}.snapshot`);
    await lab.cluster().member(index).start();
    for (let number = 0; number < 5; number++) await lab.write();
    await lab.untilWell();
    await lab.cluster().member(index).kill("SIGTERM");
    renameSync(file, `${file}.newer`);
    renameSync(`${file}.snapshot`, file);
    lab.withDisks = true;
    await lab.until("peer-down");
    const { finding } = await lab.until("state-went-backwards");
    expect(finding).toMatchObject({ members: [lab.name(index)], severity: "critical" });
    expect(finding.remedy).toMatchObject({ kind: "rejoin", isDestructive: true });
    expect(finding.evidence[0]?.text).toMatch(/last entry \d+, .*had acknowledged entry \d+/);
    await healed(index, former);
  }, 120_000);

  it("D6: without a memory of what was there, the leader's match_index tells", async () => {
    const [index = 0] = await lab.cluster().followers();
    const file = lab.cluster().file(index);
    const former = await lab.cluster().sid(index);
    await lab.cluster().member(index).kill("SIGTERM");
    copyFileSync(file, `${file}.snapshot`);
    await lab.cluster().member(index).start();
    await lab.cluster().waitConnected();
    for (let number = 0; number < 5; number++) await lab.write();
    await lab.cluster().waitConnected();
    await lab.cluster().member(index).kill("SIGTERM");
    renameSync(file, `${file}.newest`);
    renameSync(`${file}.snapshot`, file);
    lab.history = { version: 1, databases: {} };
    lab.withDisks = true;
    const { finding } = await lab.until("state-went-backwards");
    expect(finding.remedy).toMatchObject({ kind: "rejoin", isDestructive: true });
    await lab.until("peer-down");
    await healed(index, former);
  }, 120_000);

  it("leaves the other database alone throughout", async () => {
    const { verdict } = await lab.judge();
    expect(verdict.databases.find(({ database }) => database === NB)).toMatchObject({ health: "ok" });
    expect(verdict.databases.find(({ database }) => database === SB)?.quorum.configured).toBe(3);
  });
});
