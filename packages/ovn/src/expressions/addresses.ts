/** The elements of an address set. OVN reads each like a constant in a match, and skips what it cannot read. */
import { STRICT_IPV4 } from "../reconcile/addresses.ts";
import { asLines } from "./hints.ts";
import { type Constant, readConstant, type Token, tokenize } from "./tokens.ts";

/** Returns why OVN would ignore an element of an address set, or a part of it. */
export function addressFault(address: string): string | undefined {
  if (STRICT_IPV4.test(address)) return undefined;
  const [first, second] = tokenize(address) as [Token, Token | undefined];
  const quoted = JSON.stringify(address);
  const constant =
    first.kind === "number" ? readConstant(first.text) : "give an IP address, a network or a MAC address";
  if (typeof constant === "string") return `OVN would ignore ${quoted}:${asLines(constant)}`;
  if (second?.kind === "end") return undefined;
  const reason = `OVN reads only ${first.text}; give each address or network as its own element`;
  return `OVN would ignore a part of ${quoted}:${asLines(reason)}`;
}

/** Returns the width that a field needs for all addresses that OVN can read, and 0 if there are none. */
export function widthOfAddresses(addresses: Iterable<string>): number {
  let widest = 0;
  for (const address of addresses) {
    widest = Math.max(widest, widthOfAddress(address));
    if (widest === 128) break;
  }
  return widest;
}

export function widthOfAddress(address: string): number {
  if (STRICT_IPV4.test(address)) return 32;
  const constant = readAddress(address);
  return constant === undefined ? 0 : Math.max(1, constant.bits);
}

/** Returns whether OVN can compare a field, or some bits of it, with these addresses by `<` or `>`. */
export function haveOrder(addresses: Iterable<string>, isWholeField: boolean): boolean {
  const constants = [...addresses].flatMap((address) => readAddress(address) ?? []);
  const lowest = constants.toSorted((a, b) => Number(a.value - b.value))[0]?.value;
  return !constants.some(({ value, isMasked }) => isMasked && (value === lowest || !isWholeField));
}

function readAddress(address: string): Constant | undefined {
  const [first] = tokenize(address);
  const constant = first?.kind === "number" ? readConstant(first.text) : undefined;
  return typeof constant === "object" ? constant : undefined;
}
