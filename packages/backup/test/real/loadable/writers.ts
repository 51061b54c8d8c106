/** Every function of @ovnha/dbfile that writes a file, with usual and unusual options. */
import { writeFileSync } from "node:fs";
import {
  clusterToStandalone,
  compact,
  createCluster,
  createClusterFiles,
  createStandalone,
  type FileRow,
  flatten,
  joinCluster,
} from "@ovnha/dbfile";
import type { JsonObject } from "@ovnha/client/core";
import * as fc from "fast-check";
import { ADDRESS, fileBytes, type Format, id, SCHEMA, validRecords } from "./valid-files.ts";

/** An option that is absent has a usual value. */
export type WriterOptions = {
  readonly dateMs?: number;
  readonly comment?: string;
  readonly index?: number;
  readonly electionTimerMs?: number;
  readonly localAddress?: string;
  readonly serverId?: string;
  readonly clusterId?: string;
  readonly entryId?: string;
  /** A value that the schema allows, and the columns of a row. */
  readonly allowedMode?: string;
  readonly columns?: JsonObject;
};

type Writer = (path: string, options: WriterOptions) => Promise<unknown>;

function sourceFor(path: string, format: Format, transactions: number): string {
  const source = `${path}.source`;
  writeFileSync(source, fileBytes(format, validRecords(format, transactions)));
  return source;
}

function contentOf({ allowedMode = "y", columns, dateMs, comment }: WriterOptions) {
  const schema = structuredClone(SCHEMA);
  schema.tables.Switch.columns.mode.type.key.enum = ["set", ["x", allowedMode]];
  const rows: FileRow[] = [{ table: "Switch", uuid: id(2), columns: { name: "a", ...columns } }];
  return { schema, rows, dateMs, comment };
}

function clusterOf({ clusterId, entryId, index, electionTimerMs, dateMs, comment }: WriterOptions) {
  return { clusterId, entryId, index, electionTimerMs, dateMs, comment };
}

function memberOf(path: string, { localAddress = ADDRESS, serverId = id(6) }: WriterOptions) {
  return { path, localAddress, serverId };
}

function clusterFilesFrom(format: Format, transactions: number): Writer {
  return (path, options) => {
    const source = sourceFor(path, format, transactions);
    return createClusterFiles({ ...clusterOf(options), source, members: [memberOf(path, options)] });
  };
}

function compactOf(format: Format): Writer {
  return (target, { comment }) => compact({ source: sourceFor(target, format, 3), target, comment });
}

export const WRITERS = {
  createStandalone: (path, options) => createStandalone({ path, ...contentOf(options) }),
  "createCluster with rows": (path, options) =>
    createCluster({ ...clusterOf(options), ...memberOf(path, options), ...contentOf(options) }),
  "createCluster from a file": (path, options) =>
    createCluster({ ...clusterOf(options), ...memberOf(path, options), source: sourceFor(path, "standalone", 3) }),
  "createClusterFiles from a backup": clusterFilesFrom("standalone", 1),
  "createClusterFiles from a member's file": clusterFilesFrom("clustered", 3),
  joinCluster: (path, options) =>
    joinCluster({ ...memberOf(path, options), clusterId: options.clusterId, name: "Net", remotes: ["unix:none"] }),
  flatten: (path, { comment }) => flatten(sourceFor(path, "clustered", 3), path, { comment }),
  clusterToStandalone: (path) => clusterToStandalone(sourceFor(path, "clustered", 3), path),
  "compact a standalone file": compactOf("standalone"),
  "compact a member's file": compactOf("clustered"),
} as const satisfies Record<string, Writer>;

export type WriterName = keyof typeof WRITERS;

const text: fc.Arbitrary<string> = fc.string({
  unit: fc.constantFrom("a", "é", "😀", "\n", '"', "\\", "\u0000", "\u0001", "\ud800", "\udc00", '"prev_data":null'),
  maxLength: 4,
});
const number: fc.Arbitrary<number> = fc.oneof(
  fc.constantFrom(0, -1, 1, 100, 600_000, 1_000.5, 2 ** 52, 2 ** 53, 2 ** 63, 1e21, Number.NaN, -Infinity),
  fc.double({ min: 1e12, max: 2e12, noNaN: true }),
  fc.double(),
);
const uuid: fc.Arbitrary<string> = fc.oneof(
  fc.uuid().map((each) => each.toUpperCase()),
  fc.constantFrom("00000000-0000-0000-0000-000000000000", `${id(1)}\n`, ""),
);

const oneOption: fc.Arbitrary<WriterOptions> = fc.oneof(
  fc.record({ dateMs: number }),
  fc.record({ comment: text }),
  fc.record({ index: number }),
  fc.record({ electionTimerMs: number }),
  fc.record({ localAddress: text.map((name) => `${ADDRESS}${name}`) }),
  fc.record({ serverId: uuid }),
  fc.record({ clusterId: uuid }),
  fc.record({ entryId: uuid }),
  fc.record({ allowedMode: text }),
  fc.record({
    columns: fc.oneof(
      fc.record({ tag: number }),
      fc.dictionary(fc.constantFrom("name", "mode", "label"), text, { minKeys: 1, maxKeys: 1 }),
      text.map((key) => ({ options: ["map", [[key, "v"]]] })),
    ),
  }),
);

/** At most two options are unusual, because one that is refused hides the others. */
export const writerOptions: fc.Arbitrary<WriterOptions> = fc
  .array(oneOption, { minLength: 1, maxLength: 2 })
  .map((options) => Object.assign({}, ...options));
