/**
 * A claim: a file in each database folder that says that an operation is under way. Every operation has a file of its own. It
 * writes that file first and lists the folder afterwards, so of two operations at least one sees the other. An expired claim is
 * ignored and never taken over. Its age is measured by the clock of the host that stores it, so clocks need not agree.
 *
 * The user of the database server can write such a file too. Its content never becomes part of a command.
 */
import { DATABASE_KEYS, folderOf, type Site, type SiteMember } from "@ovnha/cluster/internal/core";
import { z } from "zod";
import { parseListed } from "../../survey/small-files.ts";

export const CLAIM_PREFIX = "ovnha-claim.";

/** How long the claim of a process counts after its last renewal, in ms. */
export const LIFE_MS = 60_000;
/** How often a process renews its claim, in ms. */
export const RENEW_MS: number = LIFE_MS / 6;
/** The longest time for which the gate can be held, in ms. */
export const HOLD_MS_MAX = 86_400_000;

/** One run of a server. Raft addresses are the same in all site files; the names of members are not. */
export type ServerRun = { readonly database: string; readonly address: string; readonly start: string };

/** The right of a member to go down. It outlives the process that took it. */
export interface Hold {
  readonly member?: string | undefined;
  /** Counted from the last renewal. */
  readonly forMs: number;
  /** The servers of each member that may be the one to go down. */
  readonly candidates: readonly (readonly ServerRun[])[];
}

export interface Claim {
  /** The kind of the plan, or `gate`. */
  readonly kind: string;
  /** `user@host, process 12`. */
  readonly by: string;
  /** The id of the plan. */
  readonly plan?: string | undefined;
  /** The ids of unfinished plans whose claims this one replaces. */
  readonly supersedes?: readonly string[] | undefined;
  readonly workFolder?: string | undefined;
  /** Files were moved, and the new cluster does not run yet. Such a claim never expires. */
  readonly isHalfDone?: boolean | undefined;
  readonly hold?: Hold | undefined;
  /** The process no longer renews it. */
  readonly isLeft?: boolean | undefined;
}

const short = z.string().max(300);
const serverRun = z.object({ database: short, address: short, start: short });
const schema: z.ZodType<Claim> = z.object({
  kind: z.string().regex(/^[a-z]{1,12}$/),
  by: short,
  plan: short.optional(),
  workFolder: z.string().startsWith("/").optional(),
  isHalfDone: z.boolean().optional(),
  hold: z
    .object({
      member: short.optional(),
      forMs: z.number().min(0).max(HOLD_MS_MAX),
      candidates: z.array(z.array(serverRun).min(1)),
    })
    .optional(),
  isLeft: z.boolean().optional(),
});

/** One file. `token` is the end of its name. It has no `claim` if the disk was full, or if its text is not valid. */
export type Copy = { readonly token: string; readonly ageMs: number; readonly claim: Claim | undefined };

/** Parses what the file operation `claims` prints. */
export function parseCopies(lines: readonly string[]): Copy[] {
  return parseListed(lines, schema).map(({ token, ageMs, value }) => ({ token, ageMs, claim: value }));
}

/** Why a claim counts: its process works, a rebuild waits to be resumed, or a member has the right to be down. */
export type ClaimState = "running" | "unfinished" | "holding";

/** Returns why a claim counts, or undefined if it does not. `isDead`: its process is known to have ended. */
export function stateOf({ ageMs, claim }: Copy, isDead: boolean): ClaimState | undefined {
  if (ageMs <= LIFE_MS && !isDead && claim?.isLeft !== true) return "running";
  if (claim?.isHalfDone === true) return "unfinished";
  return claim?.hold !== undefined && ageMs <= claim.hold.forMs ? "holding" : undefined;
}

/** Returns the folders of a member that get a claim: those of all its databases, whichever the operation is about. */
export function claimFolders({ profile }: Site, member: SiteMember): string[] {
  const { databases, others, relays = [] } = member;
  const serves = member.serves.filter((key) => !relays.includes(key));
  // Another site file may list only the database that this one leaves out. Its folder is known if the layout is unchanged.
  const isUsual = serves.length > 0 && serves.every((key) => databases[key].file === profile.databases[key].file);
  const files = (isUsual ? DATABASE_KEYS : serves).map((key) => databases[key].file);
  return [...new Set([...files, ...Object.values(others).flatMap(({ file }) => file ?? [])].map(folderOf))];
}
