/** What both engines share: the network between the members, and the listeners for their changes. */
import type { Clock } from "@ovnha/client/transport";
import type { ClusterMember } from "../types.ts";
import { Network } from "./network.ts";

export abstract class BaseEngine {
  protected readonly network: Network;
  readonly #listeners = new Set<() => void>();

  constructor(clock: Clock) {
    this.network = new Network(clock);
  }

  protected changed(): void {
    for (const listener of this.#listeners) listener();
  }

  onChange(listener: () => void): Disposable {
    this.#listeners.add(listener);
    return { [Symbol.dispose]: () => void this.#listeners.delete(listener) };
  }

  cut(from: ClusterMember, to: ClusterMember): void {
    this.network.cut(from.address, to.address);
  }

  heal(): void {
    this.network.heal();
  }

  delay(ms: number): void {
    this.network.delayMs = ms;
  }
}
