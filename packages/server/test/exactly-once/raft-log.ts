/** The committed entries of a cluster, collected from the members' files before a compaction can remove them. */
import type { DiskImage } from "@ovnha/raft";
import type { BaseMember } from "../../src/cluster/edge/base-member.ts";
import type { ClusterMember } from "../../src/index.ts";

export function fileOf(member: ClusterMember): DiskImage {
  return (member as ClusterMember & BaseMember).readFile();
}

export class RaftLog {
  /** The comment of each entry's transaction, by index. */
  readonly #comments = new Map<number, string | undefined>();

  collect(members: readonly ClusterMember[]): void {
    for (const member of members) {
      // Later entries may still be replaced. In the file, a replacement follows the entry that it replaces.
      const applied = member.index;
      for (const record of fileOf(member).records)
        if (record.type === "entry" && record.index <= applied)
          this.#comments.set(record.index, Object(Object(record.data)[1])._comment);
    }
  }

  /** Returns the comments in the order of their commits. @throws Error if an entry was missed. */
  comments(): string[] {
    const indexes = [...this.#comments.keys()].sort((a, b) => a - b);
    const gap = indexes.slice(0, -1).find((index) => !this.#comments.has(index + 1));
    if (gap !== undefined) throw new Error(`the entry after ${gap} was compacted before it was collected`);
    return indexes.flatMap((index) => this.#comments.get(index) ?? []);
  }
}
