/** The question about a member's disk. */
import { readDisk } from "../disk/edge/read-disk.ts";
import { admissionPath, IDENTITY_PATH, receiptPath } from "../disk/admission.ts";
import { guardVerdictPath } from "../disk/guard-verdict.ts";
import { DATABASE_KEYS, DATABASE_NAMES } from "../../site/profile.ts";
import type { Target } from "../../site/targets.ts";
import { type Answer, type DiskFacts, type MemberObservation, serverRowOf } from "../types.ts";
import { type AskOptions, timed } from "./ask.ts";

/** Examines the file of a target. Returns undefined if no runner reaches it. */
export async function askDisk(
  { member, database, control, host, file: path, identityFile = IDENTITY_PATH }: Target,
  { timeoutMs, signal }: AskOptions,
  fileBytesMax: number | undefined,
): Promise<Answer<DiskFacts> | undefined> {
  if (host === undefined || path === undefined) return undefined;
  const key = DATABASE_KEYS.find((one) => DATABASE_NAMES[one] === database);
  const guardFiles = key && [guardVerdictPath(path, key), receiptPath(path, key), admissionPath(identityFile, path)];
  const place = { member, control, path, guardFiles, ...host };
  return await timed(`${path} (${host.runner.name})`, () =>
    readDisk(place, { timeoutMs: timeoutMs + 10_000, fileBytesMax, signal }),
  );
}

/** Adds the disk to the other answers. A server that answers, or keeps its control socket open, is not proved stopped. */
export function withDisk(seen: MemberObservation, disk: Answer<DiskFacts> | undefined): MemberObservation {
  if (disk === undefined) return seen;
  const { status } = seen;
  const isAlive = status?.ok === true || status?.error.code === "TIMEOUT" || serverRowOf(seen) !== undefined;
  if (!disk.ok || disk.value.process !== "stopped" || !isAlive) return { ...seen, disk };
  return { ...seen, disk: { ...disk, value: { ...disk.value, process: "unknown" } } };
}
