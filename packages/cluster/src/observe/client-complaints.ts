/** What the log of ovn-northd says about the servers of one database. The servers themselves log none of it. */
import { recentLines } from "./log-lines.ts";
import { DATABASE_OF, type Target } from "../site/targets.ts";

/** A client that is refused tries again within 8 s, so an older complaint has ended. In ms. */
const LASTING_MS = 20_000;

const USUAL: Readonly<Record<string, readonly string[]>> = {
  [DATABASE_OF.nb]: [":6641", "/ovnnb_db.sock"],
  [DATABASE_OF.sb]: [":6642", "/ovnsb_db.sock"],
};

/**
 * Returns the lines in which a client refuses the servers, if it still does. `isConnected`: the member is connected to its
 * cluster now, so a complaint about the opposite is one that the client has not had time to withdraw.
 */
export function complaintsIn(logText: string, target: Target, isConnected: boolean, nowMs: number): string[] {
  const ports = target.remotes.flatMap((remote) => /:\d+$/.exec(remote)?.[0] ?? []);
  const endings = [...(USUAL[target.database] ?? []), ...ports];
  const lines = recentLines(logText, nowMs);
  const afterReset = lines.slice(lines.findLastIndex(({ text }) => /Resetting .{0,20} cluster state/.test(text)) + 1);
  const own = afterReset.filter(({ text }) =>
    endings.some((end) => text.endsWith(`${end}: connected`) || remoteRefusedIn(text)?.endsWith(end) === true),
  );
  const { text: last = "", atMs = 0 } = own.at(-1) ?? {};
  if (last.endsWith(": connected") || nowMs - atMs > LASTING_MS) return [];
  const complaint = isConnected ? /has stale data/ : /has stale data|is disconnected from cluster/;
  return complaint.test(last) ? own.map(({ text }) => text).filter((text) => complaint.test(text)) : [];
}

/** ovn-northd also logs the names of rows, so the complaint must be the whole message. */
function remoteRefusedIn(text: string): string | undefined {
  return /^(?:[^|]{1,40}\|){4}((?:tcp|ssl|unix):\S{1,300}): clustered database server /.exec(text)?.[1];
}
