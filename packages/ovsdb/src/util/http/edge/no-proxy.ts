/** Evaluates NO_PROXY, including the CIDR ranges that are usual on Kubernetes nodes. */
import { BlockList, isIP } from "node:net";

/** Returns whether a NO_PROXY list covers a URL. A domain includes its subdomains, and names are not resolved. */
export function isExcluded(url: URL, list: string): boolean {
  const host = withoutBrackets(url.hostname);
  const port = url.port || (url.protocol === "https:" ? "443" : "80");
  const entries = list.toLowerCase().match(/[^\s,]+/g) ?? [];
  return entries.some((entry) => {
    if (entry === "*") return true;
    const [, pattern = entry, onlyPort = port] = /^(\[.*\]|[^:]*):(\d+)$/.exec(entry) ?? [];
    if (onlyPort !== port) return false;
    return isIP(host) === 0 ? isInDomain(host, pattern) : isInRange(host, withoutBrackets(pattern));
  });
}

function isInDomain(host: string, pattern: string): boolean {
  const domain = pattern.replace(/^\*?\./, "");
  return host === domain || host.endsWith(`.${domain}`);
}

function isInRange(address: string, range: string): boolean {
  const [family, bitsMax] = isIP(address) === 4 ? (["ipv4", 32] as const) : (["ipv6", 128] as const);
  const [, network = range, bits = bitsMax] = /^(.*)\/(\d+)$/.exec(range) ?? [];
  if (isIP(network) !== isIP(address) || Number(bits) > bitsMax) return false;
  const addresses = new BlockList();
  addresses.addSubnet(network, Number(bits), family);
  return addresses.check(address, family);
}

function withoutBrackets(host: string): string {
  return host.replace(/^\[(.*)\]$/, "$1");
}
