/** Decides which retention policy a writer applies to each store. */
import type { ContinuousEntry } from "../catalogue/entry.ts";
import { totalBytes } from "../catalogue/retention.ts";
import type { RetentionPolicy } from "../store/retention-policy.ts";

/** What the site file and the options ask for. An omitted limit stays as it is stored. */
export type RetentionRequest = {
  readonly bytesMax?: number | undefined;
  /** Infinity removes a stored limit. */
  readonly ageMsMax?: number | undefined;
  /** Set for a writer that has waited as a standby. It may be a forgotten experiment, so it can only raise the limits. */
  readonly wasStandby?: boolean | undefined;
};

export type DirectoryFacts = {
  readonly stored: RetentionPolicy | undefined;
  /** The site's files of this database. */
  readonly files: readonly ContinuousEntry[];
  /** It can only raise a stored limit, so a disk that is full for a while costs no history. */
  readonly freeBytes: number;
};

export type BucketFacts = {
  readonly stored: RetentionPolicy | undefined;
  /** The policy that was chosen for the backup directory. */
  readonly local: RetentionPolicy;
  /** The size in bytes of each of the database's files in the bucket. Those that are adopted later must fit too. */
  readonly fileSizes: readonly number[];
};

const DEFAULT_SIZE = { bytes: 2 ** 30, spaceShare: 0.25 };

/** Returns the policy to apply to the backup directory, and to store there. */
export function choosePolicy(request: RetentionRequest, facts: DirectoryFacts): RetentionPolicy {
  return withRequest(presentPolicy(facts), request);
}

/**
 * Returns the policy to apply to the bucket, and to store there. The bucket keeps at least as much as the directory, so a
 * forged policy deletes nothing.
 */
export function chooseBucketPolicy(
  request: RetentionRequest,
  { stored, local, fileSizes }: BucketFacts,
): RetentionPolicy {
  // The directory's default size depends on its disk, and may have replaced a larger limit that was lost.
  const defaultBytes = Math.max(DEFAULT_SIZE.bytes, stored?.bytesMax ?? sizeThatKeeps(fileSizes));
  const bytesMax = Math.max(local.bytesMax, local.hasDefaultSize === true ? defaultBytes : (stored?.bytesMax ?? 0));
  const ageMsMax = Math.max(ageLimitOf(local), ageLimitOf(stored ?? local));
  return withRequest({ bytesMax, ageMsMax }, request);
}

/** Applies the explicit settings to a policy. Nothing else lowers a limit. */
function withRequest(present: RetentionPolicy, request: RetentionRequest): RetentionPolicy {
  const limit = (requested: number | undefined, presentLimit: number): number =>
    Math.max(requested ?? presentLimit, request.wasStandby === true ? presentLimit : 0);
  const bytesMax = limit(request.bytesMax, present.bytesMax);
  const ageMsMax = limit(request.ageMsMax, ageLimitOf(present));
  return {
    bytesMax,
    ageMsMax: Number.isFinite(ageMsMax) ? ageMsMax : undefined,
    hasDefaultSize: present.hasDefaultSize === true && bytesMax !== request.bytesMax,
  };
}

function presentPolicy({ stored, files, freeBytes }: DirectoryFacts): RetentionPolicy {
  if (stored !== undefined && stored.hasDefaultSize !== true) return stored;
  const defaultBytes = Math.min(DEFAULT_SIZE.bytes, (freeBytes + totalBytes(files)) * DEFAULT_SIZE.spaceShare);
  const presentBytes = sizeThatKeeps(files.map(({ state }) => state.syncedBytes));
  return {
    bytesMax: Math.max(defaultBytes, stored?.bytesMax ?? presentBytes),
    ageMsMax: stored?.ageMsMax,
    hasDefaultSize: true,
  };
}

/** Returns a limit for files whose policy is missing. All of them stay, with room for the next file to grow. */
function sizeThatKeeps(fileSizes: readonly number[]): number {
  const largestBytes = fileSizes.reduce((largest, bytes) => Math.max(largest, bytes), 0);
  return fileSizes.reduce((sum, bytes) => sum + bytes, 0) + 2 * largestBytes;
}

function ageLimitOf({ ageMsMax }: RetentionPolicy): number {
  return ageMsMax ?? Number.POSITIVE_INFINITY;
}
