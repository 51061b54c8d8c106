/** Reads addresses as Open vSwitch does, so that the reconciler accepts what ovn-nbctl accepts. */

/** Two texts for one address have the same `value`. */
export type Ip = { readonly bits: 32 | 128; readonly value: bigint };
export type Network = Ip & { readonly length: number };

const MAC = String.raw`^\s*(?:0x)?[0-9a-f]+(?::(?:0x)?[0-9a-f]+){5}`;
const WHOLE_MAC = new RegExp(`${MAC}$`, "i");
const LEADING_MAC = new RegExp(MAC, "i");
export const STRICT_IPV4: RegExp = /^(?:(?:25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(?:\.(?!$)|$)){4}$/;

export function isMac(text: string): boolean {
  return WHOLE_MAC.test(text);
}

/** Returns whether the text can be an element of the `addresses` of a switch port. ovn-nbctl checks only its start. */
export function isPortAddress(text: string): boolean {
  return LEADING_MAC.test(text) || /^(?:unknown$|router$|dynamic(?:$|\s*[0-9a-fA-F:.]))/.test(text);
}

/** Returns the MAC address in an element of `addresses`, in one spelling. */
export function macOfPortAddress(text: string): string | undefined {
  const bytes = LEADING_MAC.exec(text)?.[0].split(":");
  return bytes?.map((byte) => Number.parseInt(byte, 16) % 256).join(":");
}

/** Returns the IP addresses after the MAC address in an element of `addresses`, each in one spelling. */
export function ipsOfPortAddress(text: string): string[] {
  const mac = LEADING_MAC.exec(text)?.[0];
  const ips: string[] = [];
  for (const word of mac === undefined ? [] : text.slice(mac.length).trim().split(/\s+/)) {
    const ip = STRICT_IPV4.test(word) ? word : parseNetwork(word);
    if (ip === undefined) break;
    ips.push(typeof ip === "string" ? ip : formatIp(ip));
  }
  return ips;
}

export function parseIp(text: string): Ip | undefined {
  return STRICT_IPV4.test(text) ? parseLooseIpv4(text) : parseIpv6(text);
}

/** Reads an address with an optional length or mask. */
export function parseNetwork(text: string): Network | undefined {
  const [address = "", suffix, ...rest] = text.split("/").map((part) => part.trimStart());
  const ip = parseLooseIpv4(address) ?? parseIpv6(address);
  if (ip === undefined || rest.length > 0) return undefined;
  if (suffix === undefined) return { ...ip, length: ip.bits };
  if (/^\d+$/.test(suffix)) return Number(suffix) > ip.bits ? undefined : { ...ip, length: Number(suffix) };
  const mask = ip.bits === 32 ? parseLooseIpv4(suffix) : parseIpv6(suffix);
  const ones = mask && /^(1*)0*$/.exec(mask.value.toString(2).padStart(ip.bits, "0"))?.[1];
  return ones === undefined ? undefined : { ...ip, length: ones.length };
}

/** Returns one text for all spellings of a prefix. ovn-nbctl stores `10.0.0.1/8` as `10.0.0.0/8`, and drops `/32`. */
export function canonicalPrefix(text: string): string {
  const network = parseNetwork(text);
  if (network === undefined) return text;
  const hostBits = BigInt(network.bits - network.length);
  return `${formatIp({ bits: network.bits, value: (network.value >> hostBits) << hostBits })}/${network.length}`;
}

/** Reads `IP`, `IP:PORT` or `[IP]:PORT`. Without a port, `port` is 0. */
export function parseEndpoint(text: string): (Ip & { readonly port: number }) | undefined {
  const [, host = text, port = ""] = /^\[(.*)\](?::(\d*))?$/.exec(text) ?? /^([^:]*):(\d*)$/.exec(text) ?? [];
  const ip = parseIp(host);
  return ip === undefined || Number(port) > 65_535 ? undefined : { ...ip, port: Number(port) };
}

/** Returns one text for all spellings of a MAC address, an IP address or `IP:PORT`. A prefix length is dropped. */
export function canonicalAddress(text: string): string | undefined {
  if (STRICT_IPV4.test(text)) return text;
  if (isMac(text)) return macOfPortAddress(text)?.replace(/\d+/g, (byte) => Number(byte).toString(16).padStart(2, "0"));
  const network = parseNetwork(text);
  if (network !== undefined) return formatIp(network);
  const endpoint = parseEndpoint(text);
  if (endpoint === undefined) return undefined;
  if (endpoint.port === 0) return formatIp(endpoint);
  return `${endpoint.bits === 32 ? formatIp(endpoint) : `[${formatIp(endpoint)}]`}:${endpoint.port}`;
}

/** Where a length can follow, Open vSwitch accepts leading zeros, and takes each number modulo 256. */
function parseLooseIpv4(text: string): Ip | undefined {
  if (!/^\d+(?:\.\d+){3}$/.test(text)) return undefined;
  return { bits: 32, value: text.split(".").reduce((sum, part) => (sum << 8n) | (BigInt(part) & 255n), 0n) };
}

function parseIpv6(text: string): Ip | undefined {
  const tail = text.slice(text.lastIndexOf(":") + 1);
  const ipv4 = STRICT_IPV4.test(tail) ? parseLooseIpv4(tail) : undefined;
  const halves = (ipv4 === undefined ? text : `${text.slice(0, -tail.length)}0:0`).split("::");
  const [left = [], right = []] = halves.map((half) => (half === "" ? [] : half.split(":")));
  const missing = 8 - left.length - right.length;
  if (halves.length > 2 || (halves.length === 2 ? missing < 1 : missing !== 0)) return undefined;
  const groups = [...left, ...Array<string>(missing).fill("0"), ...right];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return undefined;
  return {
    bits: 128,
    value: groups.reduce((sum, group) => (sum << 16n) | BigInt(`0x${group}`), 0n) | (ipv4?.value ?? 0n),
  };
}

function formatIp({ bits, value }: Ip): string {
  if (bits === 32) return [24n, 16n, 8n, 0n].map((shift) => (value >> shift) & 255n).join(".");
  return value
    .toString(16)
    .padStart(32, "0")
    .replace(/.{4}(?!$)/g, "$&:");
}
