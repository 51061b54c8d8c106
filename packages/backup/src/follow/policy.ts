/** Decides which retention policy a writer applies. */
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

const DEFAULT_SIZE = { bytes: 2 ** 30, spaceShare: 0.25 };

/** Returns the policy to apply and store. Only an explicit request lowers a limit. */
export function choosePolicy(request: RetentionRequest, facts: DirectoryFacts): RetentionPolicy {
  const present = presentPolicy(facts);
  const limit = (requested: number | undefined, presentLimit: number): number =>
    Math.max(requested ?? presentLimit, request.wasStandby === true ? presentLimit : 0);
  const bytesMax = limit(request.bytesMax, present.bytesMax);
  const ageMsMax = limit(request.ageMsMax, present.ageMsMax ?? Number.POSITIVE_INFINITY);
  return {
    bytesMax,
    ageMsMax: Number.isFinite(ageMsMax) ? ageMsMax : undefined,
    hasDefaultSize: present.hasDefaultSize === true && bytesMax !== request.bytesMax,
  };
}

function presentPolicy({ stored, files, freeBytes }: DirectoryFacts): RetentionPolicy {
  if (stored !== undefined && stored.hasDefaultSize !== true) return stored;
  const defaultBytes = Math.min(DEFAULT_SIZE.bytes, (freeBytes + totalBytes(files)) * DEFAULT_SIZE.spaceShare);
  // Files without a stored policy were kept under an unknown limit. All of them stay, with room for the next file to grow.
  const presentBytes = totalBytes(files) + 2 * Math.max(0, ...files.map(({ state }) => state.syncedBytes));
  return {
    bytesMax: Math.max(defaultBytes, stored?.bytesMax ?? presentBytes),
    ageMsMax: stored?.ageMsMax,
    hasDefaultSize: true,
  };
}
