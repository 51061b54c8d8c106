/** What the members of both engines share: the order of their changes, and the faults of their file. */
import { type DiskImage, joinClusterImage } from "@ovnha/raft";
import type { Disk } from "./disk.ts";

export type Identity = Parameters<typeof joinClusterImage>[0];

export abstract class BaseMember {
  readonly name: string;
  abstract readonly isRunning: boolean;
  abstract readonly isPaused: boolean;
  readonly #disk: Disk;
  #saved: DiskImage | undefined;

  constructor(name: string, disk: Disk) {
    this.name = name;
    this.#disk = disk;
  }

  /** Runs starts, ends and changes of the file one after the other. */
  protected abstract inTurn(change: () => Promise<void> | undefined): Promise<void>;
  /** Kills the member within a change that has its turn. */
  protected abstract killNow(): Promise<void> | undefined;
  /** Returns what a new file needs to join the cluster. `remotes` includes the member's own address. */
  protected abstract newIdentity(): Identity;

  /** @throws Error if the member is stopped or paused. */
  protected checkActive(action: string): void {
    if (!this.isRunning) throw new Error(`${this.name} is stopped and cannot ${action}; call start() first`);
    if (this.isPaused) throw new Error(`${this.name} is paused and cannot ${action}; call resume() first`);
  }

  kill(): Promise<void> {
    return this.inTurn(() => this.killNow());
  }

  wipe(): Promise<void> {
    return this.#replaceFile(() => {
      const identity = this.newIdentity();
      if (identity.remotes.length < 2)
        throw new Error(`${this.name} has no other member to join after a wipe; use members: 3`);
      return joinClusterImage(identity);
    });
  }

  /** Returns the content of the member's file, also while the member runs. */
  readFile(): DiskImage {
    return this.#disk.read();
  }

  saveFile(): Promise<void> {
    return this.inTurn(async () => {
      this.#saved = this.#disk.read();
    });
  }

  rollBack(): Promise<void> {
    return this.#replaceFile(() => {
      if (this.#saved === undefined) throw new Error(`${this.name} has no file to roll back to; call saveFile() first`);
      return this.#saved;
    });
  }

  #replaceFile(content: () => DiskImage): Promise<void> {
    return this.inTurn(async () => {
      const image = content();
      await this.killNow();
      await this.#disk.store(image);
    });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.kill();
  }
}
