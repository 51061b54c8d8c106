/** When the keeper takes a full backup, with a mock of the backup package. */
import { listBackups, takeBackup, verifyBackup } from "@ovnha/backup";
import type { KnownCluster } from "@ovnha/cluster/core";
import { EMPTY_DATABASE } from "@ovnha/cluster/internal/core";
import { beforeEach, expect, test, vi } from "vitest";
import { FullBackup } from "../../src/keeper/edge/full-backup.ts";
import { site } from "../recovery/surveys.ts";
import { CLUSTER, NB, OTHER } from "../rehearse/states.ts";
import { healthy } from "./rounds.ts";

vi.mock("@ovnha/backup", { spy: true });

const REBUILT = { clusterId: CLUSTER, ancestors: [OTHER] };
let events: string[];
let backup: FullBackup;
let nowMs: number;

beforeEach(() => {
  events = [];
  nowMs = 0;
  backup = new FullBackup({ onEvent: ({ event }) => events.push(event) }, () => events.push("upload"));
  vi.clearAllMocks();
  store({ cluster: { cid: OTHER } });
  vi.mocked(takeBackup).mockResolvedValue({ backups: [{ path: "/b/new" }] } as never);
  vi.mocked(verifyBackup).mockResolvedValue({ ok: true } as never);
  const clock = vi.spyOn(performance, "now").mockImplementation(() => nowMs);
  return () => clock.mockRestore();
});

function store(change: object): void {
  const manifest = { source: { kind: "server" }, cluster: { cid: CLUSTER }, ...change };
  vi.mocked(listBackups).mockResolvedValue({ backups: [{ manifest }] } as never);
}

function round(known: KnownCluster = REBUILT): Promise<void> {
  const history = { version: 1, databases: { [NB]: { ...EMPTY_DATABASE, ...known } } } as const;
  return backup.takeIfDue({ ...site, backups: "/b" }, { observation: healthy.observation, history });
}

test("a rebuilt cluster gets one backup, and later rounds read no file", async () => {
  await Promise.all([round(), round()]);
  await round();
  expect(events).toEqual(["upload", "backed-up"]);
  expect(listBackups).toHaveBeenCalledOnce();
});

test("neither the original cluster nor one that is not the site's gets a backup", async () => {
  await round({ clusterId: CLUSTER });
  await round({ clusterId: OTHER, ancestors: ["earlier"] });
  expect(listBackups).not.toHaveBeenCalled();
});

test.each([
  [{}, 0],
  [{ doubt: "may be empty" }, 1],
  [{ source: { kind: "file" } }, 1],
])("after a backup with %j, the keeper takes %i", async (manifest, count) => {
  store(manifest);
  await round();
  expect(takeBackup).toHaveBeenCalledTimes(count);
});

test("a failure is reported, and retried after a pause", async () => {
  vi.mocked(takeBackup).mockRejectedValueOnce(new Error("disk full"));
  await round();
  await round();
  expect(events).toEqual(["error"]);
  nowMs += 60_000;
  await round();
  expect(events).toEqual(["error", "upload", "backed-up"]);
});

test("a backup that fails verification is not repeated", async () => {
  vi.mocked(verifyBackup).mockResolvedValue({ ok: false } as never);
  await round();
  nowMs += 3_600_000;
  await round();
  expect(events).toEqual(["upload", "error"]);
});

test("a new fault cancels the backup without an error", async () => {
  vi.mocked(takeBackup).mockImplementationOnce(async ({ signal }) => {
    backup.cancel();
    throw signal?.reason;
  });
  await round();
  expect(events).toEqual([]);
});
