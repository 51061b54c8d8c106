/** Checks downloads against their originals. */
import { readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { temporaryFolder } from "@ovnha/testkit";
import { expect } from "vitest";
import { type Bucket, type BucketContents, downloadBucket } from "../../src/index.ts";
import type { SimulatedSite } from "./simulated-site.ts";

/** Downloads the candidates, and checks that each has exactly the bytes that its entry claims. */
export async function restore(
  site: SimulatedSite,
  bucket: Bucket,
  into: string = temporaryFolder(),
): Promise<BucketContents> {
  const contents = await downloadBucket(bucket, { into });
  for (const { path, state } of contents.entries) {
    const original = readFileSync(join(site.backups, relative(into, path))).subarray(0, state?.syncedBytes);
    expect(readFileSync(path).equals(original), path).toBe(true);
  }
  return contents;
}

/** Checks that the bucket restores the site's last write, without a problem. */
export async function expectCurrent(site: SimulatedSite, into?: string): Promise<void> {
  const { entries, problems } = await restore(site, site.options.bucket, into);
  expect({ index: entries[0]?.index, problems }).toEqual({ index: site.state.index, problems: [] });
}
