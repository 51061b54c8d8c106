/**
 * The operation lock, which keeps two operations on one cluster apart. This is the only place that decides what it consists of.
 *
 * - Claims (`claim.ts`) on every host that answers, and at least on a majority. They need no server, so they survive a rebuild.
 * - If commands reach no majority of the hosts by design, also an advisory OVSDB lock (`lock.ts`). It is taken on Northbound
 *   only: any client can steal an OVSDB lock, and every chassis is a client of Southbound.
 */
import { tlsOf } from "@ovnha/cluster/internal";
import { ClusterError } from "@ovnha/cluster/core";
import { DATABASE_NAMES, majorityOf, type Site } from "@ovnha/cluster/internal/core";
import { plural } from "@ovnha/client/util/plural";
import type { Claim } from "../claim.ts";
import { Claims } from "./claims.ts";
import { countMembers, listFolders, type ListOptions } from "./folder.ts";
import { acquireOperationLock, type OperationLock } from "./lock.ts";
import { whoAmI } from "./token.ts";
import { failuresOf, rivalsIn } from "./under-way.ts";
import { quorumMembers } from "../../../survey/relays.ts";

const SEE = "Make sure that no other ovnha operation is running";
/** How long a rescue waits for a server that may be frozen, in ms. */
const RESCUE_MS = 1_000;

export interface ProtectOptions extends ListOptions {
  /** The operation brings a lost cluster back, so it goes on with the hosts that are left. */
  readonly isRescue: boolean;
  /** How many voters each database has. A site file may list fewer. Empty if that is not known. */
  readonly voters: Readonly<Record<string, number>>;
  readonly onNote: (text: string) => void;
}

export interface Protection extends AsyncDisposable {
  /** The members whose hosts have answered when it was taken. */
  readonly reached: readonly string[];
  isHeld(): Promise<boolean>;
  /** Renews the claims after an outage, unless another operation has taken the lock meanwhile. False: that is not known yet. */
  regain(): Promise<boolean>;
  /** Changes what the claims say. Returns whether a majority of the members has stored it. */
  change(fields: Pick<Claim, "isHalfDone" | "hold">): Promise<boolean>;
}

/** Takes the operation lock. @throws ClusterError `LOCKED`, `UNREACHABLE`, `INVALID_CONFIG` */
export async function protect(site: Site, purpose: Omit<Claim, "by">, options: ProtectOptions): Promise<Protection> {
  const { runners, isRescue, voters, onNote } = options;
  const size = Math.max(0, ...Object.values(voters)) || quorumMembers(site).length;
  const majority = majorityOf(size);
  const folders = await listFolders(site, options);
  const isAdvisory = countMembers(folders.filter(({ hasRunner }) => hasRunner)) < majority;
  const needed = isRescue || isAdvisory ? 0 : majority;
  const claims = new Claims(folders, { ...purpose, by: whoAmI() }, needed, () => rivalsIn(folders, site, runners));
  await claims.take();
  const short = `the operation lock was stored on only ${claims.members} of ${plural(size, "member")}`;
  let advisory: OperationLock | undefined;
  try {
    if (claims.members < needed)
      throw new ClusterError(
        "UNREACHABLE",
        `${short} (${needed} needed): ${failuresOf(folders).join("; ")}. Check "file" and "ssh" in the site file, and this user's permissions`,
      );
    if (isAdvisory) advisory = await advisoryLock(site, options);
    if (advisory !== undefined)
      onNote(`the operation lock is only advisory, because ovnha can run commands on too few hosts. ${SEE}`);
    else if (claims.members < majority) onNote(`${short}. ${SEE}`);
  } catch (error) {
    await claims.end();
    throw error;
  }
  return {
    reached: folders.filter(({ writtenMs }) => writtenMs > 0).map(({ member }) => member),
    regain: () => claims.regain(),
    isHeld: async () => advisory?.isHeld !== false && (await claims.isHeld()),
    change: async (fields) => (await claims.change(fields)) >= majority,
    [Symbol.asyncDispose]: async () => void (await Promise.all([claims.end(), advisory?.release()])),
  };
}

async function advisoryLock(site: Site, { isRescue, voters }: ProtectOptions): Promise<OperationLock | undefined> {
  const remotes = site.members.flatMap(({ serves, relays, remotes: { nb }, tools }) => {
    const isElsewhere = nb?.startsWith("unix:") === true && (tools.kind === "ssh" || tools.kind === "pod");
    return nb === undefined || !serves.includes("nb") || relays?.includes("nb") || isElsewhere ? [] : [nb];
  });
  const common = { remotes: { [DATABASE_NAMES.nb]: remotes }, tls: tlsOf(site) };
  if (remotes.length > 0)
    return acquireOperationLock(
      isRescue ? { ...common, needs: "reachable", timeoutMs: RESCUE_MS } : { ...common, voters },
    );
  if (isRescue) return undefined;
  throw new ClusterError(
    "INVALID_CONFIG",
    'the operation lock needs shell access to a majority of the members, or their Northbound addresses. List all members in the site file, with "ssh" or "pod"',
  );
}
