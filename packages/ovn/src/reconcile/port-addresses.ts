/** The ports of one switch by address, so that checking a new port does not read the thousands that are already there. */
import { ipsOfPortAddress, macOfPortAddress } from "./addresses.ts";

/** A port, as far as this index reads it. */
type Port = { readonly row: Readonly<Record<string, unknown>> };

export class PortAddresses<P extends Port> {
  readonly #byAddress = new Map<string, Set<P>>();
  readonly #byPort = new Map<P, readonly string[]>();

  /** Returns the ports that have a MAC or IP address. */
  get(address: string): Iterable<P> {
    return this.#byAddress.get(address) ?? [];
  }

  /** Adds a port, or takes note of its new addresses. */
  set(port: P): void {
    this.delete(port);
    const texts = [...((port.row["addresses"] as Iterable<string> | undefined) ?? [])];
    const addresses = texts.flatMap((text) => [macOfPortAddress(text) ?? [], ipsOfPortAddress(text)].flat());
    this.#byPort.set(port, addresses);
    for (const address of addresses) this.#byAddress.getOrInsertComputed(address, () => new Set()).add(port);
  }

  delete(port: P): void {
    for (const address of this.#byPort.get(port) ?? []) {
      const ports = this.#byAddress.get(address);
      if (ports?.delete(port) && ports.size === 0) this.#byAddress.delete(address);
    }
    this.#byPort.delete(port);
  }
}
