/** Whether the disk guard is the reason why a member's server is not running. */
import { diskOf, type GuardVerdict } from "../observe/types.ts";
import type { MemberView } from "./view.ts";

/** Returns the verdict that keeps a member's server down. A repair outdates a verdict before the next start replaces it. */
export function blockingGuardOf({ seen, hasAnswered }: MemberView): GuardVerdict | undefined {
  const { guard, file, process } = diskOf(seen) ?? {};
  if (hasAnswered || process === "running") return undefined;
  return guard?.verdict === "refused" || (guard?.verdict === "wiped" && file === undefined) ? guard : undefined;
}
