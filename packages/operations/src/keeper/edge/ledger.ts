/**
 * The actions of all keepers of a cluster: one small file for each, beside the databases of every member. So a budget survives
 * the loss of a keeper's machine, and a standby shares it. Ages are measured by the clocks of the members.
 */
import type { FileOperation } from "@ovnha/backup/internal";
import { ClusterError } from "@ovnha/cluster/core";
import { majorityOf, type Site } from "@ovnha/cluster/internal/core";
import { z } from "zod";
import { placesOf } from "../../survey/edge/places.ts";
import { claimFolders } from "../../execute/lock/claim.ts";
import { quorumMembers } from "../../survey/relays.ts";
import { parseListed } from "../../survey/small-files.ts";
import { ownName } from "../../plan/places.ts";
import { COMMAND_MS, removals } from "../../execute/lock/edge/folder.ts";
import { DAY_MS } from "../attempts.ts";
import type { PastAction } from "../types.ts";

export type Entry = PastAction & { readonly id: string };

const PREFIX = "ovnha-keeper.";
const LIMITS = { timeoutMs: COMMAND_MS, outputBytesMax: 256 * 1024 };
const schema = z.object({ key: z.string(), outcome: z.enum(["begun", "done", "failed", "refused"]) });

/** Runs operations in one folder of each member. Returns their output, for each member that answers. */
async function onMembers(site: Site, operationsAt: (folder: string) => FileOperation[]): Promise<string[][]> {
  const { host } = placesOf(site, undefined, undefined);
  const results = await Promise.allSettled(
    quorumMembers(site).flatMap((member) =>
      claimFolders(site, member)
        .slice(0, 1)
        .map((folder) => host(member.name).files(folder, operationsAt(folder), LIMITS)),
    ),
  );
  return results.flatMap((result) => (result.status === "fulfilled" ? [result.value] : []));
}

/** Returns the entries of all members that answer. `isWhole`: they are a majority, so no entry is missing. */
export async function readLedger(site: Site): Promise<{ readonly entries: Entry[]; readonly isWhole: boolean }> {
  const answers = await onMembers(site, (folder) => [["claims", `${folder}/${PREFIX}`]]);
  const entries = new Map<string, Entry>();
  for (const { token: id, ageMs, value } of parseListed(answers.flat(), schema)) {
    // A file that cannot be read still counts for the budget.
    const { key = "", outcome = "begun" } = value ?? {};
    const known = entries.get(id);
    const isNews = known === undefined || (known.outcome === "begun" && key !== "");
    // One member with a wrong clock must not make an entry expire.
    entries.set(id, { ...(isNews ? { id, key, outcome } : known), ageMs: Math.min(ageMs, known?.ageMs ?? ageMs) });
  }
  return { entries: [...entries.values()], isWhole: answers.length >= majorityOf(quorumMembers(site).length) };
}

/** Stores an entry, and removes those of `known` that no longer count. @throws ClusterError if no majority stores it. */
export async function writeLedger(site: Site, entry: Omit<Entry, "ageMs">, known: readonly Entry[]): Promise<void> {
  const { id, key, outcome } = entry;
  const old = known.filter(({ ageMs }) => ageMs >= DAY_MS);
  const answers = await onMembers(site, (folder) => [
    ["claim", `${folder}/${ownName(site, PREFIX)}${id}`, JSON.stringify({ key, outcome }), "sync"],
    ...old.flatMap((other) => removals(folder, PREFIX + other.id)),
  ]);
  if (answers.filter(([answer]) => answer === "done").length < majorityOf(quorumMembers(site).length))
    throw new ClusterError(
      "UNREACHABLE",
      `too few members could store the keeper's action record ${PREFIX}${id} in their data directories. Check their disks`,
    );
}
