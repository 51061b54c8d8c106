/** Runs many small reads from a bucket concurrently. Their time is almost all network latency. */

/** With replies in 50 ms, this reads the manifests and marks of about 6,000 backups in the 20 s that `doctor` allows. */
export const READS_AT_ONCE = 32;

/**
 * Returns the result of `read` for each item, in the order of the items. After a failure, it starts no more reads, waits for the
 * running ones, and throws the first error.
 */
export async function readEach<Item, Result>(
  items: readonly Item[],
  read: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = [];
  const errors: unknown[] = [];
  const queue = items.entries();
  const work = async (): Promise<void> => {
    try {
      for (const [position, item] of queue) {
        if (errors.length > 0) return;
        results[position] = await read(item);
      }
    } catch (error) {
      errors.push(error);
    }
  };
  await Promise.all(Array.from({ length: READS_AT_ONCE }, work));
  if (errors.length > 0) throw errors[0];
  return results;
}
