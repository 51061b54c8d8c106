/** All files of a lab at the moment at which ovnha was killed, and how to put them into another folder with other ports. */
import { createHash } from "node:crypto";
import { mkdirSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { freePort } from "../../../packages/testkit/src/index.ts";
import { FIXTURES } from "../baseline.ts";
import { runningServers } from "./lab.ts";

/** A folder has no `text`. The text of a file has one character for each byte. */
type Entry = { readonly path: string; readonly mode: number; readonly modifiedMs: number; readonly text?: string };

export type Snapshot = {
  readonly folder: string;
  readonly running: readonly string[];
  readonly entries: readonly Entry[];
};

const ADDRESS = /127\.0\.0\.1:\d{5}/g;

export function snapshotPath(release: string, name: string): string {
  return join(FIXTURES, release, "interrupted", `${name}.json.gz`);
}

export function writeSnapshot(path: string, folder: string): void {
  const entries = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => !/\.(pid|log|sock|ctl)$/.test(name))
    .sort()
    .map((name): Entry => {
      const found = statSync(join(folder, name));
      const text = found.isFile() ? readFileSync(join(folder, name), "latin1") : undefined;
      return { path: name, mode: found.mode & 0o777, modifiedMs: found.mtimeMs, ...(text !== undefined && { text }) };
    });
  const snapshot: Snapshot = { folder, running: runningServers(folder), entries };
  mkdirSync(join(path, ".."), { recursive: true });
  writeFileSync(path, gzipSync(JSON.stringify(snapshot), { level: 9 }), { flag: "wx" });
}

export function readSnapshot(path: string): Snapshot {
  return JSON.parse(gunzipSync(readFileSync(path)).toString());
}

/** Only the folder, the ports, the boot of the machine, and the checksums that cover them differ from the record. */
export async function layOut({ folder: recorded, entries }: Snapshot, folder: string): Promise<void> {
  const addresses = new Map<string, string>();
  for (const address of new Set(entries.flatMap(({ text }) => text?.match(ADDRESS) ?? [])))
    addresses.set(address, `127.0.0.1:${await freePort()}`);
  const stateName = (top: string): string => digest("sha256", join(top, "site.yaml")).slice(0, 12);
  const changes = new Map([
    [recorded, Buffer.from(folder).toString("latin1")],
    [stateName(recorded), stateName(folder)],
  ]);
  const moved = (text: string): string => {
    let result = text.replace(ADDRESS, (address) => addresses.get(address)!);
    for (const [from, to] of changes) result = result.replaceAll(from, () => to);
    return result.startsWith("OVSDB ") ? withChecksums(result) : result;
  };
  // A plan names the digests of database files, and a journal names the digest of its plan.
  const textsOf = (ending: string): string[] =>
    entries.flatMap(({ path, text }) => (text !== undefined && path.endsWith(ending) ? [text] : []));
  for (const text of textsOf("").filter((each) => each.startsWith("OVSDB ")))
    changes.set(digest("sha256", text), digest("sha256", moved(text)));
  // An operator's consent to restore a working cluster expires, so it is renewed for the test.
  for (const [untilMs] of textsOf("plan.json")
    .join()
    .matchAll(/(?<="acceptedUntilMs": ?)\d+/g))
    changes.set(untilMs, String(Date.now() + 3_600_000));
  for (const text of textsOf("plan.json")) changes.set(planDigest(text), planDigest(moved(text)));
  // A process of the same boot in another container would count as alive.
  for (const mark of textsOf("executor.lock")) changes.set(mark.split(" ")[2]!, "an-earlier-boot");
  for (const { path, mode, modifiedMs, text } of entries) {
    const target = join(folder, moved(path));
    if (text === undefined) mkdirSync(target, { mode });
    else writeFileSync(target, moved(text), { encoding: "latin1", mode });
    // By its age, a claim shows that its process has ended.
    utimesSync(target, new Date(modifiedMs), new Date(modifiedMs));
  }
}

function digest(algorithm: string, text: string): string {
  return createHash(algorithm).update(text, "latin1").digest("hex");
}

/** As 07ecdb8 computed it, and abe56ec, whose file is the plan alone. The code of today has to arrive at the same value. */
function planDigest(file: string): string {
  const stored = JSON.parse(file);
  return digest("sha256", `${JSON.stringify(stored.plan ?? stored, undefined, 1)}\n`);
}

/** Each record of a database file is one line, after a line with its length and its SHA-1. */
function withChecksums(file: string): string {
  return file.replace(
    /^(OVSDB \w+) \d+ \w{40}\n(.*\n)/gm,
    (_, magic: string, record: string) => `${magic} ${record.length} ${digest("sha1", record)}\n${record}`,
  );
}
