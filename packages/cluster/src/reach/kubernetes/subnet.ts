/** Addresses in subnets. */

/** Returns the address after that of the network: `100.64.0.1` for `100.64.0.0/16`. Undefined if the text is no subnet. */
export function firstAddressOf(subnet: string): string | undefined {
  const [, address = "", length = ""] = /^([\da-f:.]+)\/(\d{1,3})$/i.exec(subnet.trim()) ?? [];
  const isV6 = address.includes(":");
  const [count, bits] = isV6 ? [8, 16] : [4, 8];
  const parts = isV6 ? groupsOf(address) : address.split(".").map((part) => Number(part || Number.NaN));
  if (parts.length !== count || !parts.every((part) => part < 2 ** bits) || Number(length) >= count * bits)
    return undefined;
  const first = parts.map((part, index) => {
    const hostBits = Math.min(bits, Math.max(0, (index + 1) * bits - Number(length)));
    return ((part >> hostBits) << hostBits) + (index === count - 1 ? 1 : 0);
  });
  if (!isV6) return first.join(".");
  return first
    .map((part) => part.toString(16))
    .join(":")
    .replace(/(?::0){2,}:/, "::");
}

function groupsOf(address: string): number[] {
  const [head = [], tail] = address.split("::").map((half) => half.match(/[^:]+/g) ?? []);
  const zeros = tail === undefined ? [] : Array<string>(Math.max(0, 8 - head.length - tail.length)).fill("0");
  return [...head, ...zeros, ...(tail ?? [])].map((group) => Number(`0x${group}`));
}
