/** Checks the arguments for the file of a new member, as ovsdb-tool and ovsdb-server do. */
import { isUuid, ZERO_UUID } from "@ovnha/client/core";
import { addressFault, ELECTION_TIMER_MAX_MS, ELECTION_TIMER_MIN_MS } from "@ovnha/raft/internal";
import { DbFileError } from "../error.ts";

/** @throws DbFileError `ARGUMENT` */
export function checkAddress(address: string, what: string): string {
  const fault = /[\0\p{Surrogate}]/u.test(address)
    ? "has a NUL character or half a surrogate pair, which ovsdb-server cannot read"
    : addressFault(address);
  if (fault !== undefined) throw new DbFileError("ARGUMENT", `${what} ${JSON.stringify(address)} ${fault}`);
  return address;
}

/** @throws DbFileError `ARGUMENT` */
export function checkElectionTimer(ms: number | undefined): number | undefined {
  if (ms === undefined) return undefined;
  const [min, max] = [ELECTION_TIMER_MIN_MS, ELECTION_TIMER_MAX_MS];
  if (Number.isInteger(ms) && ms >= min && ms <= max) return ms;
  throw new DbFileError("ARGUMENT", `the election timer is ${ms} ms; use an integer from ${min} to ${max}`);
}

/** Returns the id in lower case. @throws DbFileError `ARGUMENT` */
export function checkId(id: string, what: string): string {
  if (!isUuid(id)) throw new DbFileError("ARGUMENT", `the ${what} ${JSON.stringify(id)} is not a valid UUID`);
  if (id === ZERO_UUID)
    throw new DbFileError("ARGUMENT", `the ${what} must not be all zeros; leave it out for a random one`);
  return id.toLowerCase();
}

/** @throws DbFileError `ARGUMENT` */
export function checkName(name: string): string {
  if (/^[A-Za-z_][A-Za-z0-9_]*$/.test(name)) return name;
  const remedy = "use the name of the schema, such as OVN_Northbound";
  throw new DbFileError("ARGUMENT", `${JSON.stringify(name)} is not the name of a database; ${remedy}`);
}

/**
 * Returns the addresses of members without duplicates. The server's own address is an error, because ovsdb-server would wait
 * for itself.
 *
 * @throws DbFileError `ARGUMENT`
 */
export function checkRemotes(remotes: readonly string[], localAddress: string): string[] {
  if (remotes.length === 0)
    throw new DbFileError("ARGUMENT", '"remotes" is empty. Pass the address of at least one cluster member');
  for (const remote of remotes) {
    checkAddress(remote, "the remote address");
    if (remote === localAddress)
      throw new DbFileError(
        "ARGUMENT",
        `the remote address ${remote} is the address of the new server; use addresses of other members`,
      );
  }
  return [...new Set(remotes)];
}

/** Half of the numbers that JavaScript can count exactly stay for the entries. */
const INDEX_MAX = 2 ** 52;

/** @throws DbFileError `ARGUMENT` */
export function checkIndex(index: number | undefined): number | undefined {
  if (index === undefined || (Number.isInteger(index) && index >= 1 && index <= INDEX_MAX)) return index;
  throw new DbFileError("ARGUMENT", `the index is ${index}; use an integer from 1 to ${INDEX_MAX}`);
}

type Listed = {
  readonly servers: Readonly<Record<string, string>>;
  readonly localAddress: string;
  readonly serverId?: string | undefined;
  readonly clusterId?: string | undefined;
  readonly entryId?: string | undefined;
};

/**
 * Checks the list of all members of a new cluster. Returns it sorted by id, so that it is the same text in every file, and
 * the id of the server at `localAddress`.
 *
 * @throws DbFileError `ARGUMENT`
 */
export function checkServers(options: Listed): { servers: Record<string, string>; serverId: string } {
  const listed = Object.entries(options.servers)
    .map(([id, address]) => [checkId(id, "server ID"), checkAddress(address, `the address of server ${id}`)] as const)
    .sort(([one], [other]) => (one < other ? -1 : 1));
  const words = listed.flat();
  const twice = words.find((word, at) => words.indexOf(word) !== at);
  if (twice !== undefined)
    throw new DbFileError("ARGUMENT", `"servers" lists ${twice} twice. Give each member its own server ID and address`);
  const { localAddress } = options;
  const serverId = listed.find(([, address]) => address === localAddress)?.[0];
  if (serverId === undefined)
    throw new DbFileError(
      "ARGUMENT",
      `"servers" does not include the local address ${localAddress}. List all members, including this one`,
    );
  if (options.serverId !== undefined && options.serverId.toLowerCase() !== serverId)
    throw new DbFileError(
      "ARGUMENT",
      `"servers" has the ID ${serverId} for ${localAddress}, but serverId is ${options.serverId}. Omit serverId`,
    );
  for (const name of ["clusterId", "entryId"] as const)
    if (listed.length > 1 && options[name] === undefined)
      throw new DbFileError("ARGUMENT", `${name} is missing. Pass the same ${name} for every member's file`);
  return { servers: Object.fromEntries(listed), serverId };
}
