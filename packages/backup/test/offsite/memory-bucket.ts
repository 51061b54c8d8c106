/** A bucket in memory, which counts requests as S3 would. */
import { Readable } from "node:stream";
import type { Bucket, ListedObject, ObjectBody } from "../../src/offsite/bucket.ts";

type Hook = (method: "list" | "get" | "put" | "delete", key: string) => void | Promise<void>;

const PAGE_KEYS = 1_000;

export class MemoryBucket implements Bucket {
  readonly address: string = "s3://memory/site";
  readonly objects: Map<string, Buffer>;
  requests: number = 0;
  /** Runs before each request. Throw to fail it, or return a promise to delay it. */
  before: Hook | undefined;
  /** Runs after each object is stored or deleted. Throw to lose the reply. */
  after: Hook | undefined;

  constructor(objects: Iterable<[string, Buffer]> = []) {
    this.objects = new Map(objects);
  }

  async *list(prefix: string): AsyncGenerator<ListedObject> {
    await this.#request("list", prefix);
    const listed = [...this.objects].filter(([key]) => (prefix === "" ? !key.includes("/") : key.startsWith(prefix)));
    this.requests += Math.floor(listed.length / PAGE_KEYS);
    for (const [key, { length }] of listed.sort(([a], [b]) => (a < b ? -1 : 1))) yield { key, bytes: length };
  }

  async get(key: string): Promise<AsyncIterable<Uint8Array> | undefined> {
    await this.#request("get", key);
    const bytes = this.objects.get(key);
    return bytes && Readable.from([bytes]);
  }

  async put(key: string, body: ObjectBody): Promise<void> {
    await this.#request("put", key);
    const pieces: Buffer[] = [];
    for await (const piece of body()) pieces.push(Buffer.from(piece));
    this.objects.set(key, Buffer.concat(pieces));
    await this.after?.("put", key);
  }

  async delete(keys: readonly string[]): Promise<void> {
    for (const [at, key] of keys.entries()) {
      if (at % PAGE_KEYS === 0) await this.#request("delete", key);
      this.objects.delete(key);
      await this.after?.("delete", key);
    }
  }

  async #request(...request: Parameters<Hook>): Promise<void> {
    this.requests++;
    await this.before?.(...request);
  }
}
