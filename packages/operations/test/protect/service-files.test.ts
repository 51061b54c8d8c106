/** Mistakes on the services' host that the protection check must report as faults, and not as unreadable. */
import { createServer } from "node:http";
import { once } from "node:events";
import { existsSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseSite } from "@ovnha/cluster/internal";
import { localRunner } from "@ovnha/runner";
import { expect, onTestFinished, test } from "vitest";
import {
  cannotRead,
  findBrokenServices,
  findStorageInRam,
  readServiceFiles,
  scrapeExporter,
} from "../../src/protect/check/edge/service-files.ts";
import { working } from "../../src/protect/check/facts.ts";

const MEMBERS = "members: [{ name: m1, address: 192.0.2.1 }]\n";
const fault = (text: string): object => ({ state: "failing", text: expect.stringContaining(text) });

test.each([
  ["no mistake", "backups: FOLDER", {}],
  ["a missing backup directory", "backups: FOLDER/gone", { backups: fault("gone does not exist on h") }],
  ["a typo", "keper: {}", { keeper: fault("site.yaml:2"), backups: fault("site.yaml:2") }],
])("%s", async (_about, line, expected) => {
  const folder = mkdtempSync(join(tmpdir(), "ovnha-services-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const siteFile = join(folder, "site.yaml");
  writeFileSync(siteFile, MEMBERS + line.replace("FOLDER", folder));
  const at = { host: "h", runner: localRunner(), signal: undefined };
  const files = await readServiceFiles(at, { siteFile, state: folder }, parseSite(MEMBERS, "own.yaml"));
  expect(await findBrokenServices(at, files, { keeper: working(), backups: working() })).toEqual(expected);
});

test.skipIf(!existsSync("/dev/shm"))(
  "backups in RAM are a fault, and so is the state once a keeper has saved it",
  async () => {
    const state = mkdtempSync("/dev/shm/ovnha-services-");
    onTestFinished(() => rmSync(state, { recursive: true }));
    const at = { host: "h", runner: localRunner(), signal: undefined };
    const site = parseSite(`${MEMBERS}backups: ${state}`, "own.yaml");
    const find = async () => findStorageInRam(at, await readServiceFiles(at, { state }, site));
    const inRam = fault(`${state} on h is in RAM`);
    expect(await find()).toEqual({ backups: inRam });
    const decision = { atMs: 1, state: "idle", text: "", actionsToday: 0, actionsPerDay: 6 };
    writeFileSync(join(state, "keeper.json"), JSON.stringify(decision));
    expect(await find()).toEqual({ backups: inRam, keeper: inRam });
  },
);

test.each([
  ["denied", "denied."],
  ["denied.\nDetails", "denied."],
  ["did you mean keeper?", "did you mean keeper?"],
])("the cause %j ends with one punctuation mark", (cause, expected) => {
  expect(cannotRead("it")(new Error(cause)).message).toBe(`Cannot read it: ${expected}`);
});

test.skipIf(process.platform !== "linux")("the exporter works only if a scrape shows a member", async () => {
  let members = 3;
  const server = createServer((_, reply) => reply.end(`ovn_cluster_members_observed{db="nb"} ${members}\n`));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const line = `--listen 0.0.0.0:${(server.address() as { port: number }).port}`;
  const scrape = () => scrapeExporter({ host: "h", runner: localRunner(), signal: undefined }, line);
  expect(await scrape()).toMatchObject({ state: "working" });
  members = 0;
  expect(await scrape()).toEqual(fault("no member"));
  await once(server.close(), "close");
  expect(await scrape()).toEqual(fault("no connection"));
});
