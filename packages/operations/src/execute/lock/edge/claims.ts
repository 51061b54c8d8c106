/** The claim of this process: taken, renewed, and removed or left behind. `claim.ts` explains the protocol. */
import { setTimeout as pause } from "node:timers/promises";
import { ClusterError } from "@ovnha/cluster/core";
import { type Claim, LIFE_MS, RENEW_MS } from "../claim.ts";
import { type ClaimFolder, countMembers } from "./folder.ts";
import { newToken } from "./token.ts";
import { countingIn, refuseRivals, type Rival } from "./under-way.ts";

/** How long the holder relies on a write, in ms. It stops well before others regard the claim as expired. */
const TRUST_MS: number = LIFE_MS * 0.75;
/** How often an operation tries again after it has met another one that began at the same moment. */
const TRIES = 10;
/** The limit for each command once the claim has expired, in ms. The hosts may only be too slow for the usual one. */
const SLOW_MS = 30_000;

export class Claims {
  readonly #folders: readonly ClaimFolder[];
  readonly #findRivals: () => Promise<Rival[]>;
  /** On how many members the claim must be at all times. */
  readonly #needed: number;
  #claim: Claim;
  #token = "";
  #timer: NodeJS.Timeout | undefined;
  #hasLapsed = false;
  /** Another operation has removed the claim, as it does with every expired one when it begins. */
  #isTaken = false;
  #wasAway = false;
  #regaining: Promise<void> | undefined;

  constructor(folders: readonly ClaimFolder[], claim: Claim, needed: number, findRivals: () => Promise<Rival[]>) {
    this.#folders = folders;
    this.#claim = claim;
    this.#needed = needed;
    this.#findRivals = findRivals;
  }

  /** The number of members that have a fresh claim. */
  get members(): number {
    return countMembers(this.#folders.filter(({ writtenMs }) => Date.now() - writtenMs < TRUST_MS));
  }

  /** Claims every folder that answers. @throws ClusterError `LOCKED`, and then leaves no claim. */
  async take(): Promise<void> {
    this.#token = await newToken();
    for (let tries = 1; tries <= TRIES; tries++) {
      refuseRivals(await this.#rivals());
      const startedMs = performance.now();
      await this.#write();
      if ((await this.#rivals()).length === 0) {
        await this.#each((folder) =>
          folder.remove(folder.copies.map(({ token }) => token).filter((token) => token !== this.#token)),
        );
        this.#timer = setInterval(() => this.#renew(), RENEW_MS).unref();
        return;
      }
      await this.#each((folder) => folder.remove([this.#token]));
      for (const folder of this.#folders) folder.writtenMs = 0;
      await pause(Math.random() * Math.min(RENEW_MS, tries * (performance.now() - startedMs)));
      await this.#each((folder) => folder.list());
    }
    throw new ClusterError(
      "LOCKED",
      "cannot take the operation lock, because other ovnha operations keep competing for it. Try again later",
    );
  }

  /** Whether no other operation can be running. Asks the hosts only if the last renewal leaves that open. */
  async isHeld(): Promise<boolean> {
    if (this.#needed === 0 && this.#isLapsed()) await this.#regainOnce();
    // Hosts that are only slow must not stop a rescue. After an outage, another operator may well have taken over.
    if (this.#isLapsed()) return this.#needed === 0 && !this.#isTaken && !this.#wasAway;
    if (this.members === 0) await this.#write();
    // An operation that is only trying to begin sees this claim, and withdraws its own.
    for (let tries = 0; tries < TRIES; tries++) {
      const counting = await countingIn(this.#folders);
      if (counting.every(({ token, state }) => token === this.#token || state !== "running")) return true;
      await pause(tries * 50);
      await this.#each((folder) => folder.list());
    }
    return false;
  }

  /**
   * Renews the claim after the hosts were out of reach. One that has expired counts again only if no host has lost it. Returns
   * false if too few hosts have answered to tell.
   */
  async regain(): Promise<boolean> {
    this.#wasAway = true;
    await this.#regainOnce();
    return this.#isTaken || !this.#isLapsed();
  }

  #regainOnce(): Promise<void> {
    this.#regaining ??= this.#regain().finally(() => {
      this.#regaining = undefined;
    });
    return this.#regaining;
  }

  async #regain(): Promise<void> {
    const written = this.#folders.filter(({ writtenMs }) => writtenMs > 0);
    if (this.#isLapsed()) for (const folder of written) folder.timeoutMs = SLOW_MS;
    await Promise.all(written.map((folder) => folder.list()));
    const reached = written.filter(({ failure }) => failure === undefined);
    if (this.#isLapsed()) {
      this.#isTaken ||= reached.some(({ copies }) => copies.every(({ token }) => token !== this.#token));
      if (this.#isTaken || countMembers(reached) < Math.max(1, this.#needed)) return;
    }
    await this.#write();
    [this.#hasLapsed, this.#wasAway] = [false, false];
  }

  /** Whether others may have regarded the claim as expired. It is then written only after a look at the hosts. */
  #isLapsed(): boolean {
    const wasWritten = this.#folders.some(({ writtenMs }) => writtenMs > 0);
    this.#hasLapsed ||= this.members < Math.max(wasWritten ? 1 : 0, this.#needed);
    return this.#hasLapsed;
  }

  /** Changes what the claim says. Returns the number of members that have stored it. */
  async change(fields: Partial<Claim>): Promise<number> {
    const claim = { ...this.#claim, ...fields };
    if (JSON.stringify(claim) !== JSON.stringify(this.#claim)) {
      this.#claim = claim;
      if (!this.#isLapsed()) await this.#write();
    }
    return countMembers(this.#folders.filter(({ stored }) => stored === this.#claim));
  }

  /** Removes the claim, unless it must outlive this process. On a host that does not answer, it expires. */
  async end(): Promise<void> {
    clearInterval(this.#timer);
    // A renewal that is under way must not write the claim again after its removal.
    await this.#regaining;
    const { isHalfDone, hold } = this.#claim;
    const written = this.#folders.filter(({ writtenMs, failure }) => writtenMs > 0 || failure === undefined);
    if (isHalfDone === true || hold !== undefined) await this.change({ isLeft: true });
    else await Promise.all(written.map((folder) => folder.remove([this.#token])));
    for (const folder of this.#folders) folder.close();
  }

  async #rivals(): Promise<Rival[]> {
    const { plan, supersedes = [] } = this.#claim;
    const isOwn = ({ token, state, claim }: Rival): boolean =>
      token === this.#token ||
      (state === "unfinished" && claim?.plan !== undefined && [plan, ...supersedes].includes(claim.plan));
    return (await this.#findRivals()).filter((rival) => !isOwn(rival));
  }

  /** Also tries the folders that failed: a host may be back, or a folder made again. */
  #renew(): void {
    if (this.#isLapsed()) void this.#regainOnce();
    else for (const folder of this.#folders) if (!folder.isBusy) void folder.write(this.#token, this.#claim);
  }

  #write(): Promise<void> {
    return this.#each((folder) => folder.write(this.#token, this.#claim));
  }

  /** Never waits for a folder whose last call failed. */
  async #each(call: (folder: ClaimFolder) => Promise<void>): Promise<void> {
    await Promise.all(this.#folders.filter(({ failure }) => failure === undefined).map(call));
  }
}
