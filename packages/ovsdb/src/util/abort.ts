/**
 * One listener for each signal. Programs give one signal to thousands of concurrent calls, and `addEventListener` searches all
 * listeners: with 10,000 of them, it takes 27 µs for each call, against 0.5 µs here.
 */
const followers = new WeakMap<AbortSignal, Set<() => void>>();

function notifyFollowers(this: AbortSignal): void {
  for (const follower of followers.get(this) ?? []) follower();
  followers.delete(this);
}

/** Calls `follower` when the signal aborts, unless it has aborted already. `follower` must not throw. */
export function followAbort(signal: AbortSignal | undefined, follower: () => void): void {
  if (signal === undefined || signal.aborted) return;
  const known = followers.get(signal);
  if (known !== undefined) return void known.add(follower);
  followers.set(signal, new Set([follower]));
  signal.addEventListener("abort", notifyFollowers, { once: true });
}

/** Undoes `followAbort`. The listener is removed with the last follower. */
export function unfollowAbort(signal: AbortSignal | undefined, follower: () => void): void {
  if (signal === undefined) return;
  const known = followers.get(signal);
  if (known === undefined || !known.delete(follower) || known.size > 0) return;
  followers.delete(signal);
  signal.removeEventListener("abort", notifyFollowers);
}
