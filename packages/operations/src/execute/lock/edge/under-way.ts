/** Which claims count, and what an operator can do about them. */
import { observe } from "@ovnha/cluster";
import { ClusterError, type Observation } from "@ovnha/cluster/core";
import type { Site } from "@ovnha/cluster/internal/core";
import { formatDuration } from "@ovnha/client/util/quantities";
import { withRemedy } from "@ovnha/client/util/with-remedy";
import { placesOf, type Runners } from "../../../survey/edge/places.ts";
import { type Operation, readOperation } from "../../../plan/edge/work-folder.ts";
import { visible } from "../../../plan/text.ts";
import { type Claim, type ClaimState, type Copy, LIFE_MS, stateOf } from "../claim.ts";
import { isHalfDone, resumeCommand } from "../../../plan/unfinished.ts";
import { type ClaimFolder, listFolders } from "./folder.ts";
import { isBack, readStarts, type Started } from "./starts.ts";
import { isDead } from "./token.ts";

/** An operation that keeps others from changing the cluster. */
export type UnderWay = {
  readonly state: ClaimState;
  readonly text: string;
  readonly remedy: string;
  /** The member for which the gate is held, by the name that the holder gave. */
  readonly member?: string | undefined;
  /** The id of its plan. */
  readonly plan?: string | undefined;
  /** The time since its process last renewed the claim, in ms. */
  readonly ageMs?: number | undefined;
};

type Counting = Copy & { readonly state: ClaimState };
export type Rival = Counting & Omit<UnderWay, "ageMs">;

/** Limit for each question that only informs, in ms. */
const QUICK_MS = 3_000;

/** Returns the operations that have a claim on the cluster. Changes nothing. Hosts that do not answer in time are left out. */
export async function operationsUnderWay(site: Site, timeoutMs: number = QUICK_MS): Promise<UnderWay[]> {
  return (await rivalsIn(await listFolders(site, { timeoutMs }, "glance"), site, undefined)).map(shown);
}

/**
 * Removes holds of the gate and the claims of unfinished plans, if `agree` returns true for them. Returns the reasons why
 * some hosts still have theirs.
 * @throws ClusterError `LOCKED` if an operation is running, `UNREACHABLE` if no host answers.
 */
export async function releaseClaims(
  site: Site,
  agree: (found: readonly UnderWay[]) => boolean | Promise<boolean>,
): Promise<string[]> {
  const folders = await listFolders(site, {});
  if (folders.every(({ failure }) => failure !== undefined))
    throw new ClusterError("UNREACHABLE", `cannot read the operation locks: ${failuresOf(folders).join("; ")}`);
  const rivals = await rivalsIn(folders, site, undefined);
  refuseRivals(rivals.filter(({ state }) => state === "running"));
  if (!(await agree(rivals.map(shown)))) return [];
  await Promise.all(folders.map((folder) => folder.remove(folder.copies.map(({ token }) => token))));
  return failuresOf(folders);
}

/** Returns one reason for each member with a folder that failed. */
export function failuresOf(folders: readonly ClaimFolder[]): string[] {
  const reasons = folders.flatMap(({ member, failure }) => (failure ? [[member, failure.message] as const] : []));
  return [...new Map(reasons).values()];
}

/** @throws ClusterError `LOCKED` if there is any. */
export function refuseRivals([first]: readonly UnderWay[]): void {
  if (first !== undefined) throw new ClusterError("LOCKED", withRemedy(first));
}

function shown({ state, text, remedy, claim, ageMs }: Rival): UnderWay {
  return { state, text, remedy, member: claim?.hold?.member, plan: claim?.plan, ageMs };
}

/** Returns the claims that count by their files alone. A claim counts as long as its copy on any host does. */
export async function countingIn(folders: readonly ClaimFolder[]): Promise<Counting[]> {
  const all = folders.flatMap(({ copies }) => copies);
  const found: Counting[] = [];
  for (const token of new Set(all.map((copy) => copy.token))) {
    const copies = all.filter((copy) => copy.token === token);
    const hasEnded = copies.some(({ claim }) => claim?.isLeft) || (await isDead(token));
    const counting = copies.flatMap((copy) => {
      const state = stateOf(copy, hasEnded);
      return state === undefined ? [] : [{ ...copy, state }];
    });
    const [newest] = counting.sort((a, b) => a.ageMs - b.ageMs);
    if (newest !== undefined) found.push({ ...newest, claim: counting.find(({ claim }) => claim)?.claim });
  }
  return found;
}

/** Returns the claims that count, without holds whose member is back, and without plans whose journal shows that they went on. */
export async function rivalsIn(
  folders: readonly ClaimFolder[],
  site: Site,
  runners: Runners | undefined,
): Promise<Rival[]> {
  const rivals: Rival[] = [];
  let observation: Observation | undefined;
  let starts: Started[] | undefined;
  for (const found of await countingIn(folders)) {
    const { state, claim } = found;
    if (state === "holding" && claim?.hold !== undefined) {
      observation ??= await observe(site, { extras: [], timeoutMs: QUICK_MS });
      starts ??= await readStarts(placesOf(site, runners, undefined), observation);
      if (isBack(claim.hold, starts, observation)) continue;
    }
    const own = state === "unfinished" ? await ownOperation(claim) : undefined;
    const at = folders.filter(({ copies }) => copies.some(({ token }) => token === found.token));
    const members = [...new Set(at.map(({ member }) => member))];
    if (own === undefined || isHalfDone(own.plan, own.state))
      rivals.push({ ...found, ...describe(found, own, members) });
  }
  return rivals;
}

/** Returns the plan of a claim, if its work folder is on this machine and no other user could have written it. */
async function ownOperation(claim: Claim | undefined): Promise<Operation | undefined> {
  if (claim?.workFolder === undefined) return undefined;
  const found = await readOperation(claim.workFolder).catch(() => undefined);
  return found?.plan.id === claim.plan ? found : undefined;
}

function describe(
  { state, claim, ageMs, token }: Counting,
  own: Operation | undefined,
  members: readonly string[],
): Omit<UnderWay, "state" | "ageMs"> {
  const quote = (text = "unknown"): string => JSON.stringify(visible(text));
  const what = `${claim?.kind === "keeper" ? "automatic repair" : (claim?.kind ?? "unknown type")}, started by ${quote(claim?.by)}`;
  if (state === "running")
    return {
      text: `another operation is in progress (${what})`,
      remedy: `wait for it to finish. If its process was killed, the lock expires within ${formatDuration(LIFE_MS)}. If the lock never expires, stop the process that writes ovnha-claim.${token} in the data directory on ${members.join(", ")}`,
    };
  if (state === "holding") {
    const { member, forMs = 0 } = claim?.hold ?? {};
    return {
      text: `${member === undefined ? "one member" : quote(member)} is reserved for maintenance by ${quote(claim?.by)}`,
      remedy: `wait until that member is back (at most ${formatDuration(forMs - ageMs)}), or cancel the reservation with \`ovnha gate --release\``,
    };
  }
  const folder = own?.plan.workFolder;
  const ways =
    own === undefined || folder === undefined
      ? "finish it with `ovnha recover`, or undo it with `ovnha recover --undo`"
      : `finish it with \`${resumeCommand(own.plan.kind, folder, "--resume")}\`, or undo it with \`${resumeCommand(own.plan.kind, folder, "--undo")}\``;
  return {
    text: `an unfinished operation (${what}) has moved database files`,
    remedy: `${ways}. If neither is possible, remove its lock with \`ovnha gate --release\``,
  };
}
