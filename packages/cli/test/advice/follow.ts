/** Does what an operator does: reads `ovnha doctor`, copies the command that it recommends, and runs it. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { readSite } from "@ovnha/cluster";
import { examine, SiteMemory, stateFolder } from "@ovnha/operations";
import { parseHistory } from "@ovnha/operations/internal";
import { realOvs, waitFor } from "@ovnha/testkit";
import { type Loopback, startLoopback } from "@ovnha/testkit/loopback";
import { writesOn } from "@ovnha/testkit/loopback/content";
import { describe, expect, it } from "vitest";
import { parsed, type Ran, runWith, watchUntil } from "../support/terminal.ts";
import { type Scene, SCENES } from "./scenes.ts";
import { PROOFS } from "./table.ts";

const DEADLINE_MS = 45_000;
/** A finding with the lines under it. */
const FINDING = /^ {2}(?:critical|warning|info) .*\n(?: {4}.*\n)*/gm;

/** Defines one test for each scene of a part. */
export function followAdvice(part: Scene["part"]): void {
  const scenes = Object.entries<Scene>(SCENES).filter(([, scene]) => scene.part === part);
  describe.skipIf(realOvs() === "skip")("the printed advice repairs the cluster", { timeout: 240_000 }, () => {
    it.concurrent.each(scenes)("when %s", async (name, scene) => {
      await using lab = await startLoopback(scene.hasBoth ? {} : { databases: ["nb"] });
      const codes = Object.entries(PROOFS).filter(([, proof]) => "scene" in proof && proof.scene === name);
      await follow(
        lab,
        scene,
        codes.map(([code]) => code),
      );
    });
  });
}

async function follow(lab: Loopback, scene: Scene, codes: readonly string[]): Promise<void> {
  const type = (args: readonly string[]): Promise<Ran> =>
    runWith({ environment: { ...lab.environment }, answer: () => true, variationsMax: 2 }, ...args);
  const history = join(lab.folder, "history");
  const ovnha = (...args: string[]): Promise<Ran> =>
    type([...args, "--site", lab.path, ...(args[0] === "doctor" ? ["--history", history] : [])]);
  const doctorUntil = async (what: string, isReached: (out: string) => boolean, doctor = () => ovnha("doctor")) => {
    let last = "";
    const ask = async (): Promise<boolean> => {
      const { out, err } = await doctor();
      last = out + err;
      return isReached(out);
    };
    await waitFor(ask, { what, deadlineMs: DEADLINE_MS }).catch((cause: unknown) => {
      throw new Error(`doctor does not show ${what}:\n${last}`, { cause });
    });
    return last;
  };
  const isHealthy = (out: string): boolean => out.match(/^OVN_\w+ {2}ok /gm)?.length === lab.keys.length;

  await doctorUntil("a healthy cluster", isHealthy);
  const before = readFileSync(history);
  await scene.make(lab, async (...args) => (await ovnha(...args)).code);
  const firstSample = (): Promise<Ran> => {
    writeFileSync(history, before);
    return ovnha("doctor", "--samples", "1");
  };
  // One cause is one finding, also if it hits both databases.
  const isOneFinding = (out: string): boolean => {
    const [first = "", ...others] = out.match(FINDING) ?? [];
    return others.length === 0 && codes.every((code) => first.includes(` ${code}: `));
  };
  const what = `${codes.join(", ")} under one cause`;
  const report = await doctorUntil(what, isOneFinding, scene.isSeenOnce ? firstSample : undefined);
  const finding = report.match(FINDING)?.[0] ?? "";
  const [, cause = ""] = /^ {2}\w+( \S+: )/.exec(finding) ?? [];
  const afterTask = scene.byHand && /When that is done, run:\n {2}ovnha (.+)/.exec(report);
  const [, command = ""] =
    afterTask ?? /^What to do: .*\n {2}ovnha (.+)/m.exec(report) ?? /→ .*?`ovnha ([^`]+)`/.exec(finding) ?? [];
  expect(command, report).toContain(`--site ${lab.path}`);
  expect(report.match(/ovnha recover/g)?.length ?? 0, report).toBeLessThanOrEqual(1);
  if (scene.byHand !== undefined) expect(report).toContain(scene.byHand.says);
  await expectAgreement(lab, cause.trim().slice(0, -1), history);
  scene.byHand?.does(lab);

  const { code, out, err } = await type(command.split(" "));
  expect(code, `${report}\n$ ovnha ${command}\n${out}${err}`).toBe(0);
  await doctorUntil("the end of the finding", (text) => isHealthy(text) && !text.includes(cause));
  for (const key of lab.keys) {
    await lab.writeToAll(key);
    for (const server of lab.servers(key))
      expect(await writesOn(server)).toEqual(expect.arrayContaining(lab.acknowledged[key]));
  }
}

/** A program, `doctor`, `watch` and `recover` see the same site. */
async function expectAgreement(lab: Loopback, code: string, historyFile: string): Promise<void> {
  const options = { environment: { ...lab.environment }, variationsMax: 2 };
  const site = await readSite(lab.path);
  const memory = new SiteMemory(site, stateFolder(site, lab.environment));
  const history = parseHistory(JSON.parse(readFileSync(historyFile, "utf8")), historyFile);
  const [examined, doctor, recover] = await Promise.all([
    examine(site, { memory, history }),
    runWith(options, "doctor", "--json", "--site", lab.path, "--history", historyFile),
    runWith(options, "recover", "--dry-run", "--site", lab.path),
    watchUntil(` ${code}: `, options, "--site", lab.path).then(({ out }) =>
      expect(out).not.toMatch(new RegExp(` ${code}: .*because of`)),
    ),
  ]);
  const gist = ({ health, causes, notices }: Pick<typeof examined, "health" | "causes" | "notices">) => ({
    health,
    codes: [...causes.map(({ finding }) => finding), ...notices].map((each) => each.code),
  });
  expect(gist(examined)).toEqual(gist(parsed(doctor.out) as never));
  expect(gist(examined).codes).toContain(code);
  const isAdvice = examined.causes.every(({ finding }) => finding.severity === "info");
  expect(recover.out).toMatch(isAdvice ? /^Nothing to recover/ : new RegExp(`^(Cause|Also|Note)? +${code}: `, "m"));
}
