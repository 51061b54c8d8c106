/** Judges a restore in a lab whose clients never stop writing. Both labs use it, in addition to their oracles. */
import { commitWrite, errorsIn, type JudgedServer, rowsOf } from "../judge.ts";
import { without } from "./oracle/verdict.ts";
import { KEYS, type Key } from "./server.ts";

/** These columns keep changing: the sequence numbers, the ports that Kube-OVN's controller adds, and the status of a new port. */
const CHANGING = /_cfg|^(Logical_Switch|Multicast_Group)\.ports$|^Logical_Switch_Port\.up$/;

export type SiteRows = Readonly<Record<Key, readonly string[]>>;

/** Returns the server of a database where Debian's ovn-ctl puts its socket and log. */
export function serverAt(place: string, key: Key, run: JudgedServer["run"]): JudgedServer {
  const paths = { socket: `/var/run/ovn/ovn${key}_db.sock`, log: `/var/log/ovn/ovsdb-server-${key}.log` };
  return { title: `${key} on ${place}`, key, run, ...paths };
}

/** Returns the rows that one member has now. Call it just before that member's files are copied. */
export async function recordRows(serverOf: (key: Key) => JudgedServer): Promise<SiteRows> {
  const [nb = [], sb = []] = await Promise.all(KEYS.map((key) => rowsOf(serverOf(key), CHANGING)));
  return { nb, sb };
}

/** Returns the errors in the logs of all these servers. */
export async function loggedErrors(servers: readonly JudgedServer[]): Promise<string[]> {
  const ofServer = async ({ title, run, log }: JudgedServer): Promise<string[]> =>
    errorsIn(await run("cat", log)).map((line) => `${title} has logged ${line}`);
  return (await Promise.all(servers.map(ofServer))).flat();
}

/** Throws unless the servers have logged no new error, commit a write, and have all recorded rows. They may have more rows. */
export async function mustServe(
  servers: readonly JudgedServer[],
  rows: SiteRows,
  earlierErrors: readonly string[],
): Promise<void> {
  const [error] = without(await loggedErrors(servers), earlierErrors);
  if (error !== undefined) throw new Error(error);
  for (const key of KEYS) await commitWrite(servers.filter((server) => server.key === key));
  for (const server of servers) {
    const missing = without(rows[server.key], await rowsOf(server, CHANGING));
    if (missing.length > 0) throw new Error(`${server.title} lacks ${missing.length} rows, such as ${missing[0]}`);
  }
}
