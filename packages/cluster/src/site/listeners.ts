/** Which of a server's listeners a site file names. */
import { listenerOf } from "../address.ts";

/** A row of the table `Connection`, or a remote of the command line. */
export interface Listener {
  readonly target: string;
  readonly role?: unknown;
  readonly read_only?: unknown;
}

const ON_LOOPBACK = /^p\w+:\d*:(127\.|\[::1\])/;

/**
 * Prefers a listener that other hosts can reach, and then one that accepts every write. A closed port is bypassed through ssh,
 * but a write that a role forbids just fails.
 */
export function bestListener(listeners: readonly Listener[]): ReturnType<typeof listenerOf> {
  const drawbacks = ({ target, role, read_only }: Listener): number =>
    (ON_LOOPBACK.test(target) ? 2 : 0) + (role || read_only === true ? 1 : 0);
  const ranked = [...listeners].sort((a, b) => drawbacks(a) - drawbacks(b));
  return ranked.map(({ target }) => listenerOf(target)).find((listener) => listener !== undefined);
}
