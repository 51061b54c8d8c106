/** People mask addresses before they paste. All members then seem to have one address, and only their ids tell them apart. */
import type { PastedStatus } from "./types.ts";

const ADDRESS = /(?<=Address: |\([0-9a-f]{4} at )(?!unix:)(?:(tcp|ssl):)?([^\s()]{1,300})/g;
/** Signs that no host has, a word for what is gone, a part that is only x, or nothing but punctuation before the port. */
const MASK = /[*{}#█]|<[\w.-]+>|redacted|masked|(?:^|[.:[])x+(?:[.:\]]|$)|^\W*:\d+$/i;

/** Returns a line of a status with each masked address in a form that the parser reads. */
export function withReadableMasks(line: string): string {
  return line.replace(ADDRESS, (whole, scheme: string | undefined, rest: string) =>
    MASK.test(rest) ? `${scheme ?? "tcp"}:masked:${/:(\d+)$/.exec(rest)?.[1] ?? 1}` : whole,
  );
}

/** Returns whether {@link withAddressesOfIds} has made an address. */
export function isMasked(address: string | undefined): boolean {
  return address?.includes(".masked:") === true;
}

/** Replaces each masked address with one that names the id of its server, such as `tcp:id-8a6a.masked:6643`. */
export function withAddressesOfIds<One extends Pick<PastedStatus, "status" | "line">>(found: readonly One[]): One[] {
  // A server joins through a member with another address, so an address that a whole list shares is a mask too.
  const shared = new Set(
    found.flatMap(({ status: { servers = [] } }) =>
      servers.length > 1 && servers.every(({ address }) => address === servers[0]?.address) ? servers[0]?.address : [],
    ),
  );
  const own = <T extends { readonly short: string; readonly address: string }>(server: T): T => {
    const { short, address } = server;
    if (!shared.has(address) && !address.includes(":masked:")) return server;
    return { ...server, address: address.replace(/:.*?(:\d+)?$/, (_all, port = "") => `:id-${short}.masked${port}`) };
  };
  return found.map((one) => {
    const { address, serverId, servers, adding, removing } = one.status;
    const short = serverId?.short ?? servers?.find(({ isSelf }) => isSelf)?.short ?? `line${one.line}`;
    const status = {
      ...one.status,
      adding: adding.map(own),
      ...(address !== undefined && { address: own({ short, address }).address }),
      ...(servers && { servers: servers.map(own) }),
      ...(removing && { removing: own(removing) }),
    };
    return { ...one, status };
  });
}
