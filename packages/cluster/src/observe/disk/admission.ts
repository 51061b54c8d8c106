/**
 * The two files of an admission, with which an operator lets the disk guard pass one deliberate bootstrap.
 *
 * On a host, the admission waits beside the guard's identity file, where a reinstallation of OVN leaves it. In Kubernetes it is in a
 * ConfigMap. A guard that uses it leaves a receipt beside the database file. Both files begin with the time of the admission, in ISO
 * format. Each further line is the ID of a cluster that the operator has given up.
 */
import { ADMISSION_MS } from "../../reach/kubernetes/disk-guard.ts";
import { type DatabaseKey, folderOf } from "../../site/profile.ts";
import type { DiskFacts } from "../types.ts";

/** Where a member's identity is saved, unless the site says otherwise. A wipe of OVN's directories leaves it, and repairs reset it. */
export const IDENTITY_PATH = "/var/lib/ovnha/identity.json";

/** A receipt vouches for the file beside it for this long. Much later, that file may come from an accident. */
const RECEIPT_MS = 24 * 60 * 60_000;

/** Returns the path of an admission. It is named after the database file, because members on one host share the identity file. */
export function admissionPath(identityFile: string, databaseFile: string): string {
  return `${folderOf(identityFile)}/admit${databaseFile.replaceAll("/", "-")}`;
}

/** Returns the path of the receipt for an admission that a guard has used. */
export function receiptPath(databaseFile: string, key: DatabaseKey): string {
  return `${folderOf(databaseFile)}/.ovnha-used-${key}`;
}

/** Returns whether the lines of an admission are valid by the clock of their host. */
export function isOpenAdmission([time = ""]: readonly string[], nowMs: number): boolean {
  return Math.abs(nowMs - Date.parse(time)) < ADMISSION_MS;
}

/** Returns the clusters that the lines of an admission or a receipt give up. */
export function clustersGivenUp(lines: readonly string[]): string[] {
  return lines.filter((line) => /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/.test(line));
}

/** Returns undefined for a receipt that no longer counts. Both times are by the clock of its host, in ms since 1970. */
export function parseReceipt(lines: readonly string[], usedMs: number, nowMs: number): DiskFacts["admittedStart"] {
  return Math.abs(nowMs - usedMs) < RECEIPT_MS ? { atMs: usedMs, replaces: clustersGivenUp(lines) } : undefined;
}
