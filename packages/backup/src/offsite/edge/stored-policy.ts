/** The object in which a bucket holds the retention policy of one database's continuous backup. */
import { BackupError } from "../../error.ts";
import { formatPolicy, parsePolicy, policyName, type StoredPolicy } from "../../store/retention-policy.ts";
import type { Bucket } from "../bucket.ts";
import { streamKey } from "../layout.ts";
import { readText } from "./stored-backups.ts";

/** It remembers the object's text, so a policy that does not change costs no further requests. */
export class PolicyObject {
  readonly #bucket: Bucket;
  readonly #key: string;
  #text: string | undefined;

  constructor(bucket: Bucket, database: string) {
    this.#bucket = bucket;
    this.#key = streamKey(policyName(database));
  }

  /** Returns undefined if the object is missing or invalid. @throws BackupError if the bucket cannot be read */
  async read(signal: AbortSignal | undefined): Promise<StoredPolicy | undefined> {
    this.#text ??= (await this.#download(signal)) ?? "";
    return parsePolicy(this.#text);
  }

  /** Stores a policy, unless the object already has it. @throws BackupError */
  async write(policy: StoredPolicy, signal: AbortSignal | undefined): Promise<void> {
    const text = formatPolicy(policy);
    if (text === this.#text) return;
    try {
      await this.#bucket.put(this.#key, () => [Buffer.from(text)], signal);
    } catch (error) {
      // Some stores let only keys that may delete overwrite an object. Such keys are valid, and the backups are not affected.
      if (!(error instanceof BackupError) || error.code !== "REFUSED") throw error;
    }
    this.#text = text;
  }

  /** Lists first, because a server may answer "access denied" when keys with narrow permissions read a missing object. */
  async #download(signal: AbortSignal | undefined): Promise<string | undefined> {
    for await (const { key } of this.#bucket.list(this.#key, signal))
      if (key === this.#key) return readText(this.#bucket, key, signal);
    return undefined;
  }
}
